package io.quorate.gateway.admin.health;

import io.quorate.client.admin.Finding;
import io.quorate.client.admin.GatewayInfo;
import io.quorate.client.admin.GatewayList;
import io.quorate.client.admin.GatewayUsage;
import io.quorate.client.admin.GroupInfo;
import io.quorate.internal.v1.GatewayLoad;
import io.quorate.internal.v1.KnownGateways;
import io.quorate.internal.v1.NodeStatus;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.health.ClusterObservation;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Judges the gateways' room, from the reports that the leader of {@code meta} has. Pure. */
final class GatewayAssessment {
  /** The alert {@code QuorateGatewayNearlyFull} has the same threshold. */
  private static final int NEARLY_FULL_PERCENT = 90;

  private static final String UP = "up";

  private enum Resource {
    CONNECTIONS,
    WATCHES;

    @Nullable GatewayUsage of(GatewayInfo gateway) {
      return this == CONNECTIONS ? gateway.connections() : gateway.watches();
    }

    long open(GatewayInfo gateway) {
      return Optional.ofNullable(of(gateway)).map(GatewayUsage::open).orElse(0L);
    }

    long room(GatewayInfo gateway) {
      return Optional.ofNullable(of(gateway)).map(GatewayUsage::room).orElse(0L);
    }

    String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private GatewayAssessment() {}

  private static Optional<NodeStatus> leader(
      ClusterObservation observation, List<GroupInfo> groups) {
    return groups.stream()
        .filter(group -> group.groupId().equals(CatalogKeys.GROUP))
        .findFirst()
        .map(GroupInfo::leader)
        .flatMap(observation::statusOf);
  }

  /** The gateways that don't check the nodes' machine keys. */
  static List<Finding> relaxedAdmission(ClusterObservation observation, List<GroupInfo> groups) {
    return leader(observation, groups).stream()
        .flatMap(leader -> leader.getGateways().getGatewaysList().stream())
        .filter(gateway -> !gateway.hasSilentMs() && gateway.getLoad().getAdmitsUnknownMachines())
        .map(gateway ->
            new Finding(
                FindingCollector.WARNING,
                "admission_relaxed",
                gateway.getName(),
                "the gateway %s admits nodes whose machine keys it does not know"
                    .formatted(gateway.getName()),
                "When all machines have joined, remove admit_unknown_machines from its settings, and restart it."))
        .toList();
  }

  /** The gateways that have kept their old certificates and authorities. */
  static List<Finding> refusedFiles(ClusterObservation observation, List<GroupInfo> groups) {
    return leader(observation, groups).stream()
        .flatMap(leader -> leader.getGateways().getGatewaysList().stream())
        .filter(gateway ->
            !gateway.hasSilentMs() && !gateway.getLoad().getCertificateRefusal().isEmpty())
        .map(gateway ->
            new Finding(
                FindingCollector.WARNING,
                "certificate_refused",
                gateway.getName(),
                "the gateway %s can't use its new TLS files: %s"
                    .formatted(gateway.getName(), gateway.getLoad().getCertificateRefusal()),
                "Replace them before the gateway restarts; they are reloaded within seconds."))
        .toList();
  }

  /** The gateways that have kept their old settings or keys. */
  static List<Finding> rejectedSettings(ClusterObservation observation, List<GroupInfo> groups) {
    return leader(observation, groups).stream()
        .flatMap(leader -> leader.getGateways().getGatewaysList().stream())
        .filter(gateway ->
            !gateway.hasSilentMs() && !gateway.getLoad().getSettingsRejection().isEmpty())
        .map(gateway ->
            new Finding(
                FindingCollector.WARNING,
                "settings_rejected",
                gateway.getName(),
                "the gateway %s has rejected a file: %s"
                    .formatted(gateway.getName(), gateway.getLoad().getSettingsRejection()),
                "Correct the file before the gateway restarts, and run quorate cluster reload."))
        .toList();
  }

  static GatewayList list(ClusterObservation observation, List<GroupInfo> groups) {
    NodeStatus leader = leader(observation, groups).orElse(null);
    if (leader == null) {
      return unknown("The gateways are unknown, because no leader of meta replies.");
    }
    return leader.hasGateways()
        ? list(leader.getGateways())
        : unknown(
            "The gateways are unknown, because the leader of meta is changing or runs an earlier release.");
  }

