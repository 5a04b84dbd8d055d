package io.quorate.system.etcd;

import static io.quorate.system.etcd.EtcdClient.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.etcd.v3.DeleteRangeRequest;
import io.quorate.etcd.v3.DeleteRangeResponse;
import io.quorate.etcd.v3.LeaseGrantRequest;
import io.quorate.etcd.v3.LeaseResponse;
import io.quorate.etcd.v3.LeaseTimeToLiveRequest;
import io.quorate.etcd.v3.LeaseTimeToLiveResponse;
import io.quorate.etcd.v3.PutRequest;
import io.quorate.etcd.v3.RangeRequest;
import io.quorate.etcd.v3.RequestOp;
import io.quorate.etcd.v3.TxnCompare;
import io.quorate.etcd.v3.TxnRequest;
import io.quorate.etcd.v3.TxnResponse;
import io.quorate.etcd.v3.WatchCreateRequest;
import io.quorate.etcd.v3.WatchRequest;
import io.quorate.etcd.v3.WatchResponse;
import io.quorate.proto.op.Limits;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.ServerProcess;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Deletions through etcd's API that exceed the limits of one transaction. */
@SlowTest
@Tag(Suite.ETCD)
class LargeDeletionIT {
  private static final int MANY = Limits.MAX_TXN_RANGE_KEYS + 500;
  private static final int MIB = 1 << 20;
  private static final int LARGE_VALUES = Limits.MAX_TXN_LOADED_BYTES / MIB + 2;

  private static EtcdCluster etcd;

  @BeforeAll
  static void start() throws Exception {
    // With one event loop, all connections of a tenant share one buffer.
    Map<String, String> settings = Map.of("QUORATE_LIMITS_EVENT_LOOPS", "1");
    etcd =
        EtcdCluster.start(
            "large-deletion", new DevCluster.Options(3, 1, settings, false).forBusyMachine());
  }

  @AfterAll
  static void stop() {
    etcd.close();
  }

  private static EtcdClient tenant(String name) throws IOException {
    etcd.createTenant(name);
    return etcd.client().signIn(name + "/ann", EtcdCluster.PASSWORD);
  }

  private static String key(int number) {
    return String.format(Locale.ROOT, "p/%06d", number);
  }

  private static void fill(EtcdClient client, int keys, int valueBytes, long lease) {
    PutRequest.Builder put =
        PutRequest.newBuilder().setValue(bytes("x".repeat(valueBytes))).setLease(lease);
    int batch = Math.min(Limits.MAX_TXN_OPERATIONS, MIB / valueBytes);
    for (int first = 0; first < keys; first += batch) {
      TxnRequest.Builder txn = TxnRequest.newBuilder();
      for (int i = first; i < Math.min(keys, first + batch); i++) {
        txn.addSuccessBuilder().setRequestPut(put.setKey(bytes(key(i))).build());
      }
      txn(client, txn);
    }
  }

  private static TxnResponse txn(EtcdClient client, TxnRequest.Builder txn) {
    return client.call("etcdserverpb.KV/Txn", txn.build(), TxnResponse.getDefaultInstance());
  }

  private static DeleteRangeRequest.Builder plane() {
    return DeleteRangeRequest.newBuilder().setKey(bytes("p/")).setRangeEnd(bytes("p0"));
  }

  private static DeleteRangeResponse delete(EtcdClient client, DeleteRangeRequest.Builder range) {
    return client.call(
        "etcdserverpb.KV/DeleteRange", range.build(), DeleteRangeResponse.getDefaultInstance());
  }

  private static long count(EtcdClient client) {
    return client
        .range(
            RangeRequest.newBuilder()
                .setKey(bytes("p/"))
                .setRangeEnd(bytes("p0"))
                .setCountOnly(true))
        .getCount();
  }

  private static void watch(EtcdClient.Messages<WatchResponse> stream) {
    stream.send(
        WatchRequest.newBuilder()
            .setCreateRequest(
                WatchCreateRequest.newBuilder().setKey(bytes("p/")).setRangeEnd(bytes("p0"))));
    assertThat(stream.next().getCreated()).isTrue();
  }

  @Test
  void aFullTenantDeletesAPlaneWithItsEventsLeaseAndAuditLine() throws Exception {
    try (EtcdClient client = tenant("full");
        var stream = client.watches()) {
      LeaseGrantRequest grant = LeaseGrantRequest.newBuilder().setID(7).setTTL(3_600).build();
      client.call("etcdserverpb.Lease/LeaseGrant", grant, LeaseResponse.getDefaultInstance());
      fill(client, MANY, 10, 7);
      String longest = "p/" + "z".repeat(Limits.MAX_KEY_BYTES - 2);
      client.put(longest, "");
      client.put("p0", "another plane");
      etcd.staff("quota set full --max-keys 10").orFail();
      watch(stream);

      DeleteRangeResponse response = delete(client, plane());

      assertThat(response.getDeleted()).isEqualTo(MANY + 1);
      List<String> events = new ArrayList<>();
      long lastRevision = 0;
      while (events.size() <= MANY) {
        for (var event : stream.next().getEventsList()) {
          events.add(event.getKv().getKey().toStringUtf8());
          lastRevision = event.getKv().getModRevision();
        }
      }
      assertThat(events.subList(0, MANY))
          .isEqualTo(IntStream.range(0, MANY).mapToObj(LargeDeletionIT::key).toList());
      assertThat(response.getHeader().getRevision())
          .as("the end of the pause")
          .isEqualTo(lastRevision + 1);
      assertThat(count(client)).isZero();
      assertThat(client.range(RangeRequest.newBuilder().setKey(bytes("p0"))).getCount()).isOne();
      LeaseTimeToLiveResponse lease =
          client.call(
              "etcdserverpb.Lease/LeaseTimeToLive",
              LeaseTimeToLiveRequest.newBuilder().setID(7).setKeys(true).build(),
              LeaseTimeToLiveResponse.getDefaultInstance());
      assertThat(lease.getTTL()).isPositive();
      assertThat(lease.getKeysList()).isEmpty();
      var lines =
          Await.until(
              "the deletion is audited",
              () ->
                  etcd.cluster()
                      .admin()
                      .get("/admin/v1/audit?tenant=full&action=kv.delete_range")
                      .required("items"),
              items -> !items.isEmpty());
      assertThat(lines).hasSize(1);
      assertThat(lines.toString()).contains("prefix/p/", String.valueOf(MANY + 1));
    }
  }

