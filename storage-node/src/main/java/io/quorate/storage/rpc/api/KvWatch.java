package io.quorate.storage.rpc.api;

import io.quorate.proto.auth.Authorizer;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.frame.Reply;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.Refusals;
import io.quorate.proto.routing.TenantRoute.GroupShards;
import io.quorate.proto.rpc.WatchMessages;
import io.quorate.proto.rpc.WatchResponses;
import io.quorate.proto.watch.Positions;
import io.quorate.proto.watch.RevisionChanges;
import io.quorate.proto.watch.WatchStart;
import io.quorate.proto.watch.WatchedKeys;
import io.quorate.v1.WatchRequest;
import io.quorate.v1.WatchResponse;
import io.vertx.grpc.server.GrpcServerRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One {@code Watch/Watch} at a node that leads all groups of the range: runs a long poll at each
 * group to notify the caller of changes. Under backpressure the next poll waits until the stream's
 * write queue drains, so memory is bounded by that queue and a page per group.
 *
 * <p>All fields belong to the call's event loop.
 */
final class KvWatch extends KvStream<WatchRequest, WatchResponse> {
  private static final int PAGE_BYTES = 256 << 10;

  /** Long poll timeout: how often an idle watch gets a progress notification and a token check. */
  private static final int WAIT_MS = 3_000;

  private List<GroupShards> groups = List.of();

  /** For each group, whether a read of its changes is in flight. */
  private boolean[] polling = {};

  /**
   * For each group, whether the watch's start was checked. Only a read that does not wait sees the
   * tenant's compaction.
   */
  private boolean[] isChecked = {};

  private Positions at = new Positions(List.of(), new long[0]);

  /** The number of groups whose current revision is still unknown, in a watch that starts now. */
  private int opening;

  /** Null until the request has arrived. */
  private @Nullable WatchedKeys keys;

  KvWatch(KvSession session, GrpcServerRequest<WatchRequest, WatchResponse> grpc) {
    super(session, grpc);
  }

  @Override
  protected void start(WatchRequest request) {
    WatchedKeys watched = WatchMessages.keys(session.tenantId(), request);
    WatchStart start = WatchMessages.start(request);
    keys = watched;
    groups = groups(watched.start(), watched.end(), false);
    polling = new boolean[groups.size()];
    isChecked = new boolean[groups.size()];
    at = start.positions(groups);
    if (start instanceof WatchStart.Now) {
      opening = groups.size();
      for (int part = 0; part < groups.size(); part++) {
        poll(part, watched.fromNow(groups.get(part).shards(), session.epoch()));
      }
    } else {
      begin();
    }
  }

  private void begin() {
    grpc.response().write(WatchMessages.progress(at));
    proceed();
  }

  @Override
  protected void proceed() {
    for (int part = 0; keys != null && part < groups.size(); part++) {
      if (!hasEnded() && opening == 0 && !polling[part] && !grpc.response().writeQueueFull()) {
        int[] shards = groups.get(part).shards();
        poll(
            part,
            keys.after(
                at.at(part), shards, session.epoch(), PAGE_BYTES, isChecked[part] ? WAIT_MS : 0));
      }
    }
  }

  private void poll(int part, ReadOperation.Changes changes) {
    polling[part] = true;
    read(at.group(part), false, changes, reply -> take(part, changes, reply));
  }

  private void take(int part, ReadOperation.Changes changes, Reply<ReadResult> reply) {
    polling[part] = false;
    // The caller may have lost the right to read these events since the watch began.
    if (System.currentTimeMillis() / 1_000 >= session.caller().expiresAtSeconds()) {
      throw ErrorCode.TOKEN_EXPIRED.error("the access token has expired");
    }
    Authorizer.requireRead(session.callerNow().get(), changes.start(), changes.end());
    String groupId = at.group(part);
    ReadResult result = session.leaders().result(groupId, reply);
    if (result instanceof ReadResult.Changed changed) {
      Positions before = at;
      at = before.with(part, changed.upTo());
      boolean hasNews = isChecked[part] || !changed.changes().isEmpty();
      isChecked[part] = true;
      if (opening == 0) {
        if (hasNews) {
          WatchResponses.pack(
              before,
              RevisionChanges.split(before, part, changed),
              at,
              response -> grpc.response().write(response));
        }
        proceed();
      } else if (--opening == 0) {
        begin();
      }
    } else {
      QuorateException refusal =
          result instanceof ReadResult.Compacted compacted
              ? compacted.error(groupId)
              : Refusals.of(result);
      fail(session.leaders().failure(groupId, refusal));
    }
  }
}
