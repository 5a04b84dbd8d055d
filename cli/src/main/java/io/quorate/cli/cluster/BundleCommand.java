package io.quorate.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.cli.context.GatewayOptions;
import io.quorate.cli.output.JsonOutput;
import io.quorate.client.Admin;
import io.quorate.client.admin.AdminRequest;
import io.quorate.client.admin.BackupRequests.ListBackupSchedules;
import io.quorate.client.admin.ClusterRequests.GetCluster;
import io.quorate.client.admin.ClusterRequests.GetClusterMetrics;
import io.quorate.client.admin.ClusterRequests.GetConfiguration;
import io.quorate.client.admin.ClusterRequests.GetHealth;
import io.quorate.client.admin.ClusterRequests.GetMetrics;
import io.quorate.client.admin.ClusterRequests.ListNodes;
import io.quorate.client.admin.GroupRequests.ListGroups;
import io.quorate.client.admin.MemberRequests.ListJobs;
import io.quorate.model.audit.KeyEvents;
import io.quorate.proto.error.QuorateException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine.Command;

/** {@code quorate cluster bundle}: a support bundle of diagnostics. */
@Command(
    name = "bundle",
    header = "Print everything that support needs, as JSON.",
    description = {
      "Health, nodes, groups, jobs, backup schedules, the configuration in force, and two hours of",
      "metrics. It contains no secrets, keys or values. A section that can't be read contains the",
      "error instead."
    },
    footer = "  quorate cluster bundle > bundle.json")
public final class BundleCommand extends GatewayOptions implements Runnable {
  private static final Map<String, AdminRequest<?>> PARTS = new LinkedHashMap<>();

  static {
    PARTS.put("cluster", new GetCluster());
    PARTS.put("health", new GetHealth());
    PARTS.put("nodes", new ListNodes());
    PARTS.put("groups", new ListGroups());
    PARTS.put("jobs", new ListJobs());
    PARTS.put("backup_schedules", new ListBackupSchedules());
    PARTS.put("configuration", new GetConfiguration());
    PARTS.put("metrics", new GetMetrics("2h"));
    PARTS.put("cluster_metrics", new GetClusterMetrics("24h"));
  }

  @Override
  public void run() {
    Admin admin = admin();
    ObjectNode bundle = JsonNodeFactory.instance.objectNode();
    bundle.put("created_at", Instant.now().toString());
    PARTS.forEach((name, request) -> bundle.set(name, part(admin, request)));
    for (JsonNode job : bundle.findParents("target")) {
      String target = job.get("target").asText();
      if (KeyEvents.isTarget(target)) {
        // A revert or a deletion names a tenant's keys.
        ((ObjectNode) job).put("target", target.substring(0, target.indexOf('/')) + "/…");
      }
    }
    shell.out().println(bundle);
  }

  private static JsonNode part(Admin admin, AdminRequest<?> request) {
    try {
      return JsonOutput.tree(admin.call(request));
    } catch (QuorateException failure) {
      return JsonNodeFactory.instance.objectNode().put("error", failure.getMessage());
    }
  }
}
