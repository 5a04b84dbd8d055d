package io.quorate.system.fault;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.system.fault.transaction.TransactionCalls;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.KvApi;
import io.quorate.system.harness.OlderBuild;
import io.quorate.system.harness.http.Json;
import io.quorate.system.harness.http.Response;
import io.quorate.system.harness.net.FaultTools;
import io.quorate.system.harness.net.NetworkedCluster;
import io.quorate.system.workload.LoadKeys;
import io.quorate.system.workload.RegisterLoad;
import io.quorate.system.workload.RegisterLoad.SignedInGateway;
import io.quorate.system.workload.transaction.Bank;
import io.quorate.testreport.LongTest;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Upgrades a cluster of the oldest release under load, one process after the other. Old and new
 * nodes lead in turn. Features that change the stored data must begin only with the last node.
 *
 * <p>{@code -Dupgrade.from} names another release without transactions over several shards, or a
 * directory with its jars. {@code -Dfault.seed=N} replays the clients' choices.
 */
@LongTest
final class OldestReleaseUpgradeIT {
  private static final String RELEASE =
      System.getProperty("upgrade.from", OlderBuild.OLDEST_RELEASE);
  private static final long SEED = Long.getLong("fault.seed", System.nanoTime());
  private static final String PROBES = "probe/";
  private static final int PROBE_KEYS = 32;

  @AutoClose private NetworkedCluster cluster;
  private List<SignedInGateway> endpoints;
  private SignedInGateway upgraded;
  private SignedInGateway released;

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void clientsKeepTheirGuaranteesAndNewFeaturesWaitForTheLastNode() throws Exception {
    FaultTools.require();
    System.out.println("seed " + SEED);
    cluster =
        NetworkedCluster.start(
            "oldest-upgrade",
            NetworkedCluster.Options.DEFAULT
                .withFastStart()
                .withOlderBuild(OlderBuild.jars(RELEASE)));
    endpoints = TransactionCalls.endpoints(cluster);
    upgraded = endpoints.get(0);
    released = endpoints.get(1);
    Map<String, String> tags;
    try (KvApi kv = kv(released)) {
      kv.put("earlier", "before the upgrade");
      tags = kv.tagsOfGroups(cluster.groups(), 4);
    }

    new UpgradeRound(cluster, endpoints, new LoadKeys("upgrade", tags), SEED)
        .runWithinShards(this::upgrade);

    TransactionCalls.transact(endpoints, Bank.opening());
    new UpgradeRound(cluster, endpoints, new LoadKeys("after", tags), SEED).run(load -> {});
    try (KvApi kv = kv(released)) {
      Bank.requireWhole("the upgraded cluster", kv.scan(Bank.PREFIX));
    }
    cluster.health().awaitAgreement();
  }

  private void upgrade(RegisterLoad load) throws Exception {
    for (String process : List.of("gw1", "n1", "n2")) {
      cluster.upgrade(process);
      for (String leader : List.of("n1", "n3")) {
        cluster.admin("gw1").makeLeaderOfAllGroups(leader);
        UpgradeRound.awaitProgress(load);
        assertRejected(upgraded);
        assertRejected(released);
      }
    }
    cluster.upgrade("n3");
    assertRejected(released);
    Await.until(
        "the format level has risen", () -> probe(upgraded), response -> response.status() == 200);
    UpgradeRound.awaitProgress(load);
    assertOnlyNewWritesHaveAuthors();
    cluster.upgrade("gw2");
    UpgradeRound.awaitProgress(load);
  }

  private void assertOnlyNewWritesHaveAuthors() throws IOException {
    try (KvApi kv = kv(released)) {
      assertThat(kv.send("GET", "/v1/kv/" + PROBES + 0, new byte[0]).text()).isEqualTo("written");
      kv.put("unsigned", "through the released gateway");
    }
    try (KvApi kv = kv(upgraded)) {
      assertThat(author(kv, PROBES + 0)).hasValue("admin");
      assertThat(author(kv, "unsigned")).isEmpty();
      assertThat(author(kv, "earlier")).isEmpty();
    }
  }

  private static Optional<String> author(KvApi kv, String key) throws IOException {
    return kv.send("GET", "/v1/kv/" + key, new byte[0]).expect(200).header("Quorate-Modified-By");
  }

  private static KvApi kv(SignedInGateway gateway) {
    return new KvApi(gateway.gateway(), gateway.session());
  }

  /** Writes keys of all groups in one transaction. */
  private static Response probe(SignedInGateway gateway) throws IOException {
    ObjectNode request = Json.object();
    ArrayNode puts = request.putArray("success");
    for (int i = 0; i < PROBE_KEYS; i++) {
      puts.addObject().putObject("put").put("key", PROBES + i).put("value", "written");
    }
    try (KvApi kv = kv(gateway)) {
      return kv.postJson("/v1/txn", request.toString());
    }
  }

  private static void assertRejected(SignedInGateway gateway) throws InterruptedException {
    Response response =
        Await.until("a definite response", () -> probe(gateway), any -> any.status() != 503);
    assertThat(response.expect(422).json().required("code").asText()).isEqualTo("cross_shard_txn");
    try (KvApi kv = kv(gateway)) {
      assertThat(Await.value("a scan", Await.PATIENCE, () -> kv.scan(PROBES))).isEmpty();
    }
  }
}
