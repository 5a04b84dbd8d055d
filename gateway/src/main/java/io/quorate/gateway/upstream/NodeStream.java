package io.quorate.gateway.upstream;

import io.quorate.proto.config.HostPort;
import io.quorate.proto.frame.DataFrame;
import io.quorate.proto.rpc.Methods;
import io.quorate.runtime.grpc.GrpcRequests;
import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.client.GrpcClient;
import io.vertx.grpc.client.GrpcClientRequest;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains the stream to one node: opens it on demand, and again after a backoff when it has
 * ended. A stream that accepts no more calls is drained until its pending calls complete.
 *
 * <p>On its event loop only.
 */
final class NodeStream {
  private static final Logger log = LoggerFactory.getLogger(NodeStream.class);

  private static final int FIRST_PAUSE_MS = 50;
  private static final int MAX_PAUSE_MS = 1_000;

  private final String nodeId;
  private final HostPort address;
  private final GrpcClient client;
  private final UpstreamOptions options;
  private final Context context;
  private final List<UpstreamDataStream> ending = new ArrayList<>();
  private @Nullable UpstreamDataStream stream;
  private int pauseMs = FIRST_PAUSE_MS;

  /** The relay that the stream was opened through; null for a direct one. */
  private @Nullable SocketAddress relay;

  /** For each kind, how many of the next calls bypass the stream. */
  private final Map<DataFrame, Integer> spared = new EnumMap<>(DataFrame.class);

  /** When the stream was requested; the handshake must complete soon after. */
  private long openedNanos;

  /** Whether a connection attempt or a backoff is in progress. */
  private boolean opening;

  private boolean closed;

  NodeStream(
      String nodeId,
      HostPort address,
      GrpcClient client,
      UpstreamOptions options,
      Context context) {
    this.nodeId = nodeId;
    this.address = address;
    this.client = client;
    this.options = options;
    this.context = context;
  }

  HostPort address() {
    return address;
  }

  /** Returns the stream for a call, or null if the call should bypass it. */
  @Nullable UpstreamDataStream streamFor(DataFrame kind, boolean isLarge) {
    UpstreamDataStream open = stream;
    if (open == null) {
      open();
      return null;
    }
    if (open.isGoingAway()) {
      open.drain("its connection is closing");
      return null;
    }
    if (isLarge || !open.ready()) {
      return null;
    }
    pauseMs = FIRST_PAUSE_MS;
    int without = spared.getOrDefault(kind, 0);
    if (without > 0) {
      spared.put(kind, without - 1);
      return null;
    }
    return open;
  }

  /** Makes the next calls of a kind bypass the stream. */
  void spare(DataFrame kind, int calls) {
    spared.put(kind, calls);
  }

  private void open() {
    if (opening || closed) {
      return;
    }
    opening = true;
    // Not in the context of the request that triggers it: the stream outlives that request.
    context.runOnContext(_ -> connect());
  }

  private void connect() {
    relay = options.relays().relayTo(address.socketAddress());
    GrpcRequests.inTime(client.request(address.socketAddress(), Methods.DATA_EXCHANGE.client()))
        .onComplete(this::greet, failure -> pause(String.valueOf(failure.getMessage())));
  }

  private void greet(GrpcClientRequest<Buffer, Buffer> request) {
    if (closed) {
      request.cancel();
      return;
    }
    options.identify(request.headers());
    request.headers().set(DataFrame.TIMES_HEADER, "1");
    request.headers().set(DataFrame.DETAILS_HEADER, "1");
    request.headers().set(DataFrame.WORK_HEADER, "1");
    request.headers().set(DataFrame.TRIP_HEADER, "1");
    openedNanos = System.nanoTime();
    UpstreamDataStream made =
        new UpstreamDataStream(
            nodeId, task -> context.runOnContext(_ -> task.run()), request, this::noMoreCalls);
    stream = made;
    made.open();
  }

  private void noMoreCalls(UpstreamDataStream over, String reason) {
    stream = null;
    ending.add(over);
    pause(reason);
  }

  private void pause(String reason) {
    log.debug("no stream to node {} for {} ms: {}", nodeId, pauseMs, reason);
    context.owner().setTimer(pauseMs, _ -> opening = false);
    pauseMs = Math.min(MAX_PAUSE_MS, 2 * pauseMs);
  }

  /** Whether a call or a handshake can time out, or the stream may have to leave its relay. */
  boolean needsSweeps() {
    UpstreamDataStream open = stream;
    return !ending.isEmpty()
        || (open == null ? opening : !open.idle() || !open.greeted() || relay != null);
  }

  void sweep(long nowNanos) {
    UpstreamDataStream open = stream;
    if (open != null) {
      open.sweep(nowNanos);
      if (!open.greeted() && nowNanos - openedNanos > 2_000_000L * options.connectTimeoutMs()) {
        open.cancel("the node did not respond to the handshake");
      } else if (relay != null
          && !relay.equals(options.relays().relayTo(address.socketAddress()))) {
        open.drain("its relay is no longer used");
      }
    }
    ending.forEach(over -> over.sweep(nowNanos));
    ending.stream().filter(UpstreamDataStream::idle).forEach(over -> over.cancel("drained"));
    ending.removeIf(UpstreamDataStream::idle);
  }

  /** Closes all streams; calls in flight fail with an unknown outcome. */
  void close(String reason) {
    closed = true;
    UpstreamDataStream open = stream;
    if (open != null) {
      open.cancel(reason);
    }
    List.copyOf(ending).forEach(over -> over.cancel(reason));
  }
}
