package io.quorate.system.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.etcd.v3.RangeRequest;
import io.quorate.etcd.v3.RangeResponse;
import io.quorate.etcd.v3.TxnResponse;
import io.quorate.etcd.v3.WatchCreateRequest;
import io.quorate.etcd.v3.WatchRequest;
import io.quorate.etcd.v3.WatchResponse;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.move.Moves;
import io.quorate.system.workload.ClientThreads;
import io.quorate.testreport.LongTest;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Clients of etcd's API don't notice that their tenant moves. */
@LongTest
final class EtcdMoveIT {
  @Test
  void revisionsComparisonsAndWatchesContinue() throws Exception {
    try (EtcdCluster etcd =
            EtcdCluster.start("etcd-moves", new DevCluster.Options(3, Map.of()).forBusyMachine());
        Moves moves = new Moves(etcd.cluster().client("system"));
        EtcdClient client = etcd.client()) {
      etcd.createTenant("moving");
      client.signIn("moving/ann", EtcdCluster.PASSWORD);
      long first = client.put("k/still", "first");
      long second = client.put("k/still", "second");
      AtomicLong last = new AtomicLong(client.put("k/busy", "0"));
      CheckedWatch live = new CheckedWatch(client, "k/");
      try (ClientThreads threads = new ClientThreads("etcd")) {
        threads.start(
            30_000,
            () -> live,
            watch -> {
              assertThat(watch.next()).as("the stream stays open").isTrue();
              return true;
            },
            ended -> {});
        threads.start(
            30_000,
            () -> client,
            same -> {
              TxnResponse response = client.putIf("k/busy", last.get(), last.toString());
              assertThat(response.getSucceeded()).isTrue();
              last.set(response.getHeader().getRevision());
              return true;
            },
            ended -> {});
        for (int i = 0; i < 9; i++) {
          moves.move("moving", "g" + (1 + i % 3));
        }
      }
      moves.move("moving", "g1");

      RangeRequest.Builder still = RangeRequest.newBuilder().setKey(EtcdClient.bytes("k/still"));
      assertThat(client.range(still).getKvs(0).getModRevision()).isEqualTo(second);
      RangeResponse past =
          client.range(still.clone().setRangeEnd(EtcdClient.bytes("l")).setRevision(first));
      assertThat(past.getKvs(0).getValue().toStringUtf8()).isEqualTo("first");
      assertThat(past.getHeader().getRevision()).isEqualTo(last.get());
      CheckedWatch late = new CheckedWatch(client, "k/");
      Await.untilTrue(
          "both watches have everything",
          () ->
              live.next()
                  && late.next()
                  && Math.min(live.position(), late.position()) == last.get());
      assertThat(late.revisions()).isEqualTo(live.revisions()).contains(first, last.get());

      // A tenant that was idle since its move needs nothing of its former groups.
      etcd.cluster().admin().compact("g3", etcd.cluster().admin().group("g3").revision());
      assertThat(client.range(still.setRevision(last.get())).getKvs(0).getModRevision())
          .isEqualTo(second);
      EtcdClient.Messages<WatchResponse> stream = client.watches();
      stream.send(
          WatchRequest.newBuilder()
              .setCreateRequest(
                  WatchCreateRequest.newBuilder()
                      .setKey(still.getKey())
                      .setStartRevision(last.get() + 1)));
      assertThat(stream.poll(Await.PATIENCE).orElseThrow().getCreated()).isTrue();
      assertThat(client.putIf("k/still", second, "third").getSucceeded()).isTrue();
      assertThat(stream.poll(Await.PATIENCE).orElseThrow().getEventsList()).hasSize(1);
    }
  }
}
