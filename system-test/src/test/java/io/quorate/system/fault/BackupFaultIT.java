package io.quorate.system.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import io.quorate.client.TokenStore;
import io.quorate.client.admin.BackupInfo;
import io.quorate.client.admin.BackupRequests.CreateBackup;
import io.quorate.client.admin.BackupRequests.ListBackups;
import io.quorate.client.admin.BackupRequests.RestoreBackup;
import io.quorate.client.admin.BackupRequests.VerifyBackup;
import io.quorate.client.admin.JobInfo;
import io.quorate.client.admin.MemberRequests.GetJob;
import io.quorate.client.admin.TenantInfo;
import io.quorate.client.admin.TenantRequests.ListTenants;
import io.quorate.client.admin.UserRequests.CreateUser;
import io.quorate.storage.background.backup.files.S3Server;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.ServerProcess;
import io.quorate.system.workload.TenantContents;
import io.quorate.testreport.LongTest;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Backups and restores while the node that runs the job, a group's leader, the gateway or the S3
 * server is killed: a job is continued or fails, nothing half-written is listed, and a restored
 * tenant has everything or does not exist. {@code -Dfault.seed=N} replays the choices.
 */
@LongTest
final class BackupFaultIT {
  private static final int KILLS = Integer.getInteger("backup.kills", 20);
  private static final long SEED = Long.getLong("fault.seed", System.nanoTime());
  private static final int KEYS = 40_000;

  private final Random random = new Random(SEED);
  private DevCluster cluster;
  private S3Server s3;
  private QuorateClient staff;

  @Test
  void whatIsBackedUpOrRestoredIsWhole(@TempDir Path home) throws Exception {
    try (S3Server server = new S3Server(home)) {
      s3 = server;
      Map<String, String> store = new HashMap<>(S3Server.environment());
      store.put("QUORATE_BACKUP_DIRECTORY", "");
      store.put("QUORATE_BACKUP_S3_BUCKET", server.bucket("").name());
      store.put("QUORATE_BACKUP_S3_ENDPOINT", server.endpoint().toString());
      try (DevCluster started =
          DevCluster.start("backup-faults", new DevCluster.Options(2, store).forBusyMachine())) {
        cluster = started;
        run();
      }
    }
  }

  private void run() throws Exception {
    QuorateClient owner = client("default", "admin", cluster.password());
    TenantContents.fill(owner, 0, KEYS, 256);
    String expected = TenantContents.of(owner);
    staff = client("system", "admin", cluster.password());
    JobInfo first = ended(staff.admin().call(new CreateBackup("default")));
    assertThat(first.state()).as(first.toString()).isEqualTo("ok");
    String backupId = first.target().substring("backup/".length());

    int interrupted = 0;
    for (int i = 0; i < KILLS; i++) {
      boolean isRestore = i / 4 % 2 == 1;
      String copy = "copy-" + i;
      JobInfo job =
          isRestore
              ? staff.admin().call(new RestoreBackup(backupId, copy, null))
              : staff.admin().call(new CreateBackup("default"));
      Thread.sleep(random.nextInt(isRestore ? 2_000 : 500));
      interrupted += job(job).hasEnded() ? 0 : 1;
      kill(i % 4);
      JobInfo ended = ended(job);
      System.out.printf(
          "%s: killed %s: %s %s%n", ended.target(), i % 4, ended.state(), ended.error());

      if (isRestore && ended.state().equals("ok")) {
        var _ =
            staff.admin().call(new CreateUser("ada", List.of("owner"), "pass-word-1", false, copy));
        assertThat(TenantContents.of(client(copy, "ada", "pass-word-1"))).isEqualTo(expected);
      } else if (isRestore) {
        assertThat(staff.admin().call(new ListTenants()))
            .filteredOn(tenant -> tenant.name().equals(copy))
            .extracting(TenantInfo::state)
            .isSubsetOf("deleted");
      }
    }
    assertThat(interrupted).as("jobs that ran when something was killed").isGreaterThan(KILLS / 2);
    List<BackupInfo> backups = staff.admin().call(new ListBackups());
    assertThat(backups).hasSizeGreaterThan(KILLS / 4);
    for (BackupInfo backup : backups) {
      assertThat(staff.admin().call(new VerifyBackup(backup.backupId())).keys()).isEqualTo(KEYS);
    }
  }

  /** Hashing a password or verifying a backup can exceed the default timeout beside a restart. */
  private QuorateClient client(String tenant, String user, String password) {
    QuorateClient client =
        QuorateClient.builder(cluster.url())
            .tokens(TokenStore.inMemory())
            .timeout(Await.PATIENCE)
            .build();
    var _ = client.auth().login(tenant, user, password);
    return client;
  }

  private void kill(int kind) throws Exception {
    switch (kind) {
      case 0 -> killAndRestart(cluster.node(cluster.admin().group("meta").leader()));
      case 1 -> killAndRestart(cluster.node(cluster.admin().group("g1").leader()));
      case 2 -> killAndRestart(cluster.gateway());
      default -> s3.killAndRestart();
    }
  }

  private void killAndRestart(ServerProcess process) throws Exception {
    process.kill();
    process.restart();
  }

  private JobInfo job(JobInfo job) {
    return staff.admin().call(new GetJob(job.jobId()));
  }

  /** Waits for the end, also while there is no gateway. */
  private JobInfo ended(JobInfo job) throws InterruptedException {
    return Await.value(
        "the end of job " + job.jobId(),
        Await.PATIENCE,
        () -> Optional.of(job(job)).filter(JobInfo::hasEnded).orElseThrow());
  }
}
