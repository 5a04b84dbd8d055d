package io.quorate.storage.raft.transport;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.quorate.internal.v1.RaftHello;
import io.quorate.proto.rpc.Methods;
import io.quorate.proto.tls.ClusterCertificate;
import io.quorate.storage.identity.ClusterKey;
import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.VertxInternal;
import io.vertx.grpc.client.GrpcClient;
import io.vertx.grpc.common.GrpcStatus;
import io.vertx.grpc.server.GrpcServer;
import io.vertx.grpc.server.GrpcServerRequest;
import io.vertx.grpc.server.GrpcServerResponse;
import java.io.IOException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raft transport: one gRPC stream per ordered pair of nodes, shared by all groups, on the node's
 * single port.
 *
 * <p>SOFAJRaft's own transport needs a separate port with a connection per pair, deserializes
 * arbitrary objects, and accepts membership change requests. This one carries Raft messages only,
 * between mutually authenticated nodes.
 *
 * <p>Thread-safe.
 */
public final class RaftTransport implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RaftTransport.class);

  private static final long TICK_MS = 100;

  private final RaftTransportOptions options;
  private final GrpcClient client;
  private final PeerListener listener;
  private final ConcurrentMap<String, PeerLink> links = new ConcurrentHashMap<>();
  private final ConcurrentMap<String, ServerStream> accepted = new ConcurrentHashMap<>();

  /** Why each node's last stream was rejected. */
  private final ConcurrentMap<String, String> refusals = new ConcurrentHashMap<>();

  private final long ticker;
  private volatile boolean closed;

  public RaftTransport(RaftTransportOptions options, PeerListener listener) {
    this.options = options;
    this.listener = listener;
    this.client = options.newClient();
    this.ticker = options.vertx().setPeriodic(TICK_MS, ignored -> tick());
  }

  /** Serves the streams of peers on the node's server. */
  public void bind(GrpcServer server) {
    server.callHandler(Methods.RAFT_EXCHANGE.server(), this::accept);
  }

  /** Whether the stream to a node is ready for calls. */
  public boolean isConnected(String nodeId) {
    PeerLink link = links.get(nodeId);
    return link != null && link.isReady();
  }

  /** Starts connecting to a node and keeps the stream open from then on. */
  public void connect(String nodeId) {
    link(nodeId).connect();
  }

  /**
   * Sends a request. Never blocks: without a ready stream the call fails, and one is opened.
   *
   * @param urgent whether the request overtakes queued ones
   * @throws IOException when the request was not sent; the handler is then not called
   */
  public void call(
      String nodeId,
      int kind,
      Message request,
      boolean urgent,
      ReplyHandler handler,
      long timeoutMs)
      throws IOException {
    link(nodeId).call(kind, request, urgent, handler, timeoutMs);
  }

  private PeerLink link(String nodeId) {
    return links.computeIfAbsent(
        nodeId,
        peer -> {
          Context context = ((VertxInternal) options.vertx()).createEventLoopContext();
          PeerLink link = new PeerLink(peer, options, client, context, listener);
          if (closed) {
            link.close();
          }
          return link;
        });
  }

  private void tick() {
    long now = System.nanoTime();
    links.values().forEach(link -> link.tick(now));
  }

  private void accept(GrpcServerRequest<Buffer, Buffer> request) {
    if (!options.clusterKey().matches(request.headers().get(ClusterKey.HEADER))) {
      LOG.warn("a Raft stream without the cluster secret was rejected");
      request.response().status(GrpcStatus.UNAUTHENTICATED).statusMessage("cluster key").end();
      return;
    }
    Greeting greeting = new Greeting(request);
    request.handler(greeting::received);
    request.exceptionHandler(e -> greeting.ended("connection lost: " + e.getMessage()));
    request.errorHandler(e -> greeting.ended("stream reset: " + e));
    request.endHandler(ignored -> greeting.ended("ended by the peer"));
  }

  /** Handles an inbound stream, starting with the peer's hello. Confined to its event loop. */
  private final class Greeting {
    private final GrpcServerRequest<Buffer, Buffer> request;
    private @Nullable ServerStream stream;

    Greeting(GrpcServerRequest<Buffer, Buffer> request) {
      this.request = request;
    }

    void received(Buffer message) {
      if (stream != null) {
        stream.receive(message);
      } else {
        hello(message);
      }
    }

    private void hello(Buffer message) {
      RaftHello hello;
      try {
        hello = RaftHello.parseFrom(message.getBytes());
      } catch (InvalidProtocolBufferException e) {
        request.response().status(GrpcStatus.INVALID_ARGUMENT).statusMessage("hello").end();
        return;
      }
      String peer = hello.getNodeId();
      String refusal = closed ? "shutting down" : refusal(hello);
      RaftHello.Builder answer = options.hello();
      GrpcServerResponse<Buffer, Buffer> response = request.response();
      if (refusal != null) {
        // Log once: a removed node that is still running keeps retrying.
        if (!refusal.equals(refusals.put(peer, refusal))) {
          LOG.warn("a Raft stream of node {} was rejected: {}", peer, refusal);
        }
        response.write(bytes(answer.setRefused(refusal)));
        response.status(GrpcStatus.PERMISSION_DENIED).statusMessage("refused").end();
        return;
      }
      refusals.remove(peer);
      response.setWriteQueueMaxSize(4 << 20);
      Context context = options.vertx().getOrCreateContext();
      ServerStream opened =
          new ServerStream(
              peer, context, request, listener, over -> accepted.remove(over.peer(), over));
      // The old stream's end is reported before the new stream's first request.
      ServerStream previous = accepted.put(peer, opened);
      if (previous != null) {
        previous.close("the node opened another");
      }
      stream = opened;
      response.write(bytes(answer));
      link(peer).connectNow();
    }

    /** The holder of a gateway's or another node's key must not vote as the node in the hello. */
    private @Nullable String refusal(RaftHello hello) {
      String impostor = ClusterCertificate.refusalAsNode(request.connection(), hello.getNodeId());
      return impostor != null ? impostor : options.refusal(hello);
    }

    void ended(String reason) {
      if (stream != null) {
        stream.close(reason);
      }
    }
  }

  private static Buffer bytes(RaftHello.Builder hello) {
    return Buffer.buffer(hello.build().toByteArray());
  }

  /** Closes all streams. Replicas must be closed first. */
  @Override
  public void close() {
    closed = true;
    options.vertx().cancelTimer(ticker);
    links.values().forEach(PeerLink::close);
    accepted.values().forEach(stream -> stream.close("this node is shutting down"));
    var unused = client.close();
  }
}
