package io.quorate.gateway.scan;

import io.quorate.gateway.batch.Dispatcher;
import io.quorate.gateway.batch.LoopTimer;
import io.quorate.model.routing.GroupRoute;
import io.quorate.model.routing.RoutingTable;
import io.quorate.model.routing.ShardLayout;
import io.quorate.model.scan.ScanRange;
import io.quorate.model.watch.Positions;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.Refusals;
import io.quorate.proto.time.TimeText;
import io.quorate.runtime.clock.ClusterClock;
import io.vertx.core.Future;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the revisions of a scan before its first fetch. A scan without a read point reads each
 * group at the revision of its first fetch. Used on one event loop.
 */
sealed interface ReadPoint {
  /**
   * The chosen revisions.
   *
   * @param revisionOf maps a group's id to its revision
   * @param asOf the state has all writes that were acknowledged before this time; null if only the
   *     revisions are known
   */
  record Chosen(ToLongFunction<String> revisionOf, @Nullable Instant asOf) {}

  /**
   * Parses the parameter {@code before}: a time or a position.
   *
   * @throws QuorateException INVALID_ARGUMENT
   */
  static ReadPoint before(String text, LoopTimer timer) {
    if (Positions.looksLike(text)) {
      try {
        return new AtPosition(Positions.parse(text));
      } catch (QuorateException e) {
        throw ErrorCode.INVALID_ARGUMENT
            .error("invalid before: a position must be like g1:41,g2:17", e)
            .withField("before");
      }
    }
    long nowMs = timer.clusterTimeMs();
    long timeMs = TimeText.parse("before", text, nowMs).toEpochMilli();
    if (timeMs >= nowMs || nowMs - timeMs > ReadOperation.Scan.MAX_AGE_MS) {
      throw QuorateException.invalid(
          "before",
          "invalid before: it must be in the past, by at most a year; the time is now "
              + Instant.ofEpochMilli(nowMs));
    }
    return new Past(timeMs, timer::clusterTimeMs);
  }

  /** Where the keys were at this point. */
  default ShardLayout layout(ShardLayout current) {
    return current;
  }

  /** Given revisions, by group. */
  record AtPosition(Map<String, Long> revisions) implements ReadPoint {
    @Override
    public ShardLayout layout(ShardLayout current) {
      return current.at(revisions);
    }

    @Override
    public Future<Chosen> choose(
        Dispatcher dispatcher, int tenantId, List<GroupRoute> groups, long deadlineNanos) {
      for (GroupRoute group : groups) {
        // A scan would take revision 0 for the current one.
        if (revisions.getOrDefault(group.groupId(), 0L) == 0) {
          return Future.failedFuture(
              QuorateException.invalid(
                  "before",
                  "invalid before: the position has no revision for group " + group.groupId()));
        }
      }
      return Future.succeededFuture(
          new Chosen(groupId -> Objects.requireNonNull(revisions.get(groupId)), null));
    }
  }

  /**
   * A snapshot where the groups' latest revisions could be a state that never existed; else null.
   */
  static @Nullable ReadPoint byDefault(Dispatcher dispatcher, int tenantId, ScanRange range) {
    RoutingTable table = dispatcher.routing().table();
    return table.hasSafeDefaults()
            && table.tenant(tenantId).layout(range.start(), range.end()).groups().size() > 1
        ? new Snapshot(false)
        : null;
  }

  Future<Chosen> choose(
      Dispatcher dispatcher, int tenantId, List<GroupRoute> groups, long deadlineNanos);

  /**
   * One current instant in all groups: a consistent cut.
   *
   * @param isRequested false if the gateway has chosen it, so that later pages don't name it
   */
  record Snapshot(boolean isRequested) implements ReadPoint {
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
          .map(cut ->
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
   * @param searchFromMs where the search for a time without incomplete transactions began; 0 after
   *     it has found none
   * @param isExact whether the times of the changes decide between two marks
   */
  record Past(long timeMs, LongSupplier wallClockMs, long searchFromMs, boolean isExact)
      implements ReadPoint {
    /** With the spacing of the marks, this keeps the error below a second. */
    private static final long MAX_CLOCK_SKEW_MS = 3 * ClusterClock.TOLERANCE_MS;

    /** With the spacing of the marks, the search stays within a second. */
    private static final long MAX_SEARCH_MS = 750;

    /** How far some groups may be behind the others, if the search has found no better time. */
    private static final long MAX_SETBACK_MS = 500;

    Past(long timeMs, LongSupplier wallClockMs) {
      this(timeMs, wallClockMs, timeMs);
    }

    Past(long timeMs, LongSupplier wallClockMs, long searchFromMs) {
      this(timeMs, wallClockMs, searchFromMs, false);
    }

    /** The state with exactly the changes whose times are earlier than this one. */
    Past justBefore() {
      return new Past(timeMs - 1, wallClockMs, 0, true);
    }

    /**
     * The time to read instead, after some groups went back to leave out an incomplete transaction.
     * The others did not, so together they show no single instant. A tenant with many transactions
     * may have no such instant nearby, and is then read at the requested time after all.
     *
     * @return empty if the revisions are kept
     */
    Optional<Past> afterSetback(long fromMs, long toMs) {
      if (toMs >= fromMs || searchFromMs == 0) {
        return Optional.empty();
      } else if (timeMs == searchFromMs && fromMs - toMs > MAX_SETBACK_MS) {
        return Optional.of(new Past(toMs, wallClockMs));
      }
      return Optional.of(
          searchFromMs - toMs <= MAX_SEARCH_MS
              ? new Past(toMs, wallClockMs, searchFromMs)
              : new Past(searchFromMs, wallClockMs, 0));
    }

    @Override
    public ShardLayout layout(ShardLayout current) {
      return current.atTime(timeMs);
    }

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
          .compose(first ->
              first.asOf() != null && first.asOf().toEpochMilli() < timeMs && groups.size() > 1
                  ? revisionsAt(
                      dispatcher, tenantId, groups, first.asOf().toEpochMilli(), deadlineNanos)
                  : Future.succeededFuture(first));
    }

    private Future<Chosen> revisionsAt(
        Dispatcher dispatcher, int tenantId, List<GroupRoute> groups, long ms, long deadlineNanos) {
      ReadOperation.RevisionAt at =
          new ReadOperation.RevisionAt(tenantId, dispatcher.routing().table().epoch(), ms, isExact);
      long sentMs = wallClockMs.getAsLong();
      List<Future<ReadResult.PastRevision>> replies =
          groups.stream()
              .map(group ->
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
