package io.quorate.system.fault.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.KvApi;
import io.quorate.system.harness.OlderBuild;
import io.quorate.system.harness.http.Json;
import io.quorate.system.harness.http.Response;
import io.quorate.system.harness.net.FaultTools;
import io.quorate.system.harness.net.NetworkedCluster;
import io.quorate.system.workload.RegisterLoad.SignedInGateway;
import io.quorate.system.workload.transaction.Bank;
import io.quorate.system.workload.transaction.TransactionLoad;
import io.quorate.system.workload.transaction.TransferLoad;
import io.quorate.testreport.LongTest;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A rolling upgrade under load from a release without transactions over several shards, and without
 * authors. {@code -Dupgrade.from} names another commit, or a directory with its jars.
 */
@LongTest
final class TransactionUpgradeIT {
  private static final String RELEASE = System.getProperty("upgrade.from", "be095d76");
  private static final long SEED = Long.getLong("fault.seed", System.nanoTime());
  private static final String PROBES = "probe/";
  private static final int PROBE_KEYS = 32;

  @AutoClose private NetworkedCluster cluster;
  private List<SignedInGateway> endpoints;

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void transactionsOverSeveralShardsBeginWithTheLastNode() throws Exception {
    FaultTools.require();
    cluster =
        NetworkedCluster.start(
            "transaction-upgrade",
            NetworkedCluster.Options.DEFAULT
                .withFastStart()
                .withOlderBuild(OlderBuild.jars(RELEASE)));
    endpoints = TransactionCalls.endpoints(cluster);
    SignedInGateway upgraded = endpoints.get(0);
    SignedInGateway released = endpoints.get(1);

    try (KvApi kv = kv(released)) {
      kv.put("earlier", "before the upgrade");
    }
    TransactionLoad ofOneShard = new TransactionLoad(endpoints, TransactionCalls.keys("one"), SEED);
    try (ofOneShard) {
      for (String process : List.of("gw1", "n1", "n2")) {
        cluster.upgrade(process);
        assertRejected(upgraded);
        assertRejected(released);
      }
      cluster.upgrade("n3");
      assertRejected(released);
      Await.until(
          "the format level has risen",
          () -> probe(upgraded),
          response -> response.status() == 200);
      try (KvApi kv = kv(released)) {
        assertThat(kv.send("GET", "/v1/kv/" + PROBES + 0, new byte[0]).text()).isEqualTo("written");
        kv.put("unsigned", "through the released gateway");
      }
      try (KvApi kv = kv(upgraded)) {
        assertThat(author(kv, PROBES + 0)).hasValue("admin");
        assertThat(author(kv, "unsigned")).isEmpty();
        assertThat(author(kv, "earlier")).isEmpty();
      }
      cluster.upgrade("gw2");
    }
    ListJudge.judge(ofOneShard.recorder(), endpoints);

    TransactionCalls.transact(endpoints, Bank.opening());
    TransactionLoad ofAnyKeys =
        new TransactionLoad(
            endpoints, TransactionCalls.keys("any"), TransactionLoad.Reach.ANY_KEYS, SEED);
    try (ofAnyKeys;
        TransferLoad transfers = new TransferLoad(endpoints, SEED)) {
      transfers.awaitMore(50);
    }
    ListJudge.judge(ofAnyKeys.recorder(), endpoints);
    try (KvApi kv = kv(released)) {
      Bank.requireWhole("the upgraded cluster", kv.scan(Bank.PREFIX));
    }
    cluster.health().awaitAgreement();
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
