package io.quorate.gateway.watch;

import io.quorate.gateway.batch.Dispatcher;
import io.quorate.model.routing.RoutingTable;
import io.quorate.model.routing.ShardLayout;
import io.quorate.model.watch.Positions;
import io.quorate.model.watch.WatchCursor;
import io.quorate.model.watch.WatchStart;
import io.quorate.model.watch.WatchedKeys;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.ReadResult;
import io.vertx.core.Future;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The first reads of a watch, which find its groups and show whether it can start. On its event
 * loop only.
 */
record WatchOpening(WatchedKeys keys, Dispatcher dispatcher, HistoryReads history, Feeds feeds) {
  /** A watch's start, and each group's first changes. */
  record Opened(WatchCursor cursor, List<HistoryReads.Response> first) {}

  Future<Opened> open(WatchStart start) {
    return dispatcher.retryStale(
        keys.tenantId(),
        history.deadline(),
        () -> {
          RoutingTable table = dispatcher.routing().table();
          keys.requireSupported(table);
          return attempt(keys.layout(table), start);
        });
  }

  private Future<Opened> attempt(ShardLayout layout, WatchStart start) {
    if (start instanceof WatchStart.Now) {
      return fromNow(layout);
    } else if (start instanceof WatchStart.FromRevision from
        && layout.groups().size() == 1
        && from.revision() <= layout.begunBy().getTargetRevision()) {
      return beforeMove(layout, from);
    }
    try {
      WatchCursor cursor = WatchCursor.of(layout, start);
      // A further group may come from a move that this gateway has not learnt of. Only the groups
      // know.
      return from(
          cursor,
          start instanceof WatchStart.Resume(String token)
              && !layout.groupIds().containsAll(Positions.parse(token).keySet()));
    } catch (QuorateException unfit) {
      // The start may fit routes that this gateway does not have yet. The groups know that.
      return fromNow(layout).compose(current -> Future.failedFuture(unfit));
    }
  }

  /** Tries the owner first: it may know that nothing changed before the move, even long ago. */
  private Future<Opened> beforeMove(ShardLayout layout, WatchStart.FromRevision from) {
    long adoptedAt = layout.begunBy().getTargetRevision();
    Positions at = Positions.before(from.revision(), layout.groupIds());
    return history
        .read(keys, new WatchCursor(layout, at), 0)
        .compose(response ->
            response.result() instanceof ReadResult.Compacted compacted
                    && compacted.compactRevision() == adoptedAt
                ? from(atFormerOwner(layout, from), true)
                : Future.succeededFuture(
                    checked(new WatchCursor(layout, at.with(0, adoptedAt)), List.of(response))));
  }

  private static WatchCursor atFormerOwner(ShardLayout layout, WatchStart.FromRevision from) {
    try {
      return WatchCursor.of(layout, from);
    } catch (QuorateException gone) {
      throw gone.code() == ErrorCode.REVISION_COMPACTED
          ? WatchErrors.compacted(layout.groupIds().get(0), gone.detail(), layout.oldestRevision())
          : gone;
    }
  }

  private Future<Opened> from(WatchCursor cursor, boolean needsGroups) {
    return Future.all(
            IntStream.range(0, cursor.at().count())
                .mapToObj(part ->
                    needsGroups
                        ? history.read(keys, cursor, part)
                        : feeds.read(keys, cursor, part, cursor.at().at(part)))
                .toList())
        .map(all -> checked(cursor, all.list()));
  }

  private Future<Opened> fromNow(ShardLayout layout) {
    return Future.all(
            layout.groups().stream()
                .map(route -> history.now(keys.tenantId(), route, layout.epoch()))
                .toList())
        .map(all -> {
          List<ReadResult> results = all.list();
          Positions at =
              new Positions(
                  layout.groupIds(), results.stream().mapToLong(WatchOpening::upTo).toArray());
          return checked(
              new WatchCursor(layout, at),
              results.stream()
                  .map(result -> new HistoryReads.Response(upTo(result), result))
                  .toList());
        });
  }

  private static long upTo(ReadResult result) {
    return result instanceof ReadResult.Changed changed ? changed.upTo() : 0;
  }

  private static Opened checked(WatchCursor cursor, List<HistoryReads.Response> first) {
    for (int part = 0; part < first.size(); part++) {
      ReadResult result = cursor.within(part, first.get(part).result());
      if (!(result instanceof ReadResult.Changed)) {
        throw WatchErrors.of(cursor.at().group(part), result);
      }
    }
    return new Opened(cursor, first);
  }
}
