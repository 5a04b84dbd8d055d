package io.quorate.gateway.upstream;

import io.quorate.proto.config.HostPort;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.frame.DataFrame;
import io.quorate.proto.grpc.Method;
import io.quorate.proto.rpc.Methods;
import io.quorate.proto.time.AlignedTimer;
import io.quorate.proto.time.OnDemandTimer;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.grpc.client.GrpcClient;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Multiplexes data frames over one stream per storage node, and falls back to unary calls when the
 * stream is not open or not suitable.
 *
 * <p>A unary call's headers, stream setup and trailers cost both sides as much as its frame. But
 * unary calls share the connection fairly, while on a stream a large response causes head-of-line
 * blocking. So large frames use unary calls, and so do, for a while, frames to a node that has sent
 * a large response. A frame never waits for a stream to open: the unary call classifies the failure
 * of an unreachable node best. Watches, which are many and long-lived, use the stream or fail.
 *
 * <p>One instance per event loop, used on it only.
 */
public final class DataStreams implements NodeClient {
  private static final int SWEEP_MS = 50;

  /** Without calls, a sweep only has to close the streams of removed nodes. */
  private static final int IDLE_SWEEP_MS = 2_000;

  private static final int MAX_FRAME_BYTES = 64 << 10;
  private static final int LARGE_ANSWER_BYTES = 256 << 10;
  private static final int CALLS_AFTER_LARGE = 16;

  /** Fits a response with values of the maximum size; a message may carry several responses. */
  private static final long MAX_MESSAGE_BYTES = 97L << 20;

  private final NodeClient unary;
  private final NodeDirectory directory;
  private final UpstreamOptions options;
  private final Context context;
  private final GrpcClient client;
  private final OnDemandTimer sweeps;
  private final Map<String, NodeStream> nodes = new HashMap<>();

  /** Must be called on the event loop that will use the instance. */
  public DataStreams(
      Vertx vertx, UpstreamOptions options, NodeDirectory directory, NodeClient unary) {
    this.unary = unary;
    this.directory = directory;
    this.options = options;
    this.context = vertx.getOrCreateContext();
    this.client = options.grpcClient(vertx, MAX_MESSAGE_BYTES);
    this.sweeps =
        new OnDemandTimer(
            next -> vertx.setTimer(SWEEP_MS, _ -> next.run()),
            () -> nodes.values().stream().anyMatch(NodeStream::needsSweeps),
            this::sweep);
    AlignedTimer.setPeriodic(vertx, IDLE_SWEEP_MS, _ -> sweep());
  }

  @Override
  public <Q, R> Future<R> call(String nodeId, Method<Q, R> method, Q request, long timeoutMs) {
    DataFrame kind = kindOf(method);
    HostPort address = directory.addressOf(nodeId);
    if (kind == null || address == null) {
      return unary.call(nodeId, method, request, timeoutMs);
    }
    // Only the data methods have a kind, and their requests and responses are buffers.
    @SuppressWarnings("unchecked")
    Future<R> answer = (Future<R>) frame(nodeId, address, kind, (Buffer) request, timeoutMs);
    return answer;
  }

  @Override
  public <Q, R> Future<R> callAside(String nodeId, Method<Q, R> method, Q request, long timeoutMs) {
    return unary.call(nodeId, method, request, timeoutMs);
  }

  private Future<Buffer> frame(
      String nodeId, HostPort address, DataFrame kind, Buffer frame, long timeoutMs) {
    sweeps.arm();
    NodeStream node = nodes.get(nodeId);
    if (node == null || !node.address().equals(address)) {
      if (node != null) {
        node.close("the node has another address");
      }
      node = new NodeStream(nodeId, address, client, options, context);
      nodes.put(nodeId, node);
    }
    NodeStream target = node;
    UpstreamDataStream stream = target.streamFor(kind, frame.length() > MAX_FRAME_BYTES);
    if (stream == null && kind == DataFrame.WATCH) {
      return Future.failedFuture(ErrorCode.UNAVAILABLE.error("no stream to node " + nodeId));
    }
    Future<Buffer> answer =
        stream == null
            ? unary.call(nodeId, methodOf(kind), frame, timeoutMs)
            : stream.call(kind, frame, System.nanoTime() + timeoutMs * 1_000_000);
    return answer.onSuccess(bytes -> {
      if (bytes.length() > LARGE_ANSWER_BYTES && kind != DataFrame.WATCH) {
        target.spare(kind, CALLS_AFTER_LARGE);
      }
    });
  }

  private static @Nullable DataFrame kindOf(Method<?, ?> method) {
    if (method.equals(Methods.DATA_WRITE)) {
      return DataFrame.WRITE;
    }
    if (method.equals(Methods.DATA_WATCH)) {
      return DataFrame.WATCH;
    }
    return method.equals(Methods.DATA_READ) ? DataFrame.READ : null;
  }

  private static Method<Buffer, Buffer> methodOf(DataFrame kind) {
    return kind == DataFrame.WRITE ? Methods.DATA_WRITE : Methods.DATA_READ;
  }

  private void sweep() {
    long now = System.nanoTime();
    nodes
        .entrySet()
        .removeIf(node -> {
          boolean isGone = directory.addressOf(node.getKey()) == null;
          if (isGone) {
            node.getValue().close("the node is not in the catalog any more");
          }
          return isGone;
        });
    List.copyOf(nodes.values()).forEach(node -> node.sweep(now));
  }

  public Future<Void> close() {
    nodes.values().forEach(node -> node.close("this gateway shuts down"));
    return client.close();
  }
}
