package io.quorate.gateway.audit;

import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.problem.Problems;
import io.quorate.internal.v1.Actor;
import io.quorate.internal.v1.AuditEvent;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Audits actions outside the catalog, such as a leader transfer, with two lines: the start and the
 * result. The action runs only after the first line is written, so no action is missing from the
 * log even if this process crashes. Writing the second line is retried. One per event loop.
 */
public record AuditTrail(Vertx vertx, CatalogClient catalog) {
  private static final Logger log = LoggerFactory.getLogger(AuditTrail.class);

  private static final String BEGUN = "begun";

  /** Enough attempts to outlast a catalog leader election; the caller waits meanwhile. */
  private static final int ATTEMPTS = 12;

  private static final long PAUSE_MS = 250;

  /**
   * Runs an action between its start line and its result line.
   *
   * @param what the audit event, without a result
   * @return the action's result; fails with AUDIT_UNAVAILABLE if the action was not started
   */
  public <T> Future<T> recorded(AuditEvent what, Supplier<Future<T>> action) {
    return recorded(what, AuditEvent.newBuilder(), action);
  }

  /** Also adds to the result line what the action has written into {@code outcome}. */
  public <T> Future<T> recorded(
      AuditEvent what, AuditEvent.Builder outcome, Supplier<Future<T>> action) {
    return record(what.toBuilder().setResult(BEGUN).build())
        .compose(begun -> {
          Future<T> done = Future.succeededFuture().compose(now -> action.get());
          return done.transform(ended ->
              conclude(
                      what.toBuilder()
                          .mergeFrom(outcome.build())
                          .setResult(resultOf(ended.cause()))
                          .build(),
                      1)
                  .compose(concluded -> done));
        });
  }

  /**
   * Records that a change was rejected while it was planned, and so never reached the catalog. The
   * response does not wait for the line, since the catalog may be down.
   */
  public void rejected(Actor actor, String action, String target, Throwable reason) {
    var _ =
        conclude(
            AuditEvent.newBuilder()
                .setActor(actor)
                .setAction(action)
                .setTarget(target)
                .setResult(resultOf(reason))
                .build(),
            1);
  }

  /** Writes one line; fails with AUDIT_UNAVAILABLE. */
  public Future<Void> record(AuditEvent event) {
    return catalog
        .record(List.of(event))
        .<Void>mapEmpty()
        .recover(unwritten -> Future.failedFuture(unavailable(unwritten)));
  }

  public static QuorateException unavailable(Throwable cause) {
    return ErrorCode.AUDIT_UNAVAILABLE.error(
        "the audit log can't be written, so nothing was changed; retry later", cause);
  }

  private static String resultOf(@Nullable Throwable failure) {
    return failure == null ? "ok" : Problems.codeOf(failure).code();
  }

  /** Writes the result line of an action. If that fails repeatedly, it is only logged. */
  public Future<Void> conclude(AuditEvent event) {
    return conclude(event, 1);
  }

  private Future<Void> conclude(AuditEvent event, int attempt) {
    return catalog
        .record(List.of(event))
        .<Void>mapEmpty()
        .recover(unwritten -> {
          if (attempt == ATTEMPTS) {
            log.warn(
                "result not written to the audit log request={} action={} target={} result={}",
                event.getActor().getRequestId(),
                event.getAction(),
                event.getTarget(),
                event.getResult(),
                unwritten);
            return Future.succeededFuture();
          }
          return vertx
              .timer(PAUSE_MS, TimeUnit.MILLISECONDS)
              .compose(later -> conclude(event, attempt + 1));
        });
  }
}
