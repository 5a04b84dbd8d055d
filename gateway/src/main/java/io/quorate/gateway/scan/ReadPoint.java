package io.quorate.gateway.scan;

import io.quorate.gateway.batch.Dispatcher;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.Refusals;
import io.quorate.proto.routing.GroupRoute;
import io.vertx.core.Future;
import java.time.Instant;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

/**
 * Chooses the revisions of a scan before its first fetch. A scan without a read point reads each
 * group at the revision of its first fetch. Used on one event loop.
 */
sealed interface ReadPoint {
  /**
   * The chosen revisions.
   *
   * @param revisionOf maps a group's id to its revision
   * @param asOf the state has all writes that were acknowledged before this time
   */
  record Chosen(ToLongFunction<String> revisionOf, Instant asOf) {}

  Future<Chosen> choose(
      Dispatcher dispatcher, int tenantId, List<GroupRoute> groups, long deadlineNanos);

  /** One current instant in all groups: a consistent cut. */
  record Snapshot() implements ReadPoint {
    @Override
    public Future<Chosen> choose(
        Dispatcher dispatcher, int tenantId, List<GroupRoute> groups, long deadlineNanos) {
      if (!dispatcher.routing().table().hasCutsAndTimes()) {
        return Future.failedFuture(
            ErrorCode.UNAVAILABLE.error(
                "can't scan a snapshot: some nodes run a version without snapshot scans; retry"
                    + " when all nodes are upgraded"));
      }
      return dispatcher
          .cut(tenantId, groups, deadlineNanos)
          .map(
              cut ->
                  new Chosen(
                      groupId -> cut.getGroupsOrThrow(groupId).getRevision(),
                      Instant.ofEpochMilli(cut.getAtMs())));
    }
  }

  /**
   * A past time, by each group's time marks. The time is fixed when the request arrives, so retries
   * do not move it. It means the same to a leader only if both clocks agree, which is checked.
   *
   * @param timeMs by {@code wallClockMs}
   */
  record Past(long timeMs, LongSupplier wallClockMs) implements ReadPoint {
    /** With the spacing of the marks, this keeps the error below a second. */
    private static final long MAX_CLOCK_SKEW_MS = 750;

    @Override
    public Future<Chosen> choose(
        Dispatcher dispatcher, int tenantId, List<GroupRoute> groups, long deadlineNanos) {
      if (!dispatcher.routing().table().hasCutsAndTimes()) {
        return Future.failedFuture(
            ErrorCode.REVISION_COMPACTED.error(
                "can't read at a past time until all nodes are upgraded; finish the upgrade, after"
                    + " which 'before' reaches back to its end"));
      }
      // A group without a mark for that time returns an earlier time, at which all are then read.
      return revisionsAt(dispatcher, tenantId, groups, timeMs, deadlineNanos)
          .compose(
              first ->
                  first.asOf().toEpochMilli() < timeMs && groups.size() > 1
                      ? revisionsAt(
                          dispatcher, tenantId, groups, first.asOf().toEpochMilli(), deadlineNanos)
                      : Future.succeededFuture(first));
    }

    private Future<Chosen> revisionsAt(
        Dispatcher dispatcher, int tenantId, List<GroupRoute> groups, long ms, long deadlineNanos) {
      ReadOperation.RevisionAt at =
          new ReadOperation.RevisionAt(tenantId, dispatcher.routing().table().epoch(), ms);
      long sentMs = wallClockMs.getAsLong();
      List<Future<ReadResult.PastRevision>> replies =
          groups.stream()
              .map(
                  group ->
                      dispatcher
                          .revisionAt(group, at, deadlineNanos)
                          .map(result -> checked(group, result, sentMs)))
              .toList();
      return Future.all(replies).map(all -> chosen(groups, all.list()));
    }

    private Chosen chosen(List<GroupRoute> groups, List<ReadResult.PastRevision> found) {
      List<String> groupIds = groups.stream().map(GroupRoute::groupId).toList();
      return new Chosen(
          groupId -> found.get(groupIds.indexOf(groupId)).revision(),
          Instant.ofEpochMilli(
              found.stream().mapToLong(ReadResult.PastRevision::reachedMs).min().orElse(timeMs)));
    }

    private ReadResult.PastRevision checked(GroupRoute group, ReadResult result, long sentMs) {
      ReadResult.PastRevision past = Refusals.expect(ReadResult.PastRevision.class, result);
      long skewMs = Math.max(sentMs - past.clockMs(), past.clockMs() - wallClockMs.getAsLong());
      if (skewMs > MAX_CLOCK_SKEW_MS) {
        throw ErrorCode.UNAVAILABLE.error(
            "can't read at that time: the clocks of this gateway and of the leader of group %s differ by %s ms; synchronize them"
                .formatted(group.groupId(), skewMs));
      }
      return past;
    }
  }
}
