package io.quorate.storage.data.raft.transport;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.netty.channel.ConnectTimeoutException;
import io.quorate.internal.v1.RaftHello;
import io.quorate.proto.rpc.Methods;
import io.quorate.proto.tls.ClusterCertificate;
import io.quorate.storage.platform.identity.ClusterKey;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.client.GrpcClient;
import io.vertx.grpc.client.GrpcClientRequest;
import io.vertx.grpc.client.GrpcClientResponse;
import java.io.IOException;
import java.net.ConnectException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains the outbound stream to one peer: connect, handshake, and reconnect with backoff.
 *
 * <pre>
 *   idle ──connect──> connecting ──hello accepted──> ready
 *                        │  ^                          │ closed
 *                        v  │ pause over, or peer called us
 *                       pausing <──────────────────────┘
 * </pre>
 *
 * <p>A closed stream followed by a refused connection means that the peer's process is gone, which
 * is reported at once; a network failure never looks like that.
 *
 * <p>Raft engines request connections under their locks, so nothing here blocks: a call without a
 * ready stream fails at once. The state changes on this link's event loop only; {@link #stream} is
 * read from any thread.
 */
final class PeerLink {
  private static final Logger LOG = LoggerFactory.getLogger(PeerLink.class);

  private static final long FIRST_PAUSE_MS = 50;
  private static final long PROBE_PAUSE_MS = 10;
  private static final long MAX_PAUSE_MS = 1_000;
  private static final long NO_ADDRESS_PAUSE_MS = 250;
  private static final long REFUSED_PAUSE_MS = 3_000;

  /** Timeout of the first attempt; retries get three times as long, for a busy machine. */
  private static final long HANDSHAKE_MS = 3_000;

  /** Urgent frames can't overtake bytes that are already in this queue. */
  private static final int WRITE_QUEUE_BYTES = 1 << 20;

  private enum State {
    IDLE,
    CONNECTING,
    READY,
    PAUSING,
    CLOSED
  }

  private final String peer;
  private final RaftTransportOptions options;
  private final GrpcClient client;
  private final Context context;
  private final Vertx vertx;
  private final PeerListener listener;
  private final Runnable onOpened;
  private volatile @Nullable ClientStream stream;

  // Confined to the context.
  private State state = State.IDLE;
  private long pauseMs = FIRST_PAUSE_MS;
  // Failed attempts; each one moves on to the peer's next address.
  private int misses;
  // Why the last stream was rejected, so that a repeated reason is logged once.
  private String lastRefusal = "";
  // Counts connection attempts, so that a timer or handler of an old one does nothing.
  private long attempt;
  // The number of the first attempt after a stream has closed.
  private long probe;
  private @Nullable GrpcClientRequest<Buffer, Buffer> greeting;

  PeerLink(
      String peer,
      RaftTransportOptions options,
      GrpcClient client,
      Context context,
      PeerListener listener,
      Runnable onOpened) {
    this.peer = peer;
    this.options = options;
    this.client = client;
    this.context = context;
    this.vertx = options.vertx();
    this.listener = listener;
    this.onOpened = onOpened;
  }

  @Nullable ClientStream openStream() {
    ClientStream current = stream;
    return current != null && current.isOpen() ? current : null;
  }

  /** See {@link RaftTransport#call}. */
  void call(int kind, Message request, boolean urgent, ReplyHandler handler, long timeoutMs)
      throws IOException {
    ClientStream current = stream;
    if (current == null) {
      connect();
      throw new IOException("no stream to node " + peer);
    }
    current.call(kind, request, urgent, handler, timeoutMs);
  }

  /** Starts connecting if the link is idle. Never blocks. */
  void connect() {
    if (stream == null) {
      context.runOnContext(_ -> start(false));
    }
  }

  /** Connects without waiting for the backoff, because the peer is known to be up. */
  void connectNow() {
    if (stream == null) {
      context.runOnContext(_ -> start(true));
    }
  }

  /** Closes the current stream; the link then reconnects, to the peer's likeliest address first. */
  void reconnect(String reason) {
    context.runOnContext(_ -> {
      misses = 0;
      disconnect(reason);
    });
  }

  private void disconnect(String reason) {
    ClientStream current = stream;
    if (current != null) {
      current.close(reason);
    }
  }

  /** See {@link ClientStream#tick}. */
  long tick(long nowNanos) {
    ClientStream current = stream;
    return current == null ? Long.MAX_VALUE : current.tick(nowNanos);
  }

  void close(String reason) {
    context.runOnContext(_ -> {
      state = State.CLOSED;
      attempt++;
      cancelGreeting();
      disconnect(reason);
    });
  }

  private void start(boolean evenWhenPausing) {
    if (state == State.IDLE || (evenWhenPausing && state == State.PAUSING)) {
      open();
    }
  }

  private void open() {
    List<SocketAddress> addresses = options.addressBook().apply(peer);
    if (addresses.isEmpty()) {
      pause(NO_ADDRESS_PAUSE_MS, "no address is known");
      return;
    }
    SocketAddress address = addresses.get(misses % addresses.size());
    state = State.CONNECTING;
    long mine = ++attempt;
    long handshakeMs = pauseMs == FIRST_PAUSE_MS ? HANDSHAKE_MS : 3 * HANDSHAKE_MS;
    vertx.setTimer(handshakeMs, _ -> failed(mine, "no handshake in time"));
    client
        .request(address, Methods.RAFT_EXCHANGE.client())
        .onSuccess(request -> greet(mine, request))
        .onFailure(e -> notConnected(mine, e));
  }

