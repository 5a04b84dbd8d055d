package io.quorate.system.acceptance.manual;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.quorate.system.harness.Distribution;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** docs/reference/ALERTS.md lists each finding and each alert beside its section of the manual. */
final class AlertsPageTest {
  private static final String RUNBOOK = "docs/operating/OPERATIONS.md#";
  private static final String PERFORMANCE = "docs/operating/PERFORMANCE.md#";
  private static final String NODES = "docs/operating/NODES.md#";
  private static final String RECOVERY = "docs/operating/RECOVERY.md#";

  /** Patterns of findings' codes, with their sections. Any other code gets the general section. */
  private static final List<Map.Entry<String, String>> SECTIONS =
      List.of(
          entry(
              "cluster_replaced|takeover_.*", "docs/operating/REBUILD.md#the-old-cluster-returns"),
          entry("(backup|archive|restore)_.*|tenant_paused", "docs/operating/BACKUP.md#findings"),
          entry("recovery_file_.*", "docs/operating/REBUILD.md#keep-the-recovery-file-current"),
          entry("machine_removed|admission_relaxed", "docs/operating/ACCESS.md#remove-a-machine"),
          entry("certificate_.*", "docs/operating/ROTATION.md#renew-certificates"),
          entry("secrets_.*", "docs/operating/ACCESS.md#replace-the-secrets"),
          entry("long_revisions", "CHANGELOG.md#long-revisions"),
          entry("settings_differ", "docs/reference/CLUSTER.md#settings-that-all-nodes-share"),
          entry("settings_rejected", "docs/reference/SETTINGS.md#reload"),
          entry("erasure_overdue", "SECURITY.md#erasure-of-purged-data"),
          entry("catalog_stale", RUNBOOK + "a-catalog-is-stale"),
          entry("clock_.*", RUNBOOK + "a-clock-is-wrong"),
          entry("disk_.*", NODES + "a-disk-is-full"),
          entry("checkpoint_failing", NODES + "checkpoints-fail"),
          entry("frequent_elections", PERFORMANCE + "elections-are-frequent"),
          entry("gateway_nearly_full", PERFORMANCE + "a-gateway-is-nearly-full"),
          entry("slow_.*|cpu_starved|packet_loss|log_blocked", PERFORMANCE + "a-node-is-impaired"),
          entry("job_stalled|controller_.*", RUNBOOK + "a-job-does-not-end"),
          entry("link_broken|peer_unreachable", RUNBOOK + "a-link-is-broken"),
          entry("no_quorum|transaction_torn", RECOVERY + "a-majority-is-lost"),
          entry("node_unreachable|voter_down|quorum_at_risk|data_dir.*", NODES + "a-node-is-lost"),
          entry(
              ".*_(damaged|failed|diverged)|(checksum|log|snapshot|vote)_.*",
              NODES + "a-replica-is-damaged"),
          entry(".*_(lagging|stalled|catching_up)", PERFORMANCE + "a-replica-lags"),
          entry("shards_lost", RECOVERY + "a-tenant-has-lost-shards"),
          entry("locks_stuck", RUNBOOK + "keys-stay-locked"));

  private record Row(List<String> findings, List<String> alerts) {}

  private final Map<String, Row> rows = new TreeMap<>();

  @Test
  void hasEachFindingAndAlert() throws IOException {
    addFindings();
    addAlerts();
    StringBuilder table = new StringBuilder("| Read | Findings | Alerts |\n|---|---|---|\n");
    for (Map.Entry<String, Row> row : rows.entrySet()) {
      table.append(
          "| %s | %s | %s |\n"
              .formatted(
                  link(row.getKey()),
                  String.join(", ", row.getValue().findings()),
                  String.join(", ", row.getValue().alerts())));
    }
    new GeneratedPart("docs/reference/ALERTS.md", "alerts").assertIs(table.toString());
  }

  private void addFindings() throws IOException {
    Set<String> codes = FindingCodes.all();
    assertThat(SECTIONS)
        .allMatch(section -> codes.stream().anyMatch(code -> code.matches(section.getKey())));
    for (String code : codes) {
      String section =
          SECTIONS.stream()
              .filter(candidate -> code.matches(candidate.getKey()))
              .map(Map.Entry::getValue)
              .findFirst()
              .orElse(RUNBOOK + "what-is-wrong");
      row(section).findings().add("`" + code + "`");
    }
  }

  private void addAlerts() throws IOException {
    Path rules = Distribution.find().root().resolve("deploy/prometheus/alerts.yaml");
    for (JsonNode rule : new YAMLMapper().readTree(rules.toFile()).findParents("alert")) {
      String name = "`" + rule.path("alert").asText() + "`";
      boolean isCritical = rule.at("/labels/severity").asText().equals("critical");
      row(rule.at("/annotations/runbook").asText())
          .alerts()
          .add(isCritical ? "**" + name + "**" : name);
    }
  }

  private Row row(String section) {
    return rows.computeIfAbsent(section, absent -> new Row(new ArrayList<>(), new ArrayList<>()));
  }

  private static String link(String section) throws IOException {
    String[] pageAndAnchor = section.split("#", 2);
    return "[%s](%s)"
        .formatted(
            ManualPage.read(pageAndAnchor[0]).heading(pageAndAnchor[1]),
            Path.of("docs/reference").relativize(Path.of(section)));
  }
}
