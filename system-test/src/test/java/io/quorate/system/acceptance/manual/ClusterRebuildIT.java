package io.quorate.system.acceptance.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.QuorateClient;
import io.quorate.client.TokenStore;
import io.quorate.client.admin.BackupRequests;
import io.quorate.client.admin.BackupScheduleInfo;
import io.quorate.client.admin.TenantRequests;
import io.quorate.model.secret.MasterKeys;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.background.backup.files.S3Server;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.http.HttpConnection;
import io.quorate.testreport.LongTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The section "Restore the cluster" of docs/operating/REBUILD.md, with S3 and an archive. */
@LongTest
final class ClusterRebuildIT {
  private static final String PAGE = "docs/operating/REBUILD.md";

  /** The only copy is in a bucket; the next cluster has other nodes and groups. */
  @Test
  void aClusterIsRebuiltFromItsBucket(@TempDir Path home) throws Exception {
    Path key = Files.writeString(home.resolve("backup.key"), MasterKeys.newKey());
    String password;
    String oldSession;
    try (S3Server s3 = new S3Server(home.resolve("s3"))) {
      Map<String, String> store = new HashMap<>(S3Server.environment());
      store.put("QUORATE_BACKUP_DIRECTORY", "");
      store.put("QUORATE_BACKUP_S3_BUCKET", s3.bucket("").name());
      store.put("QUORATE_BACKUP_S3_ENDPOINT", s3.endpoint().toString());
      store.put("QUORATE_BACKUP_KEY_FILE", key.toString());
      store.put("QUORATE_BACKUP_ARCHIVE_INTERVAL_MS", "500");
      try (DevCluster lost =
              DevCluster.start(
                  "lost", new DevCluster.Options(3, 2, store, false).forBusyMachine());
          Runbook runbook = new Runbook(lost, PAGE)) {
        password = lost.password();
        oldSession = lost.signIn("system").authorization();
        runbook.command(
            "quorate tenant create acme --max-keys 1000 --owner ada --password-file data/admin.password");
        runbook.command("quorate backup schedule acme --cron '0 3 * * *'");
        runbook.command("quorate backup create --cluster");
        QuorateClient client = client(lost, "acme", "ada", password);
        for (int i = 0; i < 100; i++) {
          var _ = client.kv().put("after the backup/" + i, new byte[] {1});
        }
        // Idle data groups write no files, but by this time they have had several intervals.
        long wantedMs = System.currentTimeMillis() + 3_000;
        Await.until(
            "the last changes are archived",
            Await.PATIENCE,
            () ->
                archivedMs(s3) > wantedMs
                    ? Optional.empty()
                    : Optional.of("up to " + archivedMs(s3)));
        lost.killAll();
      }

      try (DevCluster next =
              DevCluster.start(
                  "next", new DevCluster.Options(1, 1, store, false).forBusyMachine());
          Runbook runbook = new Runbook(next, PAGE)) {
        runbook.replace("CLUSTER_BACKUP", () -> BackupGuideIT.newestBackup(runbook, "system"));
        runbook.run("Restore the cluster");
        QuorateClient owner = client(next, "acme", "ada", password);
        assertThat(owner.kv().get("after the backup/99")).isPresent();
        assertThat(owner.kv().get("after the backup/0")).isPresent();
        QuorateClient staff = client(next, "system", "admin", password);
        assertThat(staff.admin().call(new BackupRequests.ListBackupSchedules()))
            .extracting(BackupScheduleInfo::tenant)
            .containsExactly("acme");
        assertThat(staff.admin().call(new TenantRequests.GetTenant("acme")).toString())
            .contains("1000");
        try (HttpConnection connection = new HttpConnection(next.url(), 60_000)) {
          assertThat(
                  connection
                      .send("GET", "/admin/v1/tenants", new byte[0], "Authorization", oldSession)
                      .status())
              .isEqualTo(401);
        }
        assertThatThrownBy(() -> client(next, "system", "admin", next.password()))
            .as("the new cluster's own password")
            .isInstanceOf(QuorateException.class);
      }
    }
  }

  private static QuorateClient client(
      DevCluster cluster, String tenant, String user, String password) {
    QuorateClient client =
        QuorateClient.builder(cluster.url()).tokens(TokenStore.inMemory()).build();
    var _ = client.auth().login(tenant, user, password);
    return client;
  }

  /** The time up to which cuts are archived, by the names of their files. */
  private static long archivedMs(S3Server s3) throws IOException {
    try (Stream<Path> files = Files.walk(s3.objects())) {
      return files
          // The server gives a file another name until it is whole.
          .filter(file -> file.toString().matches(".*/archive\\..*\\.meta/[^/]*\\.qseg"))
          .mapToLong(file -> Long.parseLong(file.getFileName().toString().split("\\.", -1)[0]))
          .max()
          .orElse(0);
    }
  }
}
