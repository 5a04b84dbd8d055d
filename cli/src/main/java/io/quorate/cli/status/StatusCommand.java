package io.quorate.cli.status;

import io.quorate.cli.ExitCode;
import io.quorate.cli.backup.LastBackup;
import io.quorate.cli.cluster.HealthText;
import io.quorate.cli.context.ConnectionOptions.Audience;
import io.quorate.cli.context.ResultCommand;
import io.quorate.cli.delivery.HaltedDeliveries;
import io.quorate.cli.output.Colours;
import io.quorate.cli.output.Units;
import io.quorate.cli.tenant.Quantities;
import io.quorate.client.Admin;
import io.quorate.client.Auth;
import io.quorate.client.QuorateClient;
import io.quorate.client.admin.ClusterInfo;
import io.quorate.client.admin.GatewayList;
import io.quorate.client.admin.GroupInfo;
import io.quorate.client.admin.Health;
import io.quorate.client.admin.JobInfo;
import io.quorate.client.admin.MemberRequests.ListJobs;
import io.quorate.client.admin.NodeInfo;
import io.quorate.client.admin.TenantUsage;
import io.quorate.model.access.Principal;
import io.quorate.proto.auth.Role;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

/** {@code quorate status}: the cluster for its staff, and a tenant for its users. */
@Command(
    name = "status",
    header = "Show the state of the cluster, or of your tenant, on one screen.",
    description = {
      "Operators see health, nodes, groups, gateways, running jobs and the last backup of the cluster.",
      "The exit code is then 0 when healthy, 8 when degraded, and 5 when there is no quorum. Other",
      "users see their tenant's usage and halted deliveries, and owners its last backup too."
    },
    footer = {"  quorate status", "  quorate status --context ops --json"})
public final class StatusCommand extends ResultCommand {
  private static final int MAX_ROWS = 7;

  /**
   * @param jobs those that run; null while meta has no quorum
   * @param gateways null from a gateway of 0.7.0 or earlier
   */
  private record ClusterStatus(
      ClusterInfo cluster,
      Health health,
      List<NodeInfo> nodes,
      List<GroupInfo> groups,
      @Nullable List<JobInfo> jobs,
      LastBackup lastBackup,
      @Nullable GatewayList gateways) {}

  /** A member is null if the user's roles may not see it. */
  private record TenantStatus(
      Auth.Identity user,
      @Nullable TenantUsage usage,
      @Nullable LastBackup lastBackup,
      HaltedDeliveries haltedDeliveries) {}

  @Override
  public Integer call() {
    QuorateClient client = client(Audience.ANY);
    Auth.Identity who = client.auth().whoami();
    if (!who.tenant().equals(Principal.SYSTEM_TENANT)) {
      print(ofTenant(client, who), StatusCommand::text);
      return ExitCode.OK;
    }
    ClusterStatus status = ofCluster(client.admin());
    print(status, this::text);
    return HealthText.exitCode(status.health());
  }

  private static TenantStatus ofTenant(QuorateClient client, Auth.Identity who) {
    Admin admin = client.admin();
    TenantUsage usage = null;
    try {
      usage = admin.tenantUsage(who.tenant());
    } catch (QuorateException e) {
      if (e.code() != ErrorCode.PERMISSION_DENIED) {
        throw e;
      }
    }
    boolean isOwner = who.roles().contains(Role.OWNER.id());
    return new TenantStatus(
        who,
        usage,
        isOwner ? LastBackup.of(admin, who.tenant()) : null,
        HaltedDeliveries.read(client, who.grants()));
  }

  /** Jobs and backups are in the catalog, so without its quorum their requests would time out. */
  private static ClusterStatus ofCluster(Admin admin) {
    ClusterInfo cluster = admin.cluster();
    Health health = admin.health();
    List<GroupInfo> groups = admin.groups();
    boolean hasCatalog =
        groups.stream().anyMatch(group -> group.groupId().equals("meta") && isServing(group));
    return new ClusterStatus(
        cluster,
        health,
        admin.nodes(),
        groups,
        hasCatalog
            ? admin.call(new ListJobs()).stream().filter(job -> !job.hasEnded()).toList()
            : null,
        hasCatalog ? LastBackup.ofCluster(admin) : new LastBackup(null, "meta has no quorum"),
        gateways(admin));
  }

