package io.quorate.gateway.batch;

import io.quorate.model.routing.GroupRoute;
import io.quorate.model.secret.RandomBytes;
import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.frame.CallFrames;
import io.quorate.proto.frame.FrameTag;
import io.quorate.proto.frame.Reply;
import io.quorate.proto.frame.WriteFrames;
import io.quorate.proto.grpc.GroupLeader;
import io.quorate.proto.rpc.Methods;
import io.vertx.core.buffer.Buffer;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tags the frames of writes that one event loop sends to one group, and finds out what has happened
 * to a frame whose reply was lost. So a change of leader fails no write, although the group stores
 * no request id for it. On its event loop only.
 */
final class FrameTags {
  /** The longest pause between two lookups is short, because it adds to an election's gap. */
  private static final int MAX_BACKOFF_STEP = 4;

  private static final int LOOKUP_TIMEOUT_MS = 1_000;

  private final GroupBatcher.Shared shared;
  private final GroupLeader leader;
  private long lastId = ByteBuffer.wrap(RandomBytes.of(Long.BYTES)).getLong();
  private FrameTag.Seen seen = FrameTag.Seen.NOTHING;

  FrameTags(GroupBatcher.Shared shared, GroupLeader leader) {
    this.shared = shared;
    this.leader = leader;
  }

  /** The tag of a new frame; null until all nodes can read tags. */
  @Nullable FrameTag next() {
    lastId += 1 << FrameTag.SENDER_BITS;
    return shared.routing().table().hasSafeDefaults() ? new FrameTag(lastId, seen) : null;
  }

  /** Notes a reply, and returns whether it is from the leader of another term than the tag's. */
  boolean isOfOtherTerm(FrameTag tag, Buffer reply) {
    byte[] start = reply.getBytes(0, Math.min(reply.length(), FrameTag.Seen.MAX_BYTES));
    FrameTag.Seen now = FrameTag.Seen.read(new ByteReader(start));
    if (now.term() == 0) {
      return false;
    }
    seen = now;
    return now.term() != tag.seen().term();
  }

  /**
   * Requests a frame's results until a leader knows them, or they are no longer wanted.
   *
   * @param done gets the results of the first operations; the others were not applied
   */
  <R> void lookUp(
      FrameTag tag,
      BatchType<?, R> type,
      Supplier<GroupRoute> group,
      BooleanSupplier isWanted,
      Consumer<List<R>> done) {
    lookUp(new Lookup<>(tag, type, group, isWanted, done), 0);
  }

  private record Lookup<R>(
      FrameTag tag,
      BatchType<?, R> type,
      Supplier<GroupRoute> group,
      BooleanSupplier isWanted,
      Consumer<List<R>> done) {}

  private <R> void lookUp(Lookup<R> lookup, int attempt) {
    if (!lookup.isWanted.getAsBoolean()) {
      lookup.done.accept(List.of());
      return;
    }
    LoopTimer timer = shared.timer();
    GroupRoute group = lookup.group.get();
    String nodeId = leader.target(group.replicas(), timer.nanoTime());
    ByteWriter request = lookup.tag.write(new ByteWriter(64));
    WriteFrames.beginRequest(group.groupId(), 0, request);
    shared
        .nodes()
        .call(nodeId, Methods.DATA_WRITE, CallFrames.message(request), LOOKUP_TIMEOUT_MS)
        .map(reply -> {
          var _ = isOfOtherTerm(lookup.tag, reply);
          return lookup.type.decode(reply);
        })
        .onComplete(ended -> {
          if (ended.result() instanceof Reply.Results<R> known) {
            leader.answered(nodeId);
            lookup.done.accept(known.results());
            return;
          } else if (!(ended.result() instanceof Reply.Failed<R> failed)) {
            leader.failed(nodeId, timer.nanoTime());
          } else if (failed.code() != ErrorCode.OUTCOME_UNKNOWN) {
            var _ = leader.refused(nodeId, failed.leaderId(), timer.nanoTime());
          }
          timer.schedule(
              timer.backoffMs(Math.min(attempt, MAX_BACKOFF_STEP)),
              () -> lookUp(lookup, attempt + 1));
        });
  }
}
