package io.quorate.cli.restore;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.cli.ExitCode;
import io.quorate.cli.context.ResultOptions;
import io.quorate.cli.job.RestoreChangesText;
import io.quorate.cli.output.JsonOutput;
import io.quorate.cli.output.MatchLines;
import io.quorate.cli.output.Units;
import io.quorate.client.admin.BackupInfo;
import io.quorate.client.admin.RestoreComparison;
import io.quorate.client.admin.RestorePlan;
import io.quorate.client.admin.RestoredShards;
import java.util.stream.Collectors;

/** Prints the plan of a restore, as a sentence or with all members of its backup. */
final class RestorePlanText {
  private RestorePlanText() {}

  /** Returns the exit code, which says whether the restore can run. */
  static int print(ResultOptions options, BackupInfo found, RestorePlan plan) {
    print(options, found, plan, consequences(plan));
    return plan.obstacle() == null ? ExitCode.OK : ExitCode.CONFLICT;
  }

  /** Prints a plan for another cluster. An obstacle in this cluster is then only a warning. */
  static void printForAnotherCluster(ResultOptions options, BackupInfo found, RestorePlan plan) {
    print(options, found, plan, consequences(plan, "warning: a restore into this cluster"));
  }

  private static void print(
      ResultOptions options, BackupInfo found, RestorePlan plan, String consequences) {
    ObjectNode result = (ObjectNode) JsonOutput.tree(found);
    ObjectNode planned = (ObjectNode) JsonOutput.tree(plan);
    // The backup has a member of that name.
    planned.set("restored_tenants", planned.remove("tenants"));
    result.setAll(planned);
    options.print(result, _ -> text(plan, found) + consequences);
  }

  /** The lines about the changed keys and about possible damage, each after a line break. */
  static String consequences(RestorePlan plan) {
    return consequences(plan, "error: the restore");
  }

  private static String consequences(RestorePlan plan, String failing) {
    RestoreComparison comparison = plan.comparison();
    return plan.tenants().stream()
            .map(tenant -> "\n  " + line(tenant))
            .collect(Collectors.joining())
        + (comparison == null || comparison.changes() == null
            ? ""
            : "\n"
                + MatchLines.ofSelectors(comparison.selectors())
                + MatchLines.ofPrefixes(comparison.matchedPrefixes())
                + RestoreChangesText.preview(comparison))
        + (plan.warning() == null ? "" : "\nwarning: " + plan.warning())
        + (plan.obstacle() == null ? "" : "\n" + failing + " would fail: " + plan.obstacle());
  }

  private static String line(RestoredShards tenant) {
    if (tenant.skipped() != null) {
      return tenant.name() + ": not restored, because " + tenant.skipped();
    }
    String groups = String.join(", ", tenant.groups());
    return tenant.otherShards() == null
        ? "%s: all shards, now in %s".formatted(tenant.name(), groups)
        : "%s: shards %s, now in %s; shards %s keep their current keys"
            .formatted(tenant.name(), tenant.shards(), groups, tenant.otherShards());
  }

  private static String text(RestorePlan plan, BackupInfo backup) {
    String source = plan.source();
    // A cluster backup has no counts per tenant.
    boolean isPart = source != null && backup.group() == null && backup.tenant().equals("system");
    String all = "%s keys (%s)".formatted(plan.keys(), Units.bytes(plan.sizeBytes()));
    String matching =
        !plan.prefixes().isEmpty() || !plan.patterns().isEmpty()
            ? " that match"
            : plan.prefix() == null ? "" : " that begin with \"" + plan.prefix() + "\"";
    String restored =
        isPart || !matching.isEmpty()
            ? "the keys%s%s among the %s of %s"
                .formatted(
                    source == null ? "" : " of " + source,
                    matching,
                    all,
                    isPart ? "a cluster backup" : "the backup")
            : all + (source == null ? "" : " of " + source);
    String keys =
        plan.at() == null
            ? restored + ", as of " + plan.createdAt()
            : "%s, with the archived changes from %s to %s"
                .formatted(
                    restored,
                    plan.createdAt(),
                    plan.at().equals("latest") ? "the latest one" : plan.at());
    String time =
        "; takes %sabout %s s%s"
            .formatted(
                isPart || !matching.isEmpty() ? "up to " : "",
                plan.estimatedSeconds(),
                plan.at() == null ? "" : ", and more for the changes");
    return switch (plan.kind()) {
      case "in_place" ->
          "%s, in place of %s %s present keys of %s%s, which are backed up first%s"
              .formatted(
                  keys,
                  plan.replacedKeysUpperBound() ? "at most" : "the",
                  plan.replacedKeys(),
                  backup.group() == null ? plan.target() : "its shards",
                  matching,
                  time);
      case "new_cluster" -> keys + ", with all tenants and users, into a new cluster" + time;
      default ->
          "%s, into a new tenant%s; replaces nothing%s"
              .formatted(keys, plan.target() == null ? "" : " " + plan.target(), time);
    };
  }
}
