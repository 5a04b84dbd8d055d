package io.quorate.gateway.audit;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.quorate.gateway.audit.FailedSignIns.Attempt;
import io.quorate.gateway.audit.FailedSignIns.Summary;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.issuer.ProviderRejection;
import io.quorate.gateway.problem.Problems;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.internal.v1.Actor;
import io.quorate.internal.v1.AuditEvent;
import io.quorate.model.audit.KeyEvents;
import io.quorate.proto.error.ErrorCode;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Audits sign-ins that don't change the catalog. Failures are counted and written later, with
 * exponential backoff while they continue, so attackers can neither fill the log nor slow the
 * catalog. Successes are deduplicated by a cache that evicts entries after ten minutes.
 *
 * <p>Unknown user and tenant names are not recorded: they are often a password in the wrong field.
 * Names are looked up when the line is written, so responses reveal nothing about them. One per
 * event loop.
 */
public final class SignInJournal {
  private static final Logger log = LoggerFactory.getLogger(SignInJournal.class);

  private static final String ACTION = "session.start";
  private static final long FIRST_PAUSE_MS = 1_000;
  private static final long LONGEST_PAUSE_MS = 600_000;
  private static final int MAX_ENTRIES = 10_000;

  private final Vertx vertx;
  private final CatalogSource catalogs;
  private final CatalogClient catalog;
  private final FailedSignIns refused = new FailedSignIns();
  private final Cache<Actor, Boolean> written =
      Caffeine.newBuilder()
          .maximumSize(MAX_ENTRIES)
          .expireAfterWrite(Duration.ofMinutes(10))
          .executor(Runnable::run) // run cache maintenance on this event loop
          .build();
  private long pauseMs = FIRST_PAUSE_MS;
  private boolean isWaiting;

  public SignInJournal(Vertx vertx, CatalogSource catalogs, CatalogClient catalog) {
    this.vertx = vertx;
    this.catalogs = catalogs;
    this.catalog = catalog;
  }

  /**
   * Audits a successful sign-in; repeats by the same actor within ten minutes are skipped.
   *
   * @return fails with AUDIT_UNAVAILABLE if the line can't be written, which denies the sign-in
   */
  public Future<Void> accepted(Actor actor) {
    Actor known = actor.toBuilder().clearRequestId().build();
    if (written.getIfPresent(known) != null) {
      return Future.succeededFuture();
    }
    return catalog
        .record(List.of(event(actor, actor.getTenant(), actor.getSubject(), "ok")))
        .onSuccess(line -> written.put(known, true))
        .recover(unwritten -> Future.failedFuture(AuditTrail.unavailable(unwritten)))
        .mapEmpty();
  }

  /**
   * Counts a failed sign-in, if its credentials were rejected, it was throttled, or its issuer was
   * unavailable.
   *
   * @param claimed the caller's unverified identity
   */
  public void refused(Actor claimed, Throwable failure) {
    ErrorCode code = Problems.codeOf(failure);
    String tenant = claimed.getTenant();
    String address = claimed.getAddress();
    if (failure instanceof ProviderRejection cause) {
      refused.add(
          new Attempt(
              tenant, cause.username(), address, code.code(), cause.issuer(), cause.reason()));
    } else if (code == ErrorCode.UNAUTHENTICATED || code == ErrorCode.TOO_MANY_REQUESTS) {
      refused.add(new Attempt(tenant, claimed.getSubject(), address, code.code()));
    } else {
      return;
    }
    if (!isWaiting) {
      writeLater();
    }
  }

  private void writeLater() {
    isWaiting = true;
    vertx.setTimer(pauseMs, _ -> write());
  }

  private void write() {
    List<Summary> taken = refused.take();
    if (taken.isEmpty()) {
      pauseMs = FIRST_PAUSE_MS;
      isWaiting = false;
      return;
    }
    pauseMs = Math.min(2 * pauseMs, LONGEST_PAUSE_MS);
    Future.join(taken.stream().map(this::line).toList())
        .compose(lines -> catalog.record(lines.<AuditEvent>list()))
        .onFailure(failure ->
            log.warn("failed sign-ins not written to the audit log error={}", failure.toString()))
        .onComplete(ended -> writeLater());
  }

  private Future<AuditEvent> line(Summary summary) {
    Attempt attempt = summary.attempt();
    Future<String> known =
        attempt.username().isEmpty() || !attempt.reason().isEmpty()
            ? Future.succeededFuture(attempt.username())
            : catalog
                .user(attempt.tenant(), attempt.username())
                .map(user -> user.isPresent() ? attempt.username() : "")
                .otherwise("");
    return known.map(username -> refusals(summary, username));
  }

  private String known(String tenant) {
    return catalogs.tenants().find(tenant).isPresent() ? tenant : "";
  }

  /**
   * Builds the audit event for a summary of failed attempts.
   *
   * @param username empty when there is no such user
   */
  private AuditEvent refusals(Summary summary, String username) {
    Attempt attempt = summary.attempt();
    Actor actor = Actor.newBuilder().setAddress(attempt.address()).build();
    AuditEvent.Builder event =
        event(actor, known(attempt.tenant()), username, attempt.result()).toBuilder()
            .addDetails(KeyEvents.detail("attempts", summary.attempts()));
    if (!attempt.issuer().isEmpty()) {
      event.addDetails(KeyEvents.detail("issuer", attempt.issuer()));
    }
    if (!attempt.reason().isEmpty()) {
      event.addDetails(KeyEvents.detail("reason", attempt.reason()));
    }
    return event.build();
  }

  private static AuditEvent event(Actor actor, String tenant, String username, String result) {
    return AuditEvent.newBuilder()
        .setActor(actor)
        .setAction(ACTION)
        .setTarget(username.isEmpty() ? "user" : "user/" + username)
        .setTenant(tenant)
        .setResult(result)
        .build();
  }
}
