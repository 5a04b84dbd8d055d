package io.quorate.system.acceptance.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.harness.DevCluster;
import io.quorate.testreport.LongTest;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Runs docs/operating/BACKUP.md, RESTORE.md and REBUILD.md on one node. {@link ClusterRebuildIT}
 * runs the restore of a cluster.
 */
@LongTest
final class BackupGuideIT {
  @Test
  void thePageDoesWhatItSays() throws Exception {
    Map<String, String> archive = Map.of("QUORATE_BACKUP_ARCHIVE_INTERVAL_MS", "1000");
    DevCluster.Options options = new DevCluster.Options(1, 2, archive, false);
    try (DevCluster cluster = DevCluster.start("backup-guide", options.forBusyMachine());
        Runbook runbook =
            new Runbook(
                cluster,
                "docs/operating/BACKUP.md",
                "docs/operating/RESTORE.md",
                "docs/operating/REBUILD.md")) {
      runbook.replace(" BACKUP", () -> " " + newestBackup(runbook, "default"));
      runbook.replace("CLUSTER_BACKUP", () -> newestBackup(runbook, "system"));
      runbook.replace("2026-12-31T14:05:00Z", () -> Instant.now().toString());
      runbook.replace(
          "dev --detach", () -> "dev --detach --nodes 1 --port " + cluster.url().getPort());
      runbook.instead("backup list$", list -> runbook.await(list, "default"));
      runbook.instead("job list", list -> runbook.await(list + " | grep 'Test a backup'", " ok "));
      runbook.command("quorate kv put greeting hello");

      runbook.run("Practise on one machine", "Set up a store", "Make a backup", "Schedule backups");
      assertThat(runbook.run("Test a backup")).contains("is intact");
      runbook.run("See what can be restored");

      runbook.command("quorate kv put users/later value");
      runbook.run("Restore into a new tenant", "Restore in place");
      assertThat(runbook.command("quorate kv scan")).contains("greeting").doesNotContain("later");

      assertThat(runbook.run("Download and upload a backup")).contains("upload-");
      runbook.run("Restore to a time", "Read a store without a cluster", "Delete a backup");
      assertThat(runbook.directory().resolve("keys.ndjson")).content().contains("greeting");
      assertThat(runbook.run("Practise a rebuild")).contains("hello");
      // The way out of a cluster whose administrators are locked out, in docs/operating/ACCESS.md.
      runbook.command("quorate restore start BACKUP --into from-the-old-cluster");
    }
  }

  /**
   * The id that a reader takes from the list of backups; the tenant {@code system} is the cluster.
   */
  static String newestBackup(Runbook runbook, String tenant) throws Exception {
    return runbook
        .command("quorate backup list")
        .lines()
        .filter(line -> line.startsWith(tenant + "-"))
        .findFirst()
        .orElseThrow()
        .replaceFirst(" .*", "");
  }
}
