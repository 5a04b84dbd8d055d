package io.quorate.gateway.scan;

import io.quorate.gateway.batch.Dispatcher;
import io.quorate.gateway.problem.Problems;
import io.quorate.internal.v1.RevertScope;
import io.quorate.model.job.RevertWorks;
import io.quorate.model.routing.ShardLayout;
import io.quorate.model.routing.TenantRoute;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Change;
import io.quorate.proto.op.ChangeFilter;
import io.quorate.proto.op.Modification;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.Refusals;
import io.quorate.proto.time.Timestamps;
import io.vertx.core.Future;
import java.util.Collections;
import java.util.List;

/** Finds the times that a user needs for a revert. Used on one event loop. */
record RevertTimes(Dispatcher dispatcher, long timeoutNanos) {
  private static final String REMEDIES =
      "Beyond the history, a revert needs a version rule (`quorate kv version-rule`). You can also put back one key's version with `quorate kv rollback`, or restore a backup";

  /** Fails with REVISION_COMPACTED, and names the earliest time of the history. */
  Future<RevertScope> beyondHistory(RevertScope scope, String reason) {
    ShardLayout layout = layout(scope);
    ReadOperation.RevisionAt read =
        new ReadOperation.RevisionAt(
            scope.getTenantId(), layout.epoch(), ReadOperation.RevisionAt.EARLIEST, true);
    List<Future<Long>> times =
        layout.groups().stream()
            .map(part ->
                dispatcher
                    .revisionAt(part.group(), read, deadlineNanos())
                    .map(result ->
                        Refusals.expect(ReadResult.PastRevision.class, result).reachedMs()))
            .toList();
    return Future.all(times)
        .map(all ->
            "The history reaches back to " + Timestamps.of(Collections.max(all.<Long>list())))
        .otherwise(failure ->
            "The start of the history is not known (" + Problems.codeOf(failure).code() + ")")
        .compose(earliest ->
            Future.failedFuture(
                ErrorCode.REVISION_COMPACTED.error(
                    "nothing was changed: %s. %s. %s".formatted(reason, earliest, REMEDIES))));
  }

  /**
   * Returns the timestamp of the first write to these keys after the revert's target, or 0 if it is
   * unknown or no key has changed.
   */
  Future<Long> firstChangeMs(RevertScope scope) {
    return Future.all(RevertWorks.parts(scope).stream().map(this::firstChangeInPartMs).toList())
        .map(all -> Collections.min(all.<Long>list()))
        .map(ms -> ms == Long.MAX_VALUE ? 0L : ms);
  }

  /** Returns 0 if the time is unknown, and {@link Long#MAX_VALUE} if no key has changed. */
  private Future<Long> firstChangeInPartMs(RevertScope scope) {
    ShardLayout layout = layout(scope);
    if (!layout.at(scope.getTargetMap()).isCurrent()) {
      return Future.succeededFuture(0L);
    }
    long deadlineNanos = deadlineNanos();
    List<Future<Long>> times =
        layout.groups().stream()
            .map(part ->
                firstChangeMs(
                    scope,
                    part,
                    layout.epoch(),
                    scope.getTargetOrThrow(part.groupId()),
                    deadlineNanos))
            .toList();
    return Future.all(times).map(all -> Collections.min(all.<Long>list()));
  }

  private Future<Long> firstChangeMs(
      RevertScope scope, TenantRoute.GroupShards part, long epoch, long after, long deadlineNanos) {
    if (after >= scope.getReplacedOrThrow(part.groupId())) {
      return Future.succeededFuture(Long.MAX_VALUE);
    }
    ReadOperation.Changes read =
        new ReadOperation.Changes(
            scope.getTenantId(),
            part.shards(),
            epoch,
            false,
            after,
            RevertWorks.start(scope),
            RevertWorks.end(scope),
            ChangeFilter.ALL,
            1,
            0,
            List.of());
    return dispatcher
        .changes(part.group(), read, deadlineNanos)
        .compose(result -> {
          if (!(result instanceof ReadResult.Changed page) || page.upTo() <= after) {
            return Future.succeededFuture(0L);
          }
          if (page.changes().isEmpty()) {
            return firstChangeMs(scope, part, epoch, page.upTo(), deadlineNanos);
          }
          Change first = page.changes().get(0);
          Modification modified = first.put() == null ? first.deleted() : first.put().modified();
          return Future.succeededFuture(modified == null ? 0L : modified.timeMs());
        });
  }

  private ShardLayout layout(RevertScope scope) {
    return dispatcher
        .routing()
        .table()
        .tenant(scope.getTenantId())
        .layout(RevertWorks.start(scope), RevertWorks.end(scope));
  }

  private long deadlineNanos() {
    return dispatcher.timer().nanoTime() + timeoutNanos;
  }
}
