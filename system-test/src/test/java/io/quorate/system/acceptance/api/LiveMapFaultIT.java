package io.quorate.system.acceptance.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.KeyValue;
import io.quorate.client.LiveMap;
import io.quorate.client.QuorateClient;
import io.quorate.client.ScanRequest;
import io.quorate.client.Watch;
import io.quorate.client.WatchRequest;
import io.quorate.client.admin.ApiKeyInfo;
import io.quorate.client.admin.BackupRequests.CreateBackup;
import io.quorate.client.admin.BackupRequests.RestoreInPlace;
import io.quorate.client.admin.JobInfo;
import io.quorate.proto.error.ErrorCode;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.ServerProcess;
import io.quorate.system.move.Moves;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A live map shows only right totals while the cluster changes, and then catches up. */
@SlowTest
@Tag(Suite.CLIENTS)
final class LiveMapFaultIT {
  private static final String TENANT = "default";

  @AutoClose private static DevCluster cluster;
  @AutoClose private static Moves moves;
  @AutoClose private static QuorateClient owner;
  @AutoClose private final LiveBalances balances = new LiveBalances(owner.kv(), owner.kv());

  @BeforeAll
  static void start() throws Exception {
    cluster =
        DevCluster.start(
            "live-map", new DevCluster.Options(1, 3, Map.of(), false).forBusyMachine());
    cluster.admin().disableAutopilot();
    moves = new Moves(cluster.client("system"));
    owner = cluster.client(TENANT);
  }

  private WatchRequest atomic() {
    return WatchRequest.prefix(balances.prefix.getBytes(UTF_8)).withAtomic();
  }

  private static void assertTransfers(Watch watch, int count) {
    for (int i = 0; i < count; i++) {
      assertThat(watch.next(Duration.ofMinutes(1)).orElseThrow().changes()).hasSize(2);
    }
  }

  @Test
  void shardsMove() throws Exception {
    String start = owner.kv().scan(ScanRequest.all()).position();
    int transfers = 0;
    try (Watch live = owner.kv().watch(atomic())) {
      for (String group : List.of("g2", "g1")) {
        FutureTask<JobInfo> move = new FutureTask<>(() -> moves.move(TENANT, group, "0-7"));
        new Thread(move).start();
        for (boolean isDone = false; !isDone; transfers += 10) {
          isDone = move.isDone();
          balances.transfer(10);
        }
        assertThat(move.get()).isNotNull();
      }
      assertTransfers(live, transfers);
    }
    balances.assertCaughtUp();
    try (Watch resumed = owner.kv().watch(atomic().after(start))) {
      assertTransfers(resumed, transfers);
    }
  }

  @Test
  void theHistoryIsCompacted() throws Exception {
    try (Watch idle = owner.kv().watch(atomic())) {
      balances.transfer(5);
      assertTransfers(idle, 5);
      for (int i = 0; i < 30; i++) {
        owner.kv().put("other/" + i, new byte[1]);
      }
      owner.kv().compact(0);
      balances.transfer(5);
      assertTransfers(idle, 5);
    }
    balances.assertCaughtUp();
  }

  @Test
  void aRestoreInPlaceIsOneUpdate() throws Exception {
    balances.transfer(20);
    JobInfo backup = moves.awaitOk(moves.staff().admin().call(new CreateBackup(TENANT)));
    balances.transfer(40);
    balances.assertCaughtUp();
    moves.awaitOk(
        owner
            .admin()
            .call(
                new RestoreInPlace(
                    backup.target().substring("backup/".length()), TENANT, null, balances.prefix)));
    balances.assertCaughtUp();
  }

  @Test
  void theGatewayAndThenTheNodeAreKilled() throws Exception {
    balances.transfer(10);
    balances.assertCaughtUp();
    for (ServerProcess process : List.of(cluster.gateway(), cluster.node("n1"))) {
      Map<String, KeyValue> before = balances.map.snapshot();
      process.kill();
      Await.untilTrue("the outage is reported", () -> balances.map.failure().isPresent());
      assertThat(balances.map.snapshot()).isEqualTo(before);
      process.restart();
      cluster.awaitServing();
      balances.transfer(10);
      owner.kv().compact(0);
      balances.assertCaughtUp();
    }
  }

  @Test
  void aRevokedKeyIsReported() throws Exception {
    ApiKeyInfo key = owner.identities().createApiKey("live", "admin", List.of(), null);
    balances.transfer(1);
    try (QuorateClient service = QuorateClient.builder(cluster.url()).build()) {
      service.auth().loginWithApiKey(Objects.requireNonNull(key.apiKey()));
      try (LiveMap map = service.kv().liveMap(balances.prefix)) {
        owner.identities().deleteApiKey(key.id());
        Await.until(
            "the map fails",
            Duration.ofMinutes(1),
            () -> map.failure().orElseThrow().code(),
            ErrorCode.UNAUTHENTICATED::equals);
        assertThat(map.snapshot()).hasSize(2);
      }
    }
  }
}
