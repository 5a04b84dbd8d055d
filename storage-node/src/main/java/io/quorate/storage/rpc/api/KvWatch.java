package io.quorate.storage.rpc.api;

import io.quorate.proto.auth.Authorizer;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.frame.Reply;
import io.quorate.proto.key.KeyRange;
import io.quorate.proto.op.Change;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.Refusals;
import io.quorate.proto.rpc.WatchMessages;
import io.quorate.proto.rpc.WatchResponses;
import io.quorate.proto.watch.Positions;
import io.quorate.v1.WatchRequest;
import io.quorate.v1.WatchResponse;
import io.vertx.grpc.server.GrpcServerRequest;
import java.util.ArrayList;
import java.util.List;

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

  private final List<Part> parts = new ArrayList<>();
  private WatchRequest request = WatchRequest.getDefaultInstance();
  private KeyRange range = new KeyRange(new byte[0], new byte[0]);
  private Positions at = Positions.of(List.of(), new long[0]);
  private int opening;

  /** The watch's state for one group. */
  private static final class Part {
    final int index;
    final String groupId;
    final int[] shards;
    boolean asking;

    Part(int index, String groupId, int[] shards) {
      this.index = index;
      this.groupId = groupId;
      this.shards = shards;
    }
  }

  KvWatch(KvSession session, GrpcServerRequest<WatchRequest, WatchResponse> grpc) {
    super(session, grpc);
  }

  @Override
  protected void start(WatchRequest message) {
    request = message;
    range = WatchMessages.range(message);
    forEachGroup(
        range.start(),
        range.end(),
        false,
        (groupId, shards) -> parts.add(new Part(parts.size(), groupId, shards)));
    List<String> groups = parts.stream().map(part -> part.groupId).toList();
    if (!message.getResumeToken().isEmpty()) {
      begin(Positions.resume(message.getResumeToken(), groups));
    } else if (message.getStartRevision() != 0) {
      begin(Positions.before(message.getStartRevision(), groups));
    } else {
      at = Positions.of(groups, new long[parts.size()]);
      opening = parts.size();
      parts.forEach(part -> ask(part, true));
    }
  }

  private void begin(Positions from) {
    at = from;
    grpc.response().write(WatchResponse.newBuilder().setResumeToken(from.text()).build());
    proceed();
  }

  @Override
  protected void proceed() {
    for (Part part : parts) {
      if (!hasEnded() && opening == 0 && !part.asking && !grpc.response().writeQueueFull()) {
        ask(part, false);
      }
    }
  }

  private void ask(Part part, boolean fromNow) {
    part.asking = true;
    ReadOperation.Changes changes =
        new ReadOperation.Changes(
            session.tenantId(),
            part.shards,
            session.routing().epoch(),
            fromNow,
            at.at(part.index),
            range.start(),
            range.end(),
            WatchMessages.filter(request),
            PAGE_BYTES,
            fromNow ? 0 : WAIT_MS);
    read(part.groupId, false, changes, reply -> take(part, reply));
  }

  private void take(Part part, Reply<ReadResult> reply) {
    part.asking = false;
    requireRight();
    ReadResult result = session.leaders().result(part.groupId, reply);
    if (result instanceof ReadResult.Changed changed) {
      Positions before = at;
      at = before.with(part.index, changed.upTo());
      if (opening == 0) {
        send(part, before, changed);
        proceed();
      } else if (--opening == 0) {
        begin(at);
      }
    } else {
      QuorateException refusal =
          result instanceof ReadResult.Compacted compacted
              ? compacted.error(part.groupId)
              : Refusals.of(result);
      fail(session.leaders().failure(part.groupId, refusal));
    }
  }

  /** Checked before events are sent: the caller may have lost the right to read them. */
  private void requireRight() {
    if (System.currentTimeMillis() / 1_000 >= session.caller().expiresAtSeconds()) {
      throw ErrorCode.TOKEN_EXPIRED.error("the access token has expired");
    }
    Authorizer.requireRead(session.callerNow().get(), range.start(), range.end());
  }

  private void send(Part part, Positions before, ReadResult.Changed changed) {
    WatchResponses responses =
        new WatchResponses(before, response -> grpc.response().write(response));
    List<Change> changes = changed.changes();
    for (int from = 0, to = 1; to <= changes.size(); to++) {
      long revision = changes.get(from).revision();
      if (to == changes.size() || changes.get(to).revision() != revision) {
        Positions at = before.with(part.index, revision);
        responses.add(part.groupId, revision, changes.subList(from, to), at);
        from = to;
      }
    }
    responses.end(before.with(part.index, changed.upTo()));
  }
}
