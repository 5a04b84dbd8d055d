package io.quorate.system.acceptance.operations;

import io.quorate.system.harness.Await;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.DevCluster;
import io.quorate.testreport.LongTest;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A tenant can be restored to a time before the cluster's schedule has run again. */
@LongTest
final class NewTenantBackupIT {
  @Test
  void aNewTenantHasABackupUntilTheSchedulesAreAllNewer() throws Exception {
    try (DevCluster cluster =
        DevCluster.start(
            "new-tenant",
            new DevCluster.Options(
                1, 1, Map.of("QUORATE_BACKUP_ARCHIVE_INTERVAL_MS", "1000"), false))) {
      Cli staff = new Cli(cluster, cluster.signIn("system"));
      staff.runInProcess("backup", "schedule", "--cluster", "--cron", "@yearly").orFail();
      staff.runInProcess("backup", "create", "--cluster").orFail();
      staff.runInProcess("tenant", "create", "shop").orFail();

      // The documented delay, during which polling would only load the machine.
      Thread.sleep(Duration.ofMinutes(5));
      var _ = Await.until("its backup", () -> backups(staff), listed -> listed.contains("shop-"));
      staff
          .runInProcess("restore", "start", "--source", "shop", "--into", "copy", "--at", "latest")
          .orFail();

      staff
          .runInProcess(
              "backup",
              "schedule",
              "--cluster",
              "--cron",
              "* * * * *",
              "--keep",
              "1",
              "--keep-days",
              "0")
          .orFail();
      var _ =
          Await.until("its deletion", () -> backups(staff), listed -> !listed.contains("shop-"));

      cluster.discard();
    }
  }

  private static String backups(Cli staff) throws IOException {
    return staff.runInProcess("backup", "list").orFail().out();
  }
}
