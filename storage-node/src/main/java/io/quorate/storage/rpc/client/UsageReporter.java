package io.quorate.storage.rpc.client;

import io.quorate.internal.v1.NodeState;
import io.quorate.internal.v1.UsageReport;
import io.quorate.internal.v1.UsageTotals;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.apply.UsageShares;
import io.quorate.storage.quota.UsageLedger;
import io.vertx.core.net.SocketAddress;
import java.util.List;
import java.util.Map;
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

  private final String nodeId;
  private final PeerClient client;
  private final UsageLedger ledger;
  private final Node node;

  // Guarded by this.
  private boolean inFlight;
  private int failures;

  /** The node that reports. */
  public interface Node {
    /** Candidate addresses for the leader of {@code meta}, the likeliest first. */
    List<SocketAddress> metaLeaderAddresses();

    /** Tenants' usage in the groups that this node leads. */
    Map<String, UsageShares> usage();

    /** The state of the node and of the groups that it leads. */
    NodeState state();

    /** Receives the response to the report that had this state. */
    void onResponse(NodeState reported, UsageTotals totals);
  }

  public UsageReporter(String nodeId, PeerClient client, UsageLedger ledger, Node node) {
    this.nodeId = nodeId;
    this.client = client;
    this.ledger = ledger;
    this.node = node;
  }

  /** Sends the next report, unless one is in flight. */
  public void tick() {
    synchronized (this) {
      if (inFlight) {
        return;
      }
      inFlight = true;
    }
    boolean sent = false;
    try {
      List<SocketAddress> candidates = node.metaLeaderAddresses();
      if (!candidates.isEmpty()) {
        report(candidates);
        sent = true;
      }
    } finally {
      if (!sent) {
        ended();
      }
    }
  }

  private void report(List<SocketAddress> candidates) {
    Map<String, UsageShares> usages = node.usage();
    NodeState state = node.state();
    SocketAddress to;
    UsageReport report;
    synchronized (this) {
      to = candidates.get(failures % candidates.size());
      report = ledger.report(nodeId, to.toString(), usages).toBuilder().setState(state).build();
    }
    client
        .call(to, Methods.USAGE_REPORT, report, TIMEOUT_MS)
        .onComplete(totals -> onResponse(state, usages, totals), error -> failed(to, error));
  }

  private synchronized void ended() {
    inFlight = false;
  }

  private void onResponse(NodeState state, Map<String, UsageShares> reported, UsageTotals totals) {
    node.onResponse(state, totals);
    synchronized (this) {
      ledger.answered(reported, totals);
      inFlight = false;
    }
  }

  private synchronized void failed(SocketAddress to, Throwable error) {
    LOG.debug("usage report failed, trying the next candidate to={}", to, error);
    inFlight = false;
    failures++;
    ledger.unanswered();
  }
}
