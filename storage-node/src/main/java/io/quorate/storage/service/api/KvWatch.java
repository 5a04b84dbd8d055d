package io.quorate.storage.service.api;

import io.quorate.model.access.Authorizer;
import io.quorate.model.routing.ShardLayout;
import io.quorate.model.watch.Positions;
import io.quorate.model.watch.RevisionChanges;
import io.quorate.model.watch.WatchCursor;
import io.quorate.model.watch.WatchMessages;
import io.quorate.model.watch.WatchResponses;
import io.quorate.model.watch.WatchStart;
import io.quorate.model.watch.WatchedKeys;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.frame.Reply;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.Refusals;
import io.quorate.storage.cluster.rpc.GrpcFailure;
import io.quorate.v1.WatchRequest;
import io.quorate.v1.WatchResponse;
import io.vertx.grpc.server.GrpcServerRequest;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One {@code Watch/Watch} at a node that leads all groups of the range: runs a long poll at each
 * group to notify the caller of changes. Under backpressure the next poll waits until the stream's
 * write queue drains, so memory is bounded by that queue and a page per group. If the keys move to
 * a group that another node leads, the stream ends as after a change of leader.
 *
 * <p>All fields belong to the call's event loop.
 */
final class KvWatch extends KvStream<WatchRequest, WatchResponse> {
  private static final int PAGE_BYTES = 256 << 10;

  /** Long poll timeout: how often an idle watch gets a progress notification and a token check. */
  private static final int WAIT_MS = 3_000;

  /** Null until the request has arrived, and while the watch waits for a new route. */
  private @Nullable Run run;

  private final LongSupplier nowMs;

  KvWatch(
      KvSession session, GrpcServerRequest<WatchRequest, WatchResponse> grpc, LongSupplier nowMs) {
    super(session, grpc);
    this.nowMs = nowMs;
  }

  @Override
  protected void start(WatchRequest request) {
    if (request.getAtomic()) {
      throw GrpcFailure.needsGateway("a storage node serves no atomic watches");
    }
    start(WatchMessages.keys(session.tenantId(), request), WatchMessages.start(request), false);
  }

  private void start(WatchedKeys keys, WatchStart start, boolean hasBegun) {
    ShardLayout layout = layout(keys.start(), keys.end());
    WatchCursor cursor;
    try {
      cursor = WatchCursor.of(layout, start);
    } catch (QuorateException unfit) {
      // The start may fit routes that this node is about to receive.
      if (start instanceof WatchStart.Resume && session.isMoving() && mayReroute()) {
        retryRerouted(() -> start(keys, start, hasBegun));
        return;
      }
      throw unfit;
    }
    Run next = new Run(keys, start, cursor, hasBegun);
    run = next;
    next.start();
  }

  @Override
  protected void proceed() {
    if (run != null) {
      run.proceed();
    }
  }

  /** The watch while it has one layout. */
  private final class Run {
    private final WatchedKeys keys;
    private final WatchStart start;
    private final boolean hasBegun;
    private final ShardLayout layout;
    private Positions at;

    /** For each group, whether a read of its changes is in flight. */
    private final boolean[] polling;

    /**
     * For each group, whether the watch's position was checked since it was last behind. Only a
     * read that does not wait sees the tenant's compaction and history window.
     */
    private final boolean[] isChecked;

    /**
     * The number of groups that have yet to confirm the layout of a new watch. A token of a stale
     * layout would lose the caller's position in the groups that it lacks.
     */
    private int opening;

    Run(WatchedKeys keys, WatchStart start, WatchCursor cursor, boolean hasBegun) {
      this.keys = keys;
      this.start = start;
      this.hasBegun = hasBegun;
      this.layout = cursor.layout();
      this.at = cursor.at();
      this.polling = new boolean[at.count()];
      this.isChecked = new boolean[at.count()];
    }

    void start() {
      if (layout.isCurrent()) {
        requireGroups(layout, false);
      }
      if (!hasBegun && layout.isCurrent()) {
        opening = at.count();
        for (int part = 0; part < at.count(); part++) {
          poll(part, keys.fromNow(shards(part), layout.epoch()));
        }
      } else if (hasBegun) {
        proceed();
      } else {
        begin();
      }
    }

    private int[] shards(int part) {
      return layout.groups().get(part).shards();
    }

    private WatchCursor cursor() {
      return new WatchCursor(layout, at);
    }

    private void begin() {
      grpc.response().write(WatchMessages.progress(at));
      proceed();
    }

    void proceed() {
      for (int part = 0; part < at.count(); part++) {
        boolean isDue = layout.isCurrent() || part == cursor().drainingPart();
        if (!isDue || hasEnded() || opening > 0 || polling[part]) {
          continue;
        }
        if (grpc.response().writeQueueFull()) {
          isChecked[part] = false;
        } else {
          int waitMs = isChecked[part] && layout.isCurrent() ? WAIT_MS : 0;
          poll(part, keys.after(at.at(part), shards(part), layout.epoch(), PAGE_BYTES, waitMs));
        }
      }
    }

    private void poll(int part, ReadOperation.Changes changes) {
      polling[part] = true;
      read(
          at.group(part),
          false,
          changes,
          reply -> {
            if (equals(run)) {
              take(part, reply);
            }
          });
    }

    private void take(int part, Reply<ReadResult> reply) {
      polling[part] = false;
      // The caller may have lost the right to read these events since the watch began.
      if (nowMs.getAsLong() / 1_000 >= session.caller().expiresAtSeconds()) {
        throw ErrorCode.TOKEN_EXPIRED.error("the access token has expired");
      }
      Authorizer.requireRead(session.callerNow().get(), keys.start(), keys.end());
      String groupId = at.group(part);
      ReadResult result = cursor().within(part, session.leaders().result(groupId, reply));
      if (result instanceof ReadResult.Changed changed && opening > 0) {
        confirm(part, changed);
      } else if (result instanceof ReadResult.Changed changed) {
        deliver(part, changed);
      } else if (result instanceof ReadResult.Refused refused
          && refused.code() == ErrorCode.STALE_EPOCH) {
        run = null;
        retryRerouted(this::restart);
      } else {
        QuorateException refusal =
            result instanceof ReadResult.Compacted compacted
                ? compacted.error(groupId)
                : Refusals.of(result);
        fail(session.leaders().failure(groupId, refusal));
      }
    }

    private void restart() {
      if (opening > 0) {
        KvWatch.this.start(keys, start, false);
      } else {
        KvWatch.this.start(keys, new WatchStart.Resume(at.text()), true);
      }
    }

    private void confirm(int part, ReadResult.Changed now) {
      if (start instanceof WatchStart.Now) {
        at = at.with(part, now.upTo());
        isChecked[part] = true;
      }
      if (--opening == 0) {
        routed();
        begin();
      }
    }

    private void deliver(int part, ReadResult.Changed changed) {
      Positions before = at;
      at = before.with(part, changed.upTo());
      boolean hasNews = isChecked[part] || !changed.isEmpty() || !layout.isCurrent();
      isChecked[part] = true;
      if (IntStream.range(0, isChecked.length).allMatch(one -> isChecked[one])) {
        routed();
      }
      if (hasNews) {
        WatchResponses.pack(
            before,
            RevisionChanges.split(before, part, changed),
            cursor().settled().at(),
            response -> grpc.response().write(response));
      }
      if (layout.isCurrent()) {
        proceed();
      } else {
        restart();
      }
    }
  }
}
