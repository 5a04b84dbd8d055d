package io.quorate.system.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import io.quorate.client.Scan;
import io.quorate.client.ScanRequest;
import io.quorate.client.TokenStore;
import io.quorate.client.admin.AdminRequest;
import io.quorate.client.admin.AuditRequests.GetAuditHead;
import io.quorate.client.admin.BackupInfo;
import io.quorate.client.admin.BackupRequests.CreateBackup;
import io.quorate.client.admin.BackupRequests.ListBackups;
import io.quorate.client.admin.BackupRequests.RestoreBackup;
import io.quorate.client.admin.BackupRequests.ScheduleBackups;
import io.quorate.client.admin.Finding;
import io.quorate.client.admin.JobInfo;
import io.quorate.client.admin.MemberRequests.GetJob;
import io.quorate.client.admin.SigningKeyRequests.ListSigningKeys;
import io.quorate.client.admin.TenantRequests.CreateTenant;
import io.quorate.client.admin.TenantRequests.DeleteTenant;
import io.quorate.client.admin.TenantRequests.ListTenants;
import io.quorate.client.admin.TenantRequests.UndeleteTenant;
import io.quorate.client.admin.UserRequests.CreateUser;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.net.FaultTools;
import io.quorate.system.harness.net.NetworkedCluster;
import io.quorate.system.workload.TenantContents;
import io.quorate.testreport.LongTest;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Steps the clock of each node while it leads all groups, and then all clocks together. A year
 * ahead, every periodic task is due: purges, pruning, backups with their retention, compaction and
 * the rotation of signing keys.
 */
@LongTest
final class ClockFaultIT {
  private static final Duration YEAR = Duration.ofDays(400);
  private static final List<Duration> STEPS =
      List.of(Duration.ofHours(3), YEAR, Duration.ofHours(-3), YEAR.negated());

  private final List<String> inGrace = new ArrayList<>();
  private NetworkedCluster cluster;
  private QuorateClient staff;
  private QuorateClient owner;

  @Test
  void nothingIsDeletedEarlyAndAllTasksContinue() throws Exception {
    FaultTools.require();
    String jvm = "-XX:TieredStopAtLevel=1";
    var options =
        new NetworkedCluster.Options(
            3,
            1,
            1,
            Map.of("QUORATE_NODE_OPTS", jvm, "QUORATE_BACKUP_ARCHIVE_INTERVAL_MS", "1s"),
            Map.of("QUORATE_GATEWAY_OPTS", jvm),
            "");
    try (NetworkedCluster started = NetworkedCluster.start("clock-faults", options)) {
      cluster = started;
      String password = Files.readString(cluster.passwordFile()).strip();
      staff = client("system", "admin", password);
      owner = client("default", "admin", password);
      run();
    }
  }

  private void run() throws Exception {
    succeed(call(new CreateBackup("default")));
    call(new ScheduleBackups("default", "* * * * *", null, 1, null, null, null, false, "1h"));
    var keys = call(new ListSigningKeys());
    readByTimeWithWrongClocks();
    stepEachClock();
    assertThat(backups()).noneMatch(ClockFaultIT::isFuture);

    List<BackupInfo> made = backups();
    setAll(YEAR);
    Await.untilTrue(
        "a backup by the wrong time", () -> backups().stream().anyMatch(ClockFaultIT::isFuture));
    setAll(Duration.ZERO);
    Instant corrected = Instant.now();
    Await.until(
        "the next scheduled backup",
        Duration.ofSeconds(100),
        this::backups,
        all ->
            all.stream()
                .anyMatch(
                    one -> !isFuture(one) && Instant.parse(one.createdAt()).isAfter(corrected)));
    work();

    assertThat(backups()).containsAll(made);
    assertThat(call(new ListSigningKeys())).isEqualTo(keys);
    assertThat(call(new GetAuditHead(null)).pruned().sequence()).isZero();
    inGrace.forEach(name -> call(new UndeleteTenant(name)));
    assertLatest(null, "of-newest");
    assertLatest(
        backups().stream().filter(ClockFaultIT::isFuture).findFirst().orElseThrow().backupId(),
        "of-misdated");
  }

