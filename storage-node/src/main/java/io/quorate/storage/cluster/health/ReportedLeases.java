package io.quorate.storage.cluster.health;

import io.quorate.internal.v1.CatalogLease;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GatewayLoad;
import io.quorate.internal.v1.NodeState;
import io.quorate.internal.v1.NodeStatus;
import io.quorate.internal.v1.ShareRequest;
import io.quorate.model.catalog.CatalogAge;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * The leases on the catalog of the servers that have reported to this node as the leader of {@code
 * meta}. A lease runs out when its server stays silent. A former leader still lists the gateways,
 * also after a restart, because its successor never hears of one that is cut off. Thread-safe.
 */
public final class ReportedLeases {
  private static final int MAX_GATEWAYS = 1_000;

  private record Report(CatalogLease lease, long atMs) {
    /** A server can get a confirmation shortly after its last report. */
    CatalogLease at(long nowMs) {
      long silentMs = Math.max(0, nowMs - atMs - CatalogAge.PROMISED_MS);
      return lease.toBuilder()
          .setRemainingMs(Math.max(0, lease.getRemainingMs() - silentMs))
          .build();
    }
  }

  private final LongSupplier monotonicMs;
  private final SequencedMap<String, Report> gateways = new LinkedHashMap<>();

  /** Only those of {@link #term}: in other terms, nodes report to other leaders. */
  private final Map<String, Report> nodes = new HashMap<>();

  private long term;

  /** The gateways in {@code saved} count as heard now. */
  public ReportedLeases(LongSupplier monotonicMs, NodeStatus saved) {
    this.monotonicMs = monotonicMs;
    for (CatalogLease lease : saved.getCatalogLeasesList()) {
      gateways.put(lease.getGatewayId(), new Report(lease, monotonicMs.getAsLong()));
    }
  }

  /**
   * What a restart must keep: the gateways whose lease has not run out. It changes only when a
   * gateway comes or goes.
   */
  public synchronized NodeStatus toSave(long wholeLeaseMs) {
    long nowMs = monotonicMs.getAsLong();
    return NodeStatus.newBuilder()
        .addAllCatalogLeases(
            gateways.values().stream()
                .map(report -> report.at(nowMs))
                .filter(lease -> lease.getRemainingMs() > 0)
                .map(
                    lease -> lease.toBuilder().clearRevision().setRemainingMs(wholeLeaseMs).build())
                .sorted(Comparator.comparing(CatalogLease::getGatewayId))
                .toList())
        .build();
  }

  public synchronized void gatewayReported(ShareRequest report) {
    String id = report.getGatewayId();
    GatewayLoad load = report.getLoad();
    gateways.remove(id);
    if (load.hasLease() && load.getPhase() != GatewayLoad.Phase.STOPPED) {
      CatalogLease lease =
          load.getLease().toBuilder()
              .setServer(report.getGatewayName())
              .setGatewayId(id)
              .setIsGateway(true)
              .build();
      gateways.put(id, new Report(lease, monotonicMs.getAsLong()));
    }
    if (gateways.size() > MAX_GATEWAYS) {
      gateways.pollFirstEntry();
    }
  }

  /** Until a node's first report in a term, it counts as heard at the term's start. */
  public synchronized void nodeReported(long leaderTerm, NodeState state, CatalogView view) {
    if (leaderTerm != term) {
      term = leaderTerm;
      nodes.clear();
      view.getNodesList().forEach(node -> heard(node.getNodeId(), state));
    }
    heard(state.getNode().getNodeId(), state);
  }

  private void heard(String nodeId, NodeState state) {
    CatalogLease lease =
        CatalogLease.newBuilder()
            .setServer(nodeId)
            .setRemainingMs(state.getMaxCatalogAgeMs())
            .build();
    nodes.put(nodeId, new Report(lease, monotonicMs.getAsLong()));
  }

  /**
   * Lists the leases, also those that have run out.
   *
   * @param leaderTerm in which this node leads {@code meta}; 0 if it does not
   */
  public synchronized List<CatalogLease> list(long leaderTerm) {
    long nowMs = monotonicMs.getAsLong();
    return Stream.concat(
            gateways.values().stream(),
            leaderTerm == term ? nodes.values().stream() : Stream.empty())
        .map(report -> report.at(nowMs))
        .toList();
  }
}
