package io.quorate.gateway.scan;

import io.quorate.gateway.batch.Dispatcher;
import io.quorate.internal.v1.Handover;
import io.quorate.model.routing.ShardLayout;
import io.quorate.model.routing.TenantRoute;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.Refusals;
import io.vertx.core.CompositeFuture;
import io.vertx.core.Future;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Moves a past position back until it has no transaction in only some of its groups. All groups
 * apply a tenant's transactions in the order of their commit numbers, so the position ends before
 * the first number that one of its groups lacks. It goes back, and not forward, so that an undo
 * never includes the change that it is meant to undo. Used on one event loop.
 */
public record WholePosition(
    Dispatcher dispatcher, int tenantId, ShardLayout layout, long deadlineNanos) {
  Future<ReadPoint.Chosen> before(ReadPoint.Chosen chosen) {
    List<Future<ReadResult.CommitPoint>> described =
        layout.groups().stream()
            .map(group ->
                read(
                    group,
                    layout.epoch(),
                    layout.afterMoves(
                        group.groupId(), chosen.revisionOf().applyAsLong(group.groupId())),
                    0))
            .toList();
    return Future.all(described)
        .compose(all -> {
          List<ReadResult.CommitPoint> points = all.list();
          long newest = points.stream().mapToLong(ReadResult.CommitPoint::last).max().orElseThrow();
          return ofLaterOwners(newest)
              .compose(later -> {
                long firstMissing =
                    Stream.concat(points.stream(), later.stream())
                        .mapToLong(ReadResult.CommitPoint::next)
                        .filter(next -> next != 0)
                        .min()
                        .orElse(Long.MAX_VALUE);
                // The transactions that a move has copied can't be left out.
                return align(
                    points,
                    Math.max(layout.lastMovedCommit(), Math.min(newest, firstMissing - 1)),
                    chosen.asOf());
              });
        });
  }

  /** Each group's last revision before a committed transaction, which it names by its number. */
  public Future<Map<String, Long>> without(long number) {
    List<Future<ReadResult.CommitPoint>> points =
        layout.groups().stream()
            .map(group ->
                dispatcher
                    .scan(
                        group.group(),
                        new ReadOperation.TenantState(
                            tenantId, group.shards()[0], layout.epoch(), false),
                        false,
                        deadlineNanos)
                    .map(result -> Refusals.expect(ReadResult.TenantState.class, result).revision())
                    .compose(current -> read(group, layout.epoch(), current, number - 1)))
            .toList();
    return Future.all(points)
        .map(_ ->
            IntStream.range(0, points.size())
                .boxed()
                .collect(
                    Collectors.toMap(
                        layout.groupIds()::get, i -> points.get(i).result().revision())));
  }

  /**
   * A transaction after a move may have a part in a group of the layout, and one in the move's
   * target.
   */
  private Future<List<ReadResult.CommitPoint>> ofLaterOwners(long newest) {
    List<Future<ReadResult.CommitPoint>> points = new ArrayList<>();
    for (ShardLayout before = layout;
        !before.isCurrent() && newest > before.endedBy().getLastCommit();
        before = before.next()) {
      Handover move = before.endedBy();
      before.next().groups().stream()
          .filter(group ->
              group.groupId().equals(move.getTarget())
                  && !layout.groupIds().contains(move.getTarget()))
          .forEach(target ->
              points.add(read(target, ReadOperation.FORMER_OWNER, move.getTargetRevision(), 0)));
    }
    return Future.all(points).map(CompositeFuture::list);
  }

  private Future<ReadPoint.Chosen> align(
      List<ReadResult.CommitPoint> points, long upTo, @Nullable Instant asOf) {
    List<Future<ReadResult.CommitPoint>> aligned = new ArrayList<>();
    for (int i = 0; i < points.size(); i++) {
      ReadResult.CommitPoint point = points.get(i);
      boolean isAligned = point.last() <= upTo && (point.next() == 0 || point.next() > upTo);
      aligned.add(
          isAligned
              ? Future.succeededFuture(point)
              : read(layout.groups().get(i), layout.epoch(), point.revision(), upTo));
    }
    return Future.all(aligned)
        .map(all -> {
          List<ReadResult.CommitPoint> whole = all.list();
          List<String> groupIds = layout.groupIds();
          long untilMs =
              whole.stream()
                  .mapToLong(ReadResult.CommitPoint::untilMs)
                  .filter(ms -> ms != 0)
                  .min()
                  .orElse(Long.MAX_VALUE);
          return new ReadPoint.Chosen(
              groupId -> layout.clamp(groupId, whole.get(groupIds.indexOf(groupId)).revision()),
              asOf == null || asOf.toEpochMilli() <= untilMs
                  ? asOf
                  : Instant.ofEpochMilli(untilMs));
        });
  }

  private Future<ReadResult.CommitPoint> read(
      TenantRoute.GroupShards group, long epoch, long revision, long upTo) {
    if (revision == 0) {
      // The group had no state yet, and a read would take this revision for the current one.
      return Future.succeededFuture(new ReadResult.CommitPoint(0, 0, 0, 0));
    }
    return dispatcher
        .scan(
            group.group(),
            new ReadOperation.Commits(tenantId, group.shards()[0], epoch, revision, upTo),
            false,
            deadlineNanos)
        .map(result -> Refusals.expect(ReadResult.CommitPoint.class, result));
  }
}
