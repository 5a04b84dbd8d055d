package io.quorate.storage.rpc.client;

import io.quorate.internal.v1.NodeState;
import io.quorate.internal.v1.UsageReport;
import io.quorate.internal.v1.UsageTotals;
import io.quorate.proto.rpc.GrpcRequests;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.apply.Usage;
import io.quorate.storage.identity.ClusterKey;
import io.quorate.storage.quota.UsageLedger;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.client.GrpcClient;
import io.vertx.grpc.client.GrpcClientOptions;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports this node's state, and the tenants' usage in the groups that it leads, to the leader of
 * {@code meta}, which responds with the cluster's totals. One report is in flight at a time; after
 * a failure, the retry at the next tick goes to the next candidate. Thread-safe.
 */
public final class UsageReporter {
  private static final Logger LOG = LoggerFactory.getLogger(UsageReporter.class);
  private static final long TIMEOUT_MS = 1_000;
  private static final long MAX_BYTES = 16 << 20;

  private final String nodeId;
  private final GrpcClient client;
  private final String secret;
  private final UsageLedger ledger;
  private final Node node;

  // Guarded by this.
  private boolean underWay;
  private int turn;

  /** The node that reports. */
  public interface Node {
    /** Candidate addresses for the leader of {@code meta}, the likeliest first. */
    List<SocketAddress> listeners();

    /** Tenants' usage in the groups that this node leads. */
    Map<String, SortedMap<Integer, Usage>> usage();

    /** The state of the node and of the groups that it leads. */
    NodeState state();

    /** Receives the response to the report that had this state. */
    void answered(NodeState reported, UsageTotals totals);
  }

  public UsageReporter(
      String nodeId,
      Vertx vertx,
      HttpClientOptions http,
      String secret,
      UsageLedger ledger,
      Node node) {
    this.nodeId = nodeId;
    this.client =
        GrpcClient.client(vertx, new GrpcClientOptions().setMaxMessageSize(MAX_BYTES), http);
    this.secret = secret;
    this.ledger = ledger;
    this.node = node;
  }

  /** Sends the next report, unless one is in flight. */
  public void tick() {
    synchronized (this) {
      if (underWay) {
        return;
      }
      underWay = true;
    }
    boolean sent = false;
    try {
      List<SocketAddress> listeners = node.listeners();
      if (!listeners.isEmpty()) {
        report(listeners);
        sent = true;
      }
    } finally {
      if (!sent) {
        ended();
      }
    }
  }

  private void report(List<SocketAddress> listeners) {
    Map<String, SortedMap<Integer, Usage>> usages = node.usage();
    NodeState state = node.state();
    SocketAddress to;
    UsageReport report;
    synchronized (this) {
      to = listeners.get(turn % listeners.size());
      report = ledger.report(nodeId, to.toString(), usages).toBuilder().setState(state).build();
    }
    send(to, report)
        .onComplete(totals -> answered(state, usages, totals), error -> failed(to, error));
  }

  private synchronized void ended() {
    underWay = false;
  }

  private Future<UsageTotals> send(SocketAddress to, UsageReport report) {
    return GrpcRequests.inTime(client.request(to, Methods.USAGE_REPORT.client()))
        .compose(
            request -> {
              request.headers().set(ClusterKey.HEADER, secret);
              request.timeout(TIMEOUT_MS, TimeUnit.MILLISECONDS);
              return request
                  .send(report)
                  .compose(response -> response.last())
                  .timeout(2 * TIMEOUT_MS, TimeUnit.MILLISECONDS)
                  .onFailure(error -> request.cancel());
            });
  }

  private void answered(
      NodeState state, Map<String, SortedMap<Integer, Usage>> told, UsageTotals totals) {
    node.answered(state, totals);
    synchronized (this) {
      ledger.answered(told, totals);
      underWay = false;
    }
  }

  private synchronized void failed(SocketAddress to, Throwable error) {
    LOG.debug("usage report failed, trying the next candidate to={}", to, error);
    underWay = false;
    turn++;
    ledger.unanswered();
  }
}
