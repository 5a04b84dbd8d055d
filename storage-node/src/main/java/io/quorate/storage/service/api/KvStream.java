package io.quorate.storage.service.api;

import io.quorate.model.access.Authorizer;
import io.quorate.model.routing.ShardLayout;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.frame.ReadFrames;
import io.quorate.proto.frame.Reply;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.storage.cluster.rpc.ServedCall;
import io.quorate.storage.data.group.WaitingCalls;
import io.vertx.grpc.server.GrpcServerRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * A streaming call of an authenticated caller.
 *
 * <p>All fields belong to the call's event loop.
 *
 * @param <Q> the request's type
 * @param <R> the response's type
 */
abstract class KvStream<Q, R> extends ServedCall<Q, R> {
  private static final int FIRST_REROUTE_MS = 10;
  private static final int LONGEST_REROUTE_MS = 200;

  /** After this time, the caller is better served by another node or by a gateway. */
  private static final int MAX_REROUTING_MS = 5_000;

  KvSession session;

  /** The memory of each group's last page, which is sent before the next one is read. */
  private final Map<String, Long> pageBytes = new HashMap<>();

  /** The sum of the delays since the stream was last served. */
  private int reroutingMs;

  KvStream(KvSession session, GrpcServerRequest<Q, R> grpc) {
    super(grpc);
    this.session = session;
    whenDone(session.memory()::close);
  }

  /**
   * Returns the groups and shards that may hold keys of a range. Fails if the caller may not read
   * the range.
   */
  ShardLayout layout(byte[] start, byte[] end) {
    Authorizer.requireRead(session.caller(), start, end);
    return session.tenant().layout(start, end);
  }

  /** Fails if one of the groups can't be served here. */
  void requireGroups(ShardLayout layout, boolean anyReplica) {
    new LocalGroups(session.leaders()).require(layout.groupIds(), groupId -> !anyReplica);
  }

  boolean mayReroute() {
    return reroutingMs < MAX_REROUTING_MS;
  }

  /** Notes that the groups accept the stream's routes. */
  void routed() {
    reroutingMs = 0;
  }

  /**
   * Repeats a step that a move has rejected, after a backoff and with the current routes. Fails the
   * stream if the rejections last.
   */
  void retryRerouted(Runnable step) {
    if (!mayReroute()) {
      throw ErrorCode.STALE_EPOCH.error(
          "the shards are still moving, or this node lacks their new route; fetch the routing table and retry, or use a gateway");
    }
    int delayMs = Math.min(LONGEST_REROUTE_MS, FIRST_REROUTE_MS + reroutingMs / 2);
    reroutingMs += delayMs;
    context
        .owner()
        .setTimer(
            delayMs,
            due ->
                attempt(() -> {
                  session = session.rerouted().get();
                  step.run();
                }));
  }

  /** Reads from a group, and handles the reply on this stream's event loop. */
  void read(
      String groupId, boolean stale, ReadOperation operation, Consumer<Reply<ReadResult>> step) {
    session.memory().release(Objects.requireNonNullElse(pageBytes.remove(groupId), 0L));
    WaitingCalls.of(session.leaders().require(groupId, true))
        .read(
            new ReadFrames.Request(groupId, stale, List.of(operation)),
            reply -> {
              Reply<ReadResult> admitted = session.memory().admit(reply);
              context.runOnContext(_ -> {
                pageBytes.merge(groupId, CallMemory.bytesOf(admitted), Long::sum);
                attempt(() -> step.accept(admitted));
              });
            });
  }
}
