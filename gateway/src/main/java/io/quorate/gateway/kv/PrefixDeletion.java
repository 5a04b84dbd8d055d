package io.quorate.gateway.kv;

import static io.quorate.proto.error.QuorateException.invalid;

import io.quorate.gateway.data.DataPlane;
import io.quorate.gateway.data.RequestKey;
import io.quorate.gateway.http.Exchange;
import io.quorate.gateway.http.RawQuery;
import io.quorate.gateway.problem.Problems;
import io.quorate.internal.v1.Actor;
import io.quorate.proto.access.Authorizer;
import io.quorate.proto.access.Principal;
import io.quorate.proto.audit.KeyEvents;
import io.quorate.proto.audit.PriorState;
import io.quorate.proto.audit.RangeDeletionJournal;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.Refusals;
import io.quorate.proto.routing.TenantRoute;
import io.quorate.proto.scan.ScanRange;
import io.quorate.proto.watch.Positions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonObject;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * {@code DELETE /v1/kv?prefix=P&confirm=P}: deletes shard by shard, in small log entries, so that
 * other writes proceed between them. A failure reports how many keys are known to be deleted; a
 * retry deletes the rest. It does not wait for its audit line, so it works without the catalog.
 */
public record PrefixDeletion(DataPlane plane, RangeDeletionJournal journal, int timeoutMs) {
  private static final Set<String> PARAMETERS = Set.of("prefix", "confirm");

  /** The confirmation for an empty prefix, which matches every key of the tenant. */
  private static final String ALL = "*";

  /** Shards deleted concurrently, which amounts to a few steps per group. */
  private static final int PARALLEL_SHARDS = 4;

  /**
   * Handles a DELETE.
   *
   * @throws QuorateException if the request is invalid or not authorized
   */
  public void handle(Exchange exchange) {
    Principal caller = plane.require(exchange, Permission.DATA_WRITE);
    RawQuery query = exchange.query(PARAMETERS);
    byte[] prefix = query.bytes("prefix");
    if (prefix == null) {
      throw invalid("name a key in the path, or a prefix in the query");
    }
    requireConfirmation(prefix, query);
    if (query.ambiguous().containsAll(PARAMETERS)) {
      throw invalid(
          "nothing was deleted: the + in the prefix can mean a plus sign or a space; "
              + RawQuery.PLUS_REMEDY);
    }
    ScanRange range = ScanRange.ofPrefix(prefix, true, false);
    Authorizer.requireWrite(caller, range.start(), range.end());
    TenantRoute tenant = plane.dispatcher().routing().table().tenant(caller.tenantId());
    long receivedMs = System.currentTimeMillis();
    RequestKey requestKey = RequestKey.of(caller, exchange);
    Actor actor = KeyEvents.actor(caller, exchange.request().remoteAddress());
    Run run = new Run(exchange, requestKey, range, tenant);
    run.begin()
        .map(finished -> run.revisionsBefore())
        .andThen(
            ended -> {
              String result = ended.succeeded() ? "ok" : Problems.codeOf(ended.cause()).code();
              journal.prefixDeleted(
                  actor,
                  prefix,
                  result,
                  run.deleted,
                  new PriorState(receivedMs, ended.succeeded() ? ended.result() : Map.of()));
            })
        .onComplete(run::respond, run::fail);
  }

  private static void requireConfirmation(byte[] prefix, RawQuery query) {
    byte[] confirm = query.bytes("confirm");
    boolean confirmed =
        prefix.length == 0 ? ALL.equals(query.text("confirm")) : Arrays.equals(prefix, confirm);
    if (!confirmed) {
      throw ErrorCode.CONFIRMATION_NEEDED.error(
          prefix.length == 0
              ? "the prefix is empty: this deletes every key; repeat it with confirm=*"
              : "this deletes every key with the prefix; repeat the prefix as 'confirm'");
    }
  }

  private final class Run {
    private final Exchange exchange;
    private final RequestKey requestKey;
    private final ScanRange range;
    private final TenantRoute tenant;
    private final UndoPosition undo = new UndoPosition();
    private final Promise<Void> finished = Promise.promise();
    private long endNanos;
    private int nextShard;
    private int inFlight;
    private long deleted;
    private @Nullable QuorateException failure;

    Run(Exchange exchange, RequestKey requestKey, ScanRange range, TenantRoute tenant) {
      this.exchange = exchange;
      this.requestKey = requestKey;
      this.range = range;
      this.tenant = tenant;
    }

    Future<Void> begin() {
      endNanos = plane.nanoTime() + timeoutMs * 1_000_000L;
      start();
      return finished.future();
    }

    private void start() {
      while (nextShard < tenant.shards() && inFlight < PARALLEL_SHARDS && failure == null) {
        inFlight++;
        step(nextShard++, 0);
      }
      if (inFlight == 0) {
        boolean unused = failure == null ? finished.tryComplete() : finished.tryFail(failure);
      }
    }

    private void step(int shard, int number) {
      long now = plane.nanoTime();
      if (now - endNanos >= 0) {
        ended(
            ErrorCode.DEADLINE_EXCEEDED.error(
                "the deadline passed before all keys were deleted; repeat the request to"
                    + " delete the rest"));
        return;
      }
      plane
          .dispatcher()
          .deleteRange(
              requestKey.part(((long) shard << Integer.SIZE) | number),
              shard,
              range.start(),
              range.end(),
              Limits.MAX_DELETE_STEP,
              now + plane.timeoutNanos())
          .onComplete(outcome -> stepped(shard, number, outcome), this::ended);
    }

    private void stepped(int shard, int number, Outcome outcome) {
      if (!(outcome instanceof Outcome.Deleted step)) {
        ended(Refusals.of(outcome));
        return;
      }
      deleted += step.count();
      undo.add(shard, step);
      if (!step.more() || failure != null) {
        ended(null);
      } else if (exchange.open()) {
        step(shard, number + 1);
      } else {
        ended(
            ErrorCode.DEADLINE_EXCEEDED.error(
                "the client disconnected before all keys were deleted"));
      }
    }

    Map<String, Long> revisionsBefore() {
      return undo.revisions(
          Objects.requireNonNullElse(
              plane.dispatcher().routing().table().find(requestKey.tenantId()), tenant));
    }

    /** Records that a shard has finished or failed. The response waits for the others in flight. */
    private void ended(@Nullable Throwable cause) {
      inFlight--;
      if (cause != null && (failure == null || failure.code() != ErrorCode.OUTCOME_UNKNOWN)) {
        failure = Problems.errorOf(cause);
      }
      start();
    }

    void respond(Map<String, Long> revisionsBefore) {
      if (exchange.open()) {
        exchange
            .response()
            .putHeader("Quorate-Undo-Position", Positions.of(revisionsBefore).text());
      }
      exchange.json(new JsonObject().put("deleted", deleted));
    }

    void fail(Throwable cause) {
      QuorateException error = failure;
      if (error == null) {
        exchange.fail(cause);
      } else {
        exchange.problem(
            error.code(),
            error.detail() + "; " + deleted + " or more keys were deleted; retry for the rest",
            new JsonObject().put("deleted", deleted));
      }
    }
  }
}