  @Test
  void theRightToWriteTheWholeRangeSuffices() throws IOException {
    try (EtcdClient client = tenant("rights")) {
      fill(client, MANY, 10, 0);
      etcd.owner("rights", "role create cleaner --write p/").orFail();
      etcd.owner(
              "rights",
              "user create bob --role cleaner --password-file "
                  + etcd.cluster().data().resolve("ann.password"))
          .orFail();
      EtcdClient bob = client.another().signIn("rights/bob", EtcdCluster.PASSWORD);

      assertThatThrownBy(() -> delete(bob, plane().setRangeEnd(bytes("q"))))
          .hasMessageStartingWith("PERMISSION_DENIED");
      assertThatThrownBy(() -> delete(bob, plane().setPrevKv(true)))
          .hasMessageStartingWith("PERMISSION_DENIED");
      assertThat(delete(bob, plane()).getDeleted()).isEqualTo(MANY);
    }
  }

  @Test
  void aLargeDeletionMustBeAloneInItsTransaction() throws IOException {
    try (EtcdClient client = tenant("guarded")) {
      fill(client, MANY, 10, 0);
      client.put("owner", "me");
      RequestOp.Builder deletion =
          RequestOp.newBuilder().setRequestDeleteRange(plane().setPrevKv(true));
      RequestOp.Builder put =
          RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(bytes("done")));

      assertThatThrownBy(() -> txn(client, ifExists("owner").addSuccess(deletion).addSuccess(put)))
          .hasMessageContaining("nothing was changed");
      assertThatThrownBy(() -> txn(client, ifExists(key(3)).addSuccess(deletion)))
          .hasMessageContaining("nothing was changed");
      assertThat(txn(client, ifExists("absent").addSuccess(deletion)).getSucceeded()).isFalse();
      TxnResponse response = txn(client, TxnRequest.newBuilder().addSuccess(deletion));

      DeleteRangeResponse deleted = response.getResponses(0).getResponseDeleteRange();
      assertThat(deleted.getDeleted()).isEqualTo(MANY);
      assertThat(deleted.getPrevKvsList().stream().map(row -> row.getKey().toStringUtf8()).toList())
          .isEqualTo(IntStream.range(0, MANY).mapToObj(LargeDeletionIT::key).toList());
      assertThat(deleted.getPrevKvs(MANY - 1).getValue()).isEqualTo(bytes("x".repeat(10)));
      assertThat(client.range(RangeRequest.newBuilder().setKey(bytes("done"))).getCount()).isZero();
    }
  }

  private static TxnRequest.Builder ifExists(String key) {
    return TxnRequest.newBuilder()
        .addCompare(
            TxnCompare.newBuilder()
                .setKey(bytes(key))
                .setTarget(TxnCompare.Target.VERSION)
                .setResult(TxnCompare.Result.GREATER));
  }

  @Test
  void theDeathOfTheLeaderChangesNeitherTheResultNorTheCount() throws Exception {
    try (EtcdClient client = tenant("failover")) {
      fill(client, LARGE_VALUES, MIB, 0);
      assertThatThrownBy(() -> delete(client, plane().setPrevKv(true)))
          .hasMessageContaining("nothing was changed. Delete without prev_kv");
      ServerProcess leader = etcd.cluster().node(etcd.cluster().admin().group("g1").leader());

      var deletion = beginDeletion(client);
      leader.kill();
      try {
        assertThat(deletion.get().getDeleted()).isEqualTo(LARGE_VALUES);
        assertThat(count(client)).isZero();
      } finally {
        leader.restart();
        etcd.cluster().awaitServing();
      }
    }
  }

  @Test
  void aDeletionEndsAfterAnOutageOfAllNodes() throws Exception {
    try (EtcdClient client = tenant("outage")) {
      fill(client, LARGE_VALUES, MIB, 0);
      List<ServerProcess> nodes =
          etcd.cluster().nodeIds().stream().map(etcd.cluster()::node).toList();
      try {
        var _ = beginDeletion(client);
        nodes.forEach(ServerProcess::killAtOnce);
      } finally {
        for (ServerProcess node : nodes) {
          node.kill();
          node.restart();
        }
        etcd.cluster().awaitServing();
      }

      assertThat(Await.value("the pause ends", Await.PATIENCE, () -> count(client))).isZero();
    }
  }

  /** Returns once the deletion has paused its tenant. */
  private static CompletableFuture<DeleteRangeResponse> beginDeletion(EtcdClient client)
      throws Exception {
    long before = pauses();
    var deletion =
        CompletableFuture.supplyAsync(
            () -> delete(client, plane()), Thread.ofPlatform().daemon()::start);
    Await.until("the tenant is paused", LargeDeletionIT::pauses, now -> now > before);
    return deletion;
  }

  private static long pauses() throws IOException {
    long lines = 0;
    for (String id : etcd.cluster().nodeIds()) {
      lines +=
          Files.readAllLines(etcd.cluster().node(id).log()).stream()
              .filter(line -> line.contains("tenant paused"))
              .count();
    }
    return lines;
  }
}
