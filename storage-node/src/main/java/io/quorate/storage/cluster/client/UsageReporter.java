package io.quorate.storage.cluster.client;

import io.quorate.internal.v1.NodeState;
import io.quorate.internal.v1.UsageReport;
import io.quorate.internal.v1.UsageTotals;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.data.apply.state.UsageShares;
import io.quorate.storage.data.quota.UsageLedger;
import io.quorate.storage.platform.clock.MonotonicClock;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports this node's state, and the tenants' usage in the groups that it leads, to the leader of
 * {@code meta}, which responds with the cluster's totals. One report is in flight at a time, and
 * the next tick retries a failed one. Thread-safe.
 */
public final class UsageReporter {
  private static final Logger LOG = LoggerFactory.getLogger(UsageReporter.class);
  private static final long TIMEOUT_MS = 1_000;

  private final String nodeId;
  private final MetaCalls meta;
  private final UsageLedger ledger;
  private final Node node;

  private final AtomicBoolean inFlight = new AtomicBoolean();
  private final ReportPacing pacing = new ReportPacing();

  /** The node that reports. */
  public interface Node {
    /** Tenants' usage in the groups that this node leads. */
    Map<String, UsageShares> usage();

    /** The state of the node and of the groups that it leads. */
    NodeState state();

    /** Receives the response to the report that had this state. */
    void onResponse(NodeState reported, UsageTotals totals);
  }

  public UsageReporter(String nodeId, MetaCalls meta, UsageLedger ledger, Node node) {
    this.nodeId = nodeId;
    this.meta = meta;
    this.ledger = ledger;
    this.node = node;
  }

  /** Sends the next report if one is due; to be called every second. */
  public void tick() {
    // In even seconds, the report shares its wake-ups with the other periodic calls.
    send(MonotonicClock.nowMs() / 1_000 % 2 != 0);
  }

  /** Sends a report, unless one is in flight. */
  public void reportNow() {
    send(false);
  }

  private void send(boolean maySkip) {
    if (!inFlight.compareAndSet(false, true)) {
      return;
    }
    boolean sent = false;
    try {
      NodeState state = node.state();
      if (pacing.skips(state) && maySkip) {
        return;
      }
      Map<String, UsageShares> usages = node.usage();
      meta.call(Methods.USAGE_REPORT, to -> report(to, usages, state), TIMEOUT_MS)
          .onComplete(totals -> onResponse(state, usages, totals), this::failed);
      sent = true;
    } finally {
      if (!sent) {
        inFlight.set(false);
      }
    }
  }

  private synchronized UsageReport report(
      String to, Map<String, UsageShares> usages, NodeState state) {
    return ledger.report(nodeId, to, usages).toBuilder().setState(state).build();
  }

  private void onResponse(NodeState state, Map<String, UsageShares> reported, UsageTotals totals) {
    pacing.responded(state, totals);
    node.onResponse(state, totals);
    synchronized (this) {
      ledger.answered(reported, totals);
    }
    inFlight.set(false);
  }

  private synchronized void failed(Throwable error) {
    LOG.debug("usage report failed, retrying at the next tick", error);
    ledger.unanswered();
    inFlight.set(false);
  }
}