  private void notConnected(long mine, Throwable error) {
    if (mine == attempt && mine == probe && isRefused(error)) {
      LOG.info("node {} is gone: its port is closed", peer);
      listener.gone(peer);
    }
    failed(mine, error.toString());
  }

  private static boolean isRefused(Throwable error) {
    return error instanceof ConnectException
        && !(error instanceof ConnectTimeoutException)
        && String.valueOf(error.getMessage()).contains("refused");
  }

  private void greet(long mine, GrpcClientRequest<Buffer, Buffer> request) {
    if (mine != attempt) {
      request.cancel();
      return;
    }
    greeting = request;
    String impostor = ClusterCertificate.refusalAsNode(request.connection(), peer);
    if (impostor != null) {
      LOG.warn("no Raft stream to node {}: {}", peer, impostor);
      failed(mine, impostor);
      return;
    }
    request.headers().set(ClusterKey.HEADER, options.clusterKey().headerValue());
    request.setWriteQueueMaxSize(WRITE_QUEUE_BYTES);
    Handshake handshake = new Handshake(mine, request);
    request.exceptionHandler(e -> handshake.ended("connection lost: " + e.getMessage()));
    request.response().onSuccess(handshake::answered).onFailure(e -> handshake.ended(e.toString()));
    request.write(Buffer.buffer(options.hello().build().toByteArray()));
  }

  private void failed(long mine, String reason) {
    if (mine == attempt && state == State.CONNECTING) {
      cancelGreeting();
      misses++;
      pause(nextPause(), reason);
    }
  }

  private void cancelGreeting() {
    GrpcClientRequest<Buffer, Buffer> unanswered = greeting;
    greeting = null;
    if (unanswered != null) {
      unanswered.cancel();
    }
  }

  private void streamClosed(long mine, String reason) {
    context.runOnContext(_ -> {
      if (mine == attempt && state == State.READY) {
        stream = null;
        // pause() and open() each increment the attempt number.
        probe = attempt + 2;
        pause(PROBE_PAUSE_MS, reason);
      }
    });
  }

  private long nextPause() {
    long pause = pauseMs;
    pauseMs = Math.min(MAX_PAUSE_MS, pauseMs * 2);
    return pause;
  }

  private void pause(long forMs, String reason) {
    LOG.debug("no stream to node {} for {} ms: {}", peer, forMs, reason);
    state = State.PAUSING;
    long mine = ++attempt;
    vertx.setTimer(
        forMs,
        _ -> {
          if (mine == attempt) {
            open();
          }
        });
  }

  /** The handshake of one attempt; afterwards it forwards received batches to the stream. */
  private final class Handshake {
    private final long mine;
    private final GrpcClientRequest<Buffer, Buffer> request;
    private @Nullable ClientStream opened;

    Handshake(long mine, GrpcClientRequest<Buffer, Buffer> request) {
      this.mine = mine;
      this.request = request;
    }

    void answered(GrpcClientResponse<Buffer, Buffer> response) {
      response.handler(this::received);
      response.exceptionHandler(e -> ended("connection lost: " + e.getMessage()));
      response.errorHandler(e -> ended("stream reset: " + e));
      response.endHandler(
          _ -> ended("ended by the peer: " + response.status() + statusText(response)));
    }

    private String statusText(GrpcClientResponse<Buffer, Buffer> response) {
      String text = response.statusMessage();
      return text == null ? "" : " " + text;
    }

    void received(Buffer message) {
      if (opened != null) {
        opened.receive(message);
      } else if (mine == attempt) {
        hello(message);
      }
    }

    private void hello(Buffer message) {
      RaftHello hello;
      try {
        hello = RaftHello.parseFrom(message.getBytes());
      } catch (InvalidProtocolBufferException e) {
        refused("its hello is malformed");
        return;
      }
      if (!hello.getRefused().isEmpty()) {
        // An empty node founds a cluster unless it hears from this one soon after each start.
        long forMs = hello.getClusterId().isEmpty() ? MAX_PAUSE_MS : REFUSED_PAUSE_MS;
        refused("it rejected this node: " + hello.getRefused(), forMs);
      } else if (!hello.getNodeId().equals(peer)) {
        refused("node " + hello.getNodeId() + " responded at its address");
      } else {
        String refusal = options.refusal(hello);
        if (refusal != null) {
          refused(refusal);
        } else {
          ready(hello);
        }
      }
    }

    private void ready(RaftHello hello) {
      ClientStream ready =
          new ClientStream(hello, context, request, reason -> streamClosed(mine, reason));
      opened = ready;
      greeting = null;
      state = State.READY;
      stream = ready;
      pauseMs = FIRST_PAUSE_MS;
      lastRefusal = "";
      LOG.info("stream to node {} is open", peer);
      onOpened.run();
      listener.connected(peer);
    }

    private void refused(String reason) {
      refused(reason, REFUSED_PAUSE_MS);
    }

    private void refused(String reason, long forMs) {
      if (!reason.equals(lastRefusal)) {
        lastRefusal = reason;
        LOG.warn("no Raft stream to node {}: {}", peer, reason);
      }
      request.cancel();
      greeting = null;
      misses++;
      pause(forMs, reason);
    }

    void ended(String reason) {
      if (opened != null) {
        opened.close(reason);
      } else {
        failed(mine, reason);
      }
    }
  }
}
