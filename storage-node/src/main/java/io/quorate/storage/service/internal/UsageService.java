package io.quorate.storage.service.internal;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.NodeState;
import io.quorate.internal.v1.TenantUsageRequest;
import io.quorate.internal.v1.UsageReport;
import io.quorate.internal.v1.UsageTotals;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.cluster.catalog.CatalogFeed;
import io.quorate.storage.cluster.health.NodeStates;
import io.quorate.storage.cluster.health.ReportedLeases;
import io.quorate.storage.cluster.rpc.InboundCall;
import io.quorate.storage.cluster.rpc.Leaders;
import io.quorate.storage.cluster.rpc.Service;
import io.quorate.storage.data.group.Groups;
import io.quorate.storage.data.quota.ClusterUsage;
import io.quorate.storage.platform.clock.MonotonicClock;
import io.vertx.grpc.server.GrpcServer;
import java.util.Optional;
import java.util.function.Function;

/**
 * {@code quorate.internal.v1.Usage}, at the leader of {@code meta}.
 *
 * @param states receives the node states in the reports, as does {@code leases}
 * @param duplicates says why a report is from a second process of its node, if it is
 */
public record UsageService(
    CatalogFeed feed,
    Groups groups,
    ClusterUsage usage,
    NodeStates states,
    ReportedLeases leases,
    Function<NodeState, Optional<String>> duplicates)
    implements Service {

  @Override
  public void bind(GrpcServer server) {
    InboundCall.serveInline(server, Methods.USAGE_REPORT, this::report);
    InboundCall.serveInline(server, Methods.USAGE_GET, this::get);
  }

  private UsageTotals report(UsageReport report) {
    CatalogView view = feed.require();
    long term = leaderTerm(view);
    long nowMs = MonotonicClock.nowMs();
    if (report.hasState()) {
      requireOnlyProcess(report.getState());
      states.report(term, report.getState(), nowMs);
      leases.nodeReported(term, report.getState(), view);
    }
    UsageTotals totals = usage.report(term, report, view, nowMs);
    return totals.toBuilder()
        .setEpoch(view.getEpoch())
        .putAllCatalogEpochs(states.catalogEpochs())
        .putAllLeaderCounts(states.leaderCounts())
        .build();
  }

  /** A second process must not replace the node's address in the catalog, nor its reports. */
  private void requireOnlyProcess(NodeState state) {
    Optional<String> refusal = duplicates.apply(state);
    if (refusal.isPresent()) {
      throw ErrorCode.CONFLICT.error(refusal.get());
    }
  }

  private UsageTotals get(TenantUsageRequest request) {
    CatalogView view = feed.require();
    return usage.of(leaderTerm(view), request.getTenantId(), view, MonotonicClock.nowMs());
  }

  /** Returns the term of {@code meta}; fails with the leader's address on other nodes. */
  private long leaderTerm(CatalogView view) {
    return new Leaders(view, groups).led(CatalogKeys.GROUP).replica().status().term();
  }
}
