package io.quorate.system.acceptance.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.KeyValue;
import io.quorate.client.Kv;
import io.quorate.client.PutOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.ScanRequest;
import io.quorate.proto.op.Entry;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.http.Json;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A changed TTL outlasts restarts, moves and restores. Each test has a tenant of its own. */
@SlowTest
@Tag(Suite.BACKUP)
final class TtlDurabilityIT {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final byte[] VALUE = {'v'};

  @AutoClose private static DevCluster cluster;
  private static Cli staff;

  @BeforeAll
  static void start() throws Exception {
    var options = new DevCluster.Options(2, Map.of("QUORATE_BACKUP_ARCHIVE_INTERVAL_MS", "1000"));
    cluster = DevCluster.start("ttl-durability", options.forBusyMachine());
    staff = new Cli(cluster, cluster.signIn("system"));
  }

  private static String run(String command) throws IOException {
    return staff.runInProcess(command.split(" ", -1)).orFail().out();
  }

  private static String backUp(String tenant) throws IOException {
    return Json.parse(run("backup create --json --tenant " + tenant)).required("id").asText();
  }

  private static String passwordFile() {
    return cluster.data().resolve("admin.password").toString();
  }

  private static void addOwner(String tenant) throws IOException {
    staff
        .runInProcess(
            "user",
            "create",
            "admin",
            "--tenant",
            tenant,
            "--role",
            "owner",
            "--password-file",
            passwordFile())
        .orFail();
  }

  private static QuorateClient tenantWithKeys(String name) throws IOException {

    staff
        .runInProcess(
            "tenant",
            "create",
            name,
            "--shards",
            "2",
            "--owner",
            "admin",
            "--password-file",
            passwordFile())
        .orFail();
    QuorateClient client = cluster.client(name);
    PutOptions tenMinutes = PutOptions.DEFAULT.endsAfter(Duration.ofMinutes(10));
    client.kv().put("set", VALUE);
    client.kv().put("extended", VALUE, tenMinutes);
    client.kv().put("removed", VALUE, tenMinutes);
    return client;
  }

  private static void changeTtls(Kv kv) {
    kv.expire("set", HOUR);
    kv.expire("extended", HOUR);
    kv.persist("removed");
  }

  private static void changeTtlsAgain(Kv kv) {
    kv.persist("set");
    kv.expire("extended", Duration.ofDays(1));
    kv.expire("removed", HOUR);
  }

  private static void assertChanged(String tenant) {
    try (QuorateClient client = cluster.client(tenant)) {
      for (String key : List.of("set", "extended")) {
        KeyValue record = client.kv().get(key).orElseThrow();
        assertThat(record.value()).isEqualTo(VALUE);
        assertThat(record.end().expiresInMs()).as(key).isBetween(3_000_000L, 3_601_000L);
      }
      assertThat(client.kv().ttl("removed")).contains(Entry.End.NEVER);
    }
  }

  private static void awaitExpiry(Kv kv, String key) throws InterruptedException {
    Await.untilTrue(key + " has expired", () -> kv.ttl(key).isEmpty());
  }

  @Test
  void aKillOfAllServers() throws Exception {
    try (QuorateClient client = tenantWithKeys("killed")) {
      changeTtls(client.kv());
      client.kv().put("brief", VALUE);
      client.kv().expire("brief", Duration.ofSeconds(5));
    }
    cluster.killAll();
    cluster.startAgain();
    cluster.awaitServing();

    assertChanged("killed");
    try (QuorateClient client = cluster.client("killed")) {
      awaitExpiry(client.kv(), "brief");
    }
  }

  @Test
  void movesOfAllShards() throws Exception {
    try (QuorateClient client = tenantWithKeys("moved")) {
      run("tenant move moved --to g1 --yes");
      changeTtls(client.kv());
      client.kv().put("brief", VALUE);
      client.kv().expire("brief", Duration.ofSeconds(10));
      run("tenant move moved --to g2 --yes");

      assertChanged("moved");
      awaitExpiry(client.kv(), "brief");
    }
  }

  @Test
  void aRestoreIntoACopyAndInPlace() throws Exception {
    try (QuorateClient client = tenantWithKeys("saved")) {
      changeTtls(client.kv());
      String backup = backUp("saved");
      changeTtlsAgain(client.kv());

      run("restore start " + backup + " --into copy");
      addOwner("copy");
      assertChanged("copy");
      run("restore in-place " + backup + " saved --yes");
      assertChanged("saved");
    }
  }

  @Test
  void aRestoreToATime() throws Exception {
    try (QuorateClient client = tenantWithKeys("archived")) {
      String backup = backUp("archived");
      changeTtls(client.kv());
      // The restored state can be a second older than the requested time.
      Instant at = Instant.ofEpochMilli(System.currentTimeMillis() + 2_000);
      Await.untilTrue("the time has passed", () -> Instant.now().isAfter(at.plusSeconds(1)));
      changeTtlsAgain(client.kv());

      run("restore start " + backup + " --into earlier --at " + at);
      addOwner("earlier");
      assertChanged("earlier");
    }
  }

  @Test
  void aRevertUndoesAnExpiry() throws Exception {
    try (QuorateClient client = tenantWithKeys("reverted")) {
      String before = client.kv().scan(ScanRequest.prefix(new byte[0])).position();
      client.kv().expire("set", Duration.ofSeconds(1));
      awaitExpiry(client.kv(), "set");

      new Cli(cluster, cluster.signIn("reverted"))
          .runInProcess("kv", "revert", "--key", "set", "--before", before, "--yes")
          .orFail();
      assertThat(client.kv().ttl("set")).contains(Entry.End.NEVER);
    }
  }
}