  /** The gateway's error stays within what tokens allow. */
  private void readByTimeWithWrongClocks() throws Exception {
    cluster.admin("gw1").makeLeaderOfAllGroups("n1");
    cluster.clock("n1").set(Duration.ofSeconds(2));
    cluster.clock("gw1").set(Duration.ofSeconds(-40));
    Await.until(
        "health names both clocks",
        () ->
            staff.admin().health().findings().stream()
                .filter(found -> found.code().equals("clock_skew"))
                .map(Finding::subject)
                .toList(),
        subjects -> subjects.containsAll(List.of("n1", "gateway")));

    Instant began = Instant.now();
    Scan scan = owner.kv().scan(ScanRequest.prefix(new byte[0]).withBefore(Duration.ofSeconds(1)));
    assertThat(scan.stream()).isEmpty();
    assertThat(scan.asOf().orElseThrow()).isBetween(began.minusSeconds(3), Instant.now());

    cluster.clock("n1").set(Duration.ZERO);
    cluster.clock("gw1").set(Duration.ZERO);
  }

  private void stepEachClock() throws Exception {
    for (String node : cluster.nodeIds()) {
      cluster.admin("gw1").makeLeaderOfAllGroups(node);
      for (Duration step : STEPS) {
        cluster.clock(node).set(step);
        work();
      }
      cluster.clock(node).set(Duration.ZERO);
    }
  }

  /** Writes a key, begins a long grace period, and sees a short one end on time. */
  private void work() throws Exception {
    Instant began = Instant.now();
    TenantContents.fill(owner, inGrace.size(), 1, 16);
    String kept = "kept-" + inGrace.size();
    String brief = "brief-" + inGrace.size();
    inGrace.add(kept);
    createAndDelete(kept, "1h");
    createAndDelete(brief, "2s");
    Await.until(
        "the purge of " + brief,
        Duration.ofSeconds(30),
        () -> call(new ListTenants()),
        all -> all.stream().noneMatch(tenant -> tenant.name().equals(brief)));
    String audited =
        cluster.admin("gw1").get("/admin/v1/audit?limit=1").at("/items/0/time").asText();
    assertThat(Instant.parse(audited)).isBetween(began, Instant.now().plusSeconds(2));
  }

  private void createAndDelete(String name, String grace) {
    call(new CreateTenant(name, 1, List.of(), null, null, null, null));
    call(new DeleteTenant(name, name, grace));
  }

  private void assertLatest(String backupId, String copy) throws Exception {
    succeed(call(new RestoreBackup(backupId, copy, null, "default", "latest", null)));
    call(new CreateUser("ada", List.of("owner"), "pass-word-1", false, copy));
    assertThat(TenantContents.of(client(copy, "ada", "pass-word-1")))
        .isEqualTo(TenantContents.of(owner));
  }

  private void setAll(Duration step) throws IOException {
    for (String node : cluster.nodeIds()) {
      cluster.clock(node).set(step);
    }
  }

  private static boolean isFuture(BackupInfo backup) {
    return Instant.parse(backup.createdAt()).isAfter(Instant.now().plusSeconds(60));
  }

  private List<BackupInfo> backups() {
    return call(new ListBackups());
  }

  private void succeed(JobInfo job) throws Exception {
    JobInfo ended =
        Await.until("the end of " + job, () -> call(new GetJob(job.jobId())), JobInfo::hasEnded);
    assertThat(ended.state()).as(ended.toString()).isEqualTo("ok");
  }

  private <T> T call(AdminRequest<T> request) {
    return staff.admin().call(request);
  }

  private QuorateClient client(String tenant, String user, String password) {
    QuorateClient client =
        QuorateClient.builder(cluster.url("gw1")).tokens(TokenStore.inMemory()).build();
    var _ = client.auth().login(tenant, user, password);
    return client;
  }
}
