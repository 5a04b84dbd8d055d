package io.quorate.storage.data.raft.transport;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.quorate.internal.v1.DuplicateProcess;
import io.quorate.internal.v1.RaftHello;
import io.quorate.model.machine.MachineProofs;
import io.quorate.proto.rpc.Methods;
import io.quorate.proto.time.AlignedTimer;
import io.quorate.proto.tls.ClusterCertificate;
import io.quorate.proto.vertx.VertxContexts;
import io.quorate.storage.platform.identity.ClusterKey;
import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpConnection;
import io.vertx.grpc.client.GrpcClient;
import io.vertx.grpc.common.GrpcStatus;
import io.vertx.grpc.server.GrpcServer;
import io.vertx.grpc.server.GrpcServerRequest;
import io.vertx.grpc.server.GrpcServerResponse;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAccumulator;
import javax.net.ssl.SSLPeerUnverifiedException;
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
 * <p>A node is the process that this node's outbound stream leads to. While that stream is open,
 * any other process with the node's identity is rejected.
 *
 * <p>Thread-safe.
 */
public final class RaftTransport implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RaftTransport.class);

  private static final long MIN_TICK_MS = 100;
  private static final long MAX_TICK_MS = 500;
  private static final int CHECKS_WITH_PINGS = 16;
  private static final String SHUTTING_DOWN = "this node is shutting down";

  private final RaftTransportOptions options;
  private final GrpcClient client;
  private final PeerListener listener;
  private final ConcurrentMap<String, PeerLink> links = new ConcurrentHashMap<>();
  private final ConcurrentMap<String, ServerStream> accepted = new ConcurrentHashMap<>();

  /** Why each node's last stream was rejected. */
  private final ConcurrentMap<String, String> refusals = new ConcurrentHashMap<>();

  private final DuplicateProcesses duplicates = new DuplicateProcesses();

  /** No call that is made after a tick is overdue before this time has passed. */
  private final LongAccumulator shortestTimeoutMs = new LongAccumulator(Math::min, MAX_TICK_MS);

  /** Confined to the caller of {@link #takeLossMs}. */
  private int checksWithPings;

  private volatile boolean closed;

  public RaftTransport(RaftTransportOptions options, PeerListener listener) {
    this.options = options;
    this.listener = listener;
    this.client = options.newClient();
    options.vertx().setTimer(MIN_TICK_MS, _ -> tick());
  }

  /** Serves the streams of peers on the node's server. */
  public void bind(GrpcServer server) {
    server.callHandler(Methods.RAFT_EXCHANGE.server(), this::accept);
  }

  /** Whether the stream to a node is ready for calls. */
  public boolean isConnected(String nodeId) {
    return openStream(nodeId) != null;
  }

  /** The nodes that have proven their identity on a stream that is still open. */
  public List<String> connectedNodes() {
    return links.keySet().stream().filter(this::isConnected).sorted().toList();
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
    shortestTimeoutMs.accumulate(timeoutMs);
    link(nodeId).call(kind, request, urgent, handler, timeoutMs);
  }

  /**
   * By peer, what a lost packet costs if its link has lost many since the last call, and else 0.
   * After a loss, the next calls ping all peers, because an idle link shows nothing. For one
   * thread.
   */
  public Map<String, Long> takeLossMs() {
    Map<String, Long> delaysMs = new HashMap<>();
    for (String peer : links.keySet()) {
      ClientStream outbound = openStream(peer);
      ServerStream inbound = accepted.get(peer);
      delaysMs.put(
          peer,
          Math.max(
              outbound == null ? 0 : outbound.loss().takeDelayMs(),
              inbound == null ? 0 : inbound.loss().takeDelayMs()));
      if (outbound != null && checksWithPings > 0) {
        outbound.ifAlive(() -> {});
      }
    }
    boolean hasLost = delaysMs.values().stream().anyMatch(delayMs -> delayMs > 0);
    checksWithPings = hasLost ? CHECKS_WITH_PINGS : Math.max(0, checksWithPings - 1);
    return delaysMs;
  }

  /** Closes the streams of all nodes but these, and stops reconnecting to them. */
  public void retain(Set<String> nodeIds) {
    String reason = "one of the two nodes is not in the cluster";
    links.forEach((nodeId, link) -> {
      if (!nodeIds.contains(nodeId) && links.remove(nodeId, link)) {
        link.close(reason);
      }
    });
    accepted.values().stream()
        .filter(stream -> !nodeIds.contains(stream.peer()))
        .forEach(stream -> stream.close(reason));
  }

  /**
   * Returns why a process can't act as a node: another process does. Never blocks.
   *
   * @param processId empty from a node of an earlier version, which is accepted
   * @param address as the process advertises it
   */
  public Optional<String> refusalAsDuplicate(String nodeId, String processId, String address) {
    ClientStream stream = openStream(nodeId);
    RaftHello self = options.self().get();
    boolean isSelf = nodeId.equals(self.getNodeId());
    RaftHello known = isSelf ? self : stream == null ? null : stream.hello();
    if (processId.isEmpty() || (known != null && known.getProcessId().equals(processId))) {
      duplicates.remove(processId);
      return Optional.empty();
    }
    DuplicateProcess process =
        DuplicateProcess.newBuilder().setNodeId(nodeId).setAddress(address).build();
    if (isSelf || duplicates.contains(processId)) {
      duplicates.add(processId, process);
    } else if (stream != null) {
      // Without a reply, the stream is about to time out, and this process is the node's next one.
      stream.ifAlive(() -> duplicates.add(processId, process));
    } else {
      return Optional.empty();
    }
    if (stream != null
        && isLikeliest(nodeId, address)
        && !address.equals(stream.hello().getAddress())) {
      // All nodes must choose the same process: the one at the address that the catalog has.
      link(nodeId).reconnect("another process is at the node's address " + address);
    }
    return Optional.of(
        "another process has been running as node %s; if this one was started on a copy of its data directory, stop it and delete the copy"
            .formatted(nodeId));
  }

  private boolean isLikeliest(String nodeId, String address) {
    return options.addressBook().apply(nodeId).stream()
        .limit(1)
        .anyMatch(first -> address.equals(first.host() + ":" + first.port()));
  }

  /** The second processes of other nodes that were rejected lately. */
  public List<DuplicateProcess> duplicates() {
    return duplicates.running();
  }

  private @Nullable ClientStream openStream(String nodeId) {
    PeerLink link = links.get(nodeId);
    return link == null ? null : link.openStream();
  }

  private PeerLink link(String nodeId) {
    return links.computeIfAbsent(
        nodeId,
        peer -> {
          Context context = VertxContexts.create(options.vertx());
          PeerLink link =
              new PeerLink(peer, options, client, context, listener, this::closeDuplicates);
          if (closed) {
            link.close(SHUTTING_DOWN);
          }
          return link;
        });
  }

  private void tick() {
    if (closed) {
      return;
    }
    long now = System.nanoTime();
    long nextMs = AlignedTimer.delayMs(Math.max(MIN_TICK_MS, shortestTimeoutMs.get()));
    try {
      for (PeerLink link : links.values()) {
        nextMs = Math.min(nextMs, TimeUnit.NANOSECONDS.toMillis(link.tick(now)) + 1);
      }
    } finally {
      options.vertx().setTimer(Math.max(MIN_TICK_MS, nextMs), _ -> tick());
    }
    closeDuplicates();
  }

  /** An inbound stream may have been accepted before the outbound one was open. */
  private void closeDuplicates() {
    for (ServerStream inbound : accepted.values()) {
      ClientStream outbound = openStream(inbound.peer());
      if (outbound != null
          && !inbound.processId().isEmpty()
          && !inbound.processId().equals(outbound.hello().getProcessId())) {
        inbound.close("another process is at the node's address");
      }
    }
  }

  private void accept(GrpcServerRequest<Buffer, Buffer> request) {
    if (!options.clusterKey().matches(request.headers().get(ClusterKey.HEADER))
        && !hasMachineKey(request.connection())) {
      LOG.warn("a Raft stream without the cluster secret was rejected");
      request.response().status(GrpcStatus.UNAUTHENTICATED).statusMessage("cluster key").end();
      return;
    }
    Greeting greeting = new Greeting(request);
    request.handler(greeting::received);
    request.exceptionHandler(e -> greeting.ended("connection lost: " + e.getMessage()));
    request.errorHandler(e -> greeting.ended("stream reset: " + e));
    request.endHandler(_ -> greeting.ended("ended by the peer"));
  }

  /**
   * Such a peer has been admitted by its machine key. It may have another cluster secret, because
   * processes read that only at their start, and it is replaced while they run.
   */
  private static boolean hasMachineKey(HttpConnection connection) {
    try {
      return connection.isSsl()
          && MachineProofs.machineKey(
                  (X509Certificate) connection.sslSession().getPeerCertificates()[0])
              .isPresent();
    } catch (SSLPeerUnverifiedException noCertificate) {
      return false;
    }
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
              hello, context, request, listener, over -> accepted.remove(over.peer(), over));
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
      String refusal = impostor != null ? impostor : options.refusal(hello);
      return refusal != null
          ? refusal
          : refusalAsDuplicate(hello.getNodeId(), hello.getProcessId(), hello.getAddress())
              .orElse(null);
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
    links.values().forEach(link -> link.close(SHUTTING_DOWN));
    accepted.values().forEach(stream -> stream.close(SHUTTING_DOWN));
    var _ = client.close();
  }
}