  private static GatewayList unknown(String why) {
    return new GatewayList(List.of(), false, List.of(why));
  }

  static GatewayList list(KnownGateways known) {
    List<GatewayInfo> gateways =
        known.getGatewaysList().stream()
            .map(GatewayAssessment::info)
            .sorted(Comparator.comparing(GatewayInfo::name))
            .toList();
    return new GatewayList(
        gateways,
        known.getComplete(),
        known.getComplete()
            ? Arrays.stream(Resource.values())
                .flatMap(resource -> shortage(gateways, resource).stream())
                .toList()
            : List.of("Gateways may be missing, because they have only begun to report."));
  }

  private static GatewayInfo info(KnownGateways.Gateway gateway) {
    GatewayLoad load = gateway.getLoad();
    String version = gateway.hasLoad() ? load.getVersion() : null;
    boolean serves = load.getPhase() == GatewayLoad.Phase.SERVING;
    if (gateway.hasSilentMs()) {
      String state = serves ? "silent" : "stopped";
      return new GatewayInfo(gateway.getName(), state, version, null, null, gateway.getSilentMs());
    }
    return new GatewayInfo(
        gateway.getName(),
        serves ? UP : "draining",
        version,
        gateway.hasLoad() ? usage(load.getConnections(), load.getMaxConnections(), serves) : null,
        gateway.hasLoad() ? usage(load.getWatches(), load.getMaxWatches(), serves) : null,
        null);
  }

  /** A reload can set a limit below what is open. */
  private static GatewayUsage usage(long open, long limit, boolean admits) {
    return new GatewayUsage(open, limit, admits ? Math.max(0, limit - open) : 0);
  }

  /**
   * Says if the worst failure of one gateway would leave clients without a place. The clients of
   * draining gateways need a place too. A gateway without figures may have any room, and a cluster
   * with one gateway does not expect to survive its failure.
   */
  private static Optional<String> shortage(List<GatewayInfo> all, Resource resource) {
    List<GatewayInfo> up = all.stream().filter(gateway -> gateway.state().equals(UP)).toList();
    if (all.size() < 2 || up.stream().anyMatch(gateway -> resource.of(gateway) == null)) {
      return Optional.empty();
    }
    long leaving =
        all.stream().filter(gateway -> !gateway.state().equals(UP)).mapToLong(resource::open).sum();
    long room = up.stream().mapToLong(resource::room).sum();
    return up.stream()
        // A failure takes away the gateway's room too.
        .max(
            Comparator.<GatewayInfo>comparingLong(one -> resource.open(one) + resource.room(one))
                .thenComparingLong(resource::open))
        .filter(worst -> resource.open(worst) + leaving > room - resource.room(worst))
        .map(worst ->
            String.format(
                Locale.ROOT,
                "If %s fails, the other gateways have room for %,d of %,d %s. Add a gateway.",
                worst.name(),
                room - resource.room(worst),
                resource.open(worst) + leaving,
                resource.word()));
  }

  static List<Finding> findings(GatewayList gateways) {
    return gateways.items().stream()
        .filter(gateway -> gateway.state().equals(UP))
        .flatMap(gateway ->
            Arrays.stream(Resource.values()).map(resource -> nearlyFull(gateway, resource)))
        .filter(Objects::nonNull)
        .toList();
  }

  private static @Nullable Finding nearlyFull(GatewayInfo gateway, Resource resource) {
    GatewayUsage usage = resource.of(gateway);
    if (usage == null || 100 * usage.open() < NEARLY_FULL_PERCENT * usage.limit()) {
      return null;
    }
    return new Finding(
        FindingCollector.WARNING,
        "gateway_nearly_full",
        gateway.name(),
        String.format(
            Locale.ROOT,
            "the gateway %s has %,d of at most %,d %s",
            gateway.name(),
            usage.open(),
            usage.limit(),
            resource.word()),
        "Add a gateway, or give this one more memory and higher limits. If other gateways have room, check the load balancer. To compare them, run quorate status.");
  }
}
