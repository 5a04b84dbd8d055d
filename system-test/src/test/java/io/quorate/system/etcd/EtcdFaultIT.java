package io.quorate.system.etcd;

import static io.quorate.system.etcd.EtcdClient.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.etcd.v3.RangeRequest;
import io.quorate.etcd.v3.RangeResponse;
import io.quorate.system.checker.LinearizabilityChecker;
import io.quorate.system.checker.RevisionOrder;
import io.quorate.system.fault.inject.Fault;
import io.quorate.system.fault.inject.FaultContext;
import io.quorate.system.fault.inject.FaultKind;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.http.Response;
import io.quorate.system.harness.net.FaultTools;
import io.quorate.system.harness.net.NetworkedCluster;
import io.quorate.system.workload.ClientThreads;
import io.quorate.system.workload.history.Operation;
import io.quorate.system.workload.history.Recorder;
import io.quorate.system.workload.history.Result;
import io.quorate.testreport.LongTest;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Injects one fault after the other while clients of etcd's API read, write and watch through two
 * gateways. {@code -Dfault.seed=N} replays the choices.
 */
@LongTest
final class EtcdFaultIT {
  private static final long SEED = Long.getLong("fault.seed", System.nanoTime());
  private static final int PORT = 2379;
  private static final int CLIENTS = 8;
  private static final int TIMEOUT_MS = 20_000;
  private static final int OPERATIONS_BETWEEN_FAULTS = 1_000;

  private static final List<FaultKind> KINDS =
      List.of(
          FaultKind.KILL_LEADER,
          FaultKind.KILL_ALL,
          FaultKind.KILL_GATEWAY,
          FaultKind.PAUSE_LEADER,
          FaultKind.PAUSE_GATEWAY,
          FaultKind.ISOLATED_LEADER,
          FaultKind.ONE_WAY_PARTITION,
          FaultKind.GATEWAY_FROM_NODE,
          FaultKind.REORDERING,
          FaultKind.FULL_DISK,
          FaultKind.SYNC_ERROR,
          FaultKind.TRANSFER,
          FaultKind.CLOCK_FORWARD);

  private final Recorder recorder = new Recorder();

  @Test
  void historiesAreLinearizableAndWatchesAreComplete() throws Exception {
    FaultTools.require();
    System.out.println("seed " + SEED);
    String fastStart = "-XX:TieredStopAtLevel=1";
    NetworkedCluster.Options options =
        new NetworkedCluster.Options(
            3,
            2,
            1,
            Map.of("QUORATE_NODE_OPTS", fastStart, "QUORATE_RAFT_HISTORY_MS", "1d"),
            Map.of("QUORATE_GATEWAY_OPTS", fastStart, "QUORATE_ETCD_LISTEN", "0.0.0.0:" + PORT),
            "n3");
    try (NetworkedCluster cluster = NetworkedCluster.start("etcd-faults", options);
        EtcdClient first = client(cluster, "gw1");
        EtcdClient second = client(cluster, "gw2")) {
      Response created =
          cluster
              .admin("gw1")
              .send(
                  "POST",
                  "/admin/v1/tenants",
                  "{\"name\":\"load\",\"shards\":1,\"owner\":{\"username\":\"ann\",\"password\":\""
                      + EtcdCluster.PASSWORD
                      + "\"}}");
      assertThat(created.status()).isEqualTo(201);
      List<EtcdClient> gateways =
          Stream.of(first, second)
              .map(client -> client.signIn("load/ann", EtcdCluster.PASSWORD))
              .toList();
      List<CheckedWatch> watches =
          gateways.stream()
              .map(client -> new CheckedWatch(client, RecordedEtcdClient.PREFIX))
              .toList();

      try (ClientThreads threads = new ClientThreads("etcd")) {
        watches.forEach(
            watch -> threads.start(TIMEOUT_MS, () -> watch, CheckedWatch::next, ended -> {}));
        for (int id = 0; id < CLIENTS; id++) {
          RecordedEtcdClient client =
              new RecordedEtcdClient(id, gateways.get(id % gateways.size()), recorder, SEED);
          threads.start(TIMEOUT_MS, () -> client, RecordedEtcdClient::next, ended -> {});
        }
        injectAll(cluster);
      }

      check(
          first.range(RangeRequest.newBuilder().setKey(bytes("r/")).setRangeEnd(bytes("r0"))),
          watches);
    }
  }

  private static EtcdClient client(NetworkedCluster cluster, String gateway) {
    return new EtcdClient(URI.create("http://" + cluster.network().address(gateway) + ":" + PORT));
  }

  private void injectAll(NetworkedCluster cluster) throws Exception {
    Random random = new Random(SEED);
    FaultContext context = new FaultContext(cluster, random);
    awaitLoad();
    for (FaultKind kind : KINDS) {
      Fault fault = kind.in(context);
      System.out.println(kind.label() + ": " + fault.inject());
      // This is the fault's duration; the waits for recovery follow.
      Thread.sleep(kind.duration(random).toMillis());
      System.out.println("healed " + fault.heal());
      cluster.health().awaitServing();
      awaitLoad();
    }
  }

  private void awaitLoad() throws InterruptedException {
    long wanted = recorder.known() + OPERATIONS_BETWEEN_FAULTS;
    var _ = Await.until("operations succeed", recorder::known, known -> known >= wanted);
  }

  private void check(RangeResponse stored, List<CheckedWatch> watches) throws InterruptedException {
    List<Operation> history = recorder.all();
    assertThat(new LinearizabilityChecker().failures(history)).as("seed " + SEED).isEmpty();
    assertThat(RevisionOrder.contradictions(history, List.of(), key -> "g1")).isEmpty();
    Set<Long> acknowledged =
        history.stream()
            .map(Operation::result)
            .filter(Result.Written.class::isInstance)
            .map(result -> ((Result.Written) result).revision())
            .collect(Collectors.toSet());
    for (CheckedWatch watch : watches) {
      Await.untilTrue(
          "the watch has caught up",
          () -> watch.next() && watch.position() >= stored.getHeader().getRevision());
      assertThat(watch.state()).isEqualTo(stored.getKvsList());
      assertThat(acknowledged).allMatch(watch.revisions()::contains);
    }
    System.out.printf(
        "%d operations, %d with a known result; %d events%n",
        history.size(), recorder.known(), watches.get(0).revisions().size());
  }
}