  private static @Nullable GatewayList gateways(Admin admin) {
    try {
      return admin.gateways();
    } catch (QuorateException e) {
      if (e.code() != ErrorCode.NOT_FOUND) {
        throw e;
      }
      return null;
    }
  }

  private static boolean isServing(GroupInfo group) {
    return group.leader() != null && List.of("healthy", "degraded").contains(group.state());
  }

  private static String text(TenantStatus status) {
    Auth.Identity who = status.user();
    TenantUsage usage = status.usage();
    LastBackup backup = status.lastBackup();
    List<String> halted = status.haltedDeliveries().lines();
    return "tenant   %s\nuser     %s (%s)\nusage    %s%s%s"
        .formatted(
            who.tenant(),
            who.subject(),
            String.join(", ", who.roles()),
            usage == null ? "your roles may not see it" : Quantities.text(usage),
            backup == null ? "" : "\nbackup   " + backup.text(),
            halted.isEmpty() ? "" : "\n" + section("halted", halted));
  }

  private String text(ClusterStatus status) {
    ClusterInfo cluster = status.cluster();
    List<JobInfo> jobs = status.jobs();
    return String.join(
            "\n",
            "cluster  %s, version %s: %s%s"
                .formatted(
                    cluster.name(),
                    cluster.version(),
                    Colours.state(shell, status.health().state()),
                    outlook(status.health(), cluster)),
            section(
                "nodes", troubledFirst(status.nodes(), n -> n.findings().isEmpty()), this::text),
            section(
                "groups", troubledFirst(status.groups(), g -> g.findings().isEmpty()), this::text),
            text(status.gateways()),
            jobs == null
                ? "jobs     unknown (meta has no quorum)"
                : section("jobs", jobs, job -> job.jobId() + "  " + job.description()),
            "backup   " + status.lastBackup().text())
        + HealthText.findings(shell, status.health().findings())
        + HealthText.findings(shell, status.health().notices());
  }

  private static String outlook(Health health, ClusterInfo cluster) {
    if (health.findings().stream().anyMatch(one -> one.code().equals("cluster_replaced"))) {
      return "; a rebuild has replaced it, so it rejects writes";
    }
    return health.state().equals("no_quorum")
        ? ""
        : "; it can lose " + Units.count(cluster.failuresTolerated(), "more node");
  }

  private static String text(@Nullable GatewayList gateways) {
    if (gateways == null) {
      return "gateways unknown (this gateway runs an earlier release)";
    }
    List<String> rows = rows(GatewayText.troubledFirst(gateways.items()), GatewayText::row);
    rows.addAll(gateways.warnings());
    return section("gateways", rows);
  }

  private String text(NodeInfo node) {
    return "%s  %s, %s%s"
        .formatted(
            node.nodeId(),
            HealthText.state(node)
                + (node.state().equals("up")
                        && !node.findings().isEmpty()
                        && HealthText.impairments(node).isEmpty()
                    ? ", needs attention"
                    : ""),
            Units.count(node.replicas(), "replica"),
            node.diskTotalBytes() == 0 ? "" : ", " + Units.bytes(node.diskFreeBytes()) + " free");
  }

  private String text(GroupInfo group) {
    return "%s  %s, leader %s, %s%s"
        .formatted(
            group.groupId(),
            Colours.state(shell, group.state()),
            Objects.toString(group.leader(), "none"),
            Units.count(
                group.members().stream().filter(member -> !member.learner()).count(), "voter"),
            group.hasFigures() ? ", " + Units.count(group.keys(), "key") : "");
  }

  private static <T> List<T> troubledFirst(List<T> items, Function<T, Boolean> isFine) {
    return items.stream().sorted(Comparator.comparing(isFine)).toList();
  }

  private static <T> String section(String label, List<T> items, Function<T, String> row) {
    return section(label, rows(items, row));
  }

  private static <T> List<String> rows(List<T> items, Function<T, String> row) {
    List<String> rows = new ArrayList<>(items.stream().limit(MAX_ROWS).map(row).toList());
    if (items.size() > MAX_ROWS) {
      rows.add("and " + (items.size() - MAX_ROWS) + " more");
    }
    return rows;
  }

  private static String section(String label, List<String> rows) {
    return "%-9s%s"
        .formatted(label, rows.isEmpty() ? "none" : String.join("\n" + " ".repeat(9), rows));
  }
}
