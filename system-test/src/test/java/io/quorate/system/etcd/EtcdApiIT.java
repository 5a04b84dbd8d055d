package io.quorate.system.etcd;

import static io.quorate.system.etcd.EtcdClient.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.QuorateClient;
import io.quorate.etcd.v3.CampaignRequest;
import io.quorate.etcd.v3.CampaignResponse;
import io.quorate.etcd.v3.CompactionRequest;
import io.quorate.etcd.v3.DeleteRangeRequest;
import io.quorate.etcd.v3.DeleteRangeResponse;
import io.quorate.etcd.v3.EmptyRequest;
import io.quorate.etcd.v3.HeaderResponse;
import io.quorate.etcd.v3.LeaderKey;
import io.quorate.etcd.v3.LeaderRequest;
import io.quorate.etcd.v3.LeaderResponse;
import io.quorate.etcd.v3.LeaseGrantRequest;
import io.quorate.etcd.v3.LeaseRequest;
import io.quorate.etcd.v3.LeaseResponse;
import io.quorate.etcd.v3.LockRequest;
import io.quorate.etcd.v3.LockResponse;
import io.quorate.etcd.v3.ProclaimRequest;
import io.quorate.etcd.v3.RangeRequest;
import io.quorate.etcd.v3.RangeResponse;
import io.quorate.etcd.v3.RangeStreamResponse;
import io.quorate.etcd.v3.TxnRequest;
import io.quorate.etcd.v3.TxnResponse;
import io.quorate.etcd.v3.WatchCancelRequest;
import io.quorate.etcd.v3.WatchCreateRequest;
import io.quorate.etcd.v3.WatchRequest;
import io.quorate.etcd.v3.WatchResponse;
import io.quorate.proto.op.RevisionLimits;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.Programs;
import io.quorate.system.harness.http.Json;
import io.quorate.system.harness.http.Response;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * What a tenant's neighbours, limits and backups mean for etcd's clients. {@link DifferentialIT}
 * has the rest of the API.
 */
@SlowTest
@Tag(Suite.ETCD)
class EtcdApiIT {

  private static EtcdCluster etcd;

  @BeforeAll
  static void start() throws Exception {
    etcd = EtcdCluster.start("etcd-api", 1, false);
  }

  @AfterAll
  static void stop() {
    etcd.close();
  }

  private static EtcdClient tenant(String name) throws IOException {
    etcd.createTenant(name);
    return etcd.client().signIn(name + "/ann", EtcdCluster.PASSWORD);
  }

  private static RangeRequest.Builder prefix(String prefix) {
    return RangeRequest.newBuilder().setKey(bytes(prefix + "/")).setRangeEnd(bytes(prefix + "0"));
  }

  private static WatchRequest.Builder create(
      String prefix, UnaryOperator<WatchCreateRequest.Builder> options) {
    return WatchRequest.newBuilder()
        .setCreateRequest(
            options.apply(
                WatchCreateRequest.newBuilder()
                    .setKey(bytes(prefix + "/"))
                    .setRangeEnd(bytes(prefix + "0"))));
  }

  @Test
  void aNeighboursWritesShowNeitherInHeadersNorInProgress() throws IOException {
    try (EtcdClient client = tenant("quiet");
        EtcdClient neighbour = etcd.client();
        var stream = client.watches()) {
      stream.send(create("a", watch -> watch));
      stream.send(create("b", watch -> watch));
      assertThat(List.of(stream.next(), stream.next()))
          .extracting(WatchResponse::getWatchId)
          .containsExactly(0L, 1L);
      long written = client.put("elsewhere", "x");
      assertThat(neighbour.put("a/1", "not yours")).isGreaterThan(written);

      assertThat(client.range(prefix("a")).getHeader().getRevision()).isEqualTo(written);
      stream.send(WatchRequest.newBuilder().setProgressRequest(EmptyRequest.getDefaultInstance()));
      WatchResponse progress = stream.next();
      assertThat(List.of(progress.getWatchId(), progress.getHeader().getRevision()))
          .containsExactly(-1L, written);

      stream.send(create("c", watch -> watch.setProgressNotify(true)));
      assertThat(stream.next().getCreated()).isTrue();
      assertThat(stream.next().getHeader().getRevision()).isEqualTo(written);
    }
  }

  @Test
  void anIdleTenantIsReadAndWatchedAtItsRevisionAfterItsGroupIsCompacted() throws Exception {
    try (EtcdClient client = tenant("idle");
        EtcdClient neighbour = etcd.client();
        var stream = client.watches()) {
      long first = client.put("a/1", "old");
      long last = client.put("a/1", "new");
      neighbour.put("k", "v");
      etcd.staff("compact g1 --yes").orFail();

      assertThat(client.range(prefix("a").setRevision(last)).getKvs(0).getValue())
          .isEqualTo(bytes("new"));
      stream.send(create("a", watch -> watch.setStartRevision(last)));
      assertThat(stream.next().getCreated()).isTrue();
      assertThat(stream.next().getEvents(0).getKv().getModRevision()).isEqualTo(last);
      stream.send(create("a", watch -> watch.setStartRevision(first)));
      assertThat(stream.next().getCreated()).isTrue();
      assertThat(stream.next().getCompactRevision()).isEqualTo(last);
    }
  }

  @Test
  void responsesAndRevisionsLargerThanAnyBufferArriveWhole() throws IOException {
    try (EtcdClient client = tenant("large");
        var stream = client.watches()) {
      String value = "v".repeat(1_500_000);
      IntStream.range(0, 24).forEach(i -> client.put("a/" + i, value));

      RangeResponse all = client.range(prefix("a").setLimit(23));
      assertThat(all.getKvsList())
          .hasSize(23)
          .allMatch(row -> row.getValue().size() == value.length());
      assertThat(List.of(all.getCount(), all.getMore())).containsExactly(24L, true);

      stream.send(create("a", watch -> watch.setPrevKv(true).setFragment(true)));
      assertThat(stream.next().getCreated()).isTrue();
      DeleteRangeRequest twelve =
          DeleteRangeRequest.newBuilder().setKey(bytes("a/0")).setRangeEnd(bytes("a/2")).build();
      client.call("etcdserverpb.KV/DeleteRange", twelve, DeleteRangeResponse.getDefaultInstance());
      for (int i = 0; i < 12; i++) {
        WatchResponse fragment = stream.next();
        assertThat(fragment.getFragment()).isEqualTo(i < 11);
        assertThat(fragment.getEvents(0).getPrevKv().getValue().size()).isEqualTo(value.length());
      }
    }
  }

  @Test
  void aRateLimitDelaysRequestsAndRejectsNone() throws Exception {
    try (EtcdClient client = tenant("limited")) {
      Response limited =
          etcd.cluster()
              .admin()
              .send(
                  "PATCH", "/admin/v1/tenants/limited", "{\"rates\":{\"requests_per_second\":10}}");
      assertThat(limited.status()).isEqualTo(200);

      // Ten requests a second and the burst of one second allow no thirty in less than two seconds.
      var _ =
          Await.until(
              "the limit applies",
              () -> {
                long begun = System.nanoTime();
                IntStream.range(0, 30).forEach(i -> client.put("k", "v"));
                return System.nanoTime() - begun;
              },
              nanos -> nanos > TimeUnit.MILLISECONDS.toNanos(1_900));
    }
  }

  @Test
  void aLockPassesOnWhenItsLeaseIsRevoked() throws IOException {
    try (EtcdClient client = tenant("locks");
        var waiter = client.open("v3lockpb.Lock/Lock", LockResponse.getDefaultInstance())) {
      for (long id = 10; id <= 11; id++) {
        client.call(
            "etcdserverpb.Lease/LeaseGrant",
            LeaseGrantRequest.newBuilder().setID(id).setTTL(600).build(),
            LeaseResponse.getDefaultInstance());
      }
      LockRequest lock = LockRequest.newBuilder().setName(bytes("l")).setLease(10).build();
      assertThat(
              client.call("v3lockpb.Lock/Lock", lock, LockResponse.getDefaultInstance()).getKey())
          .isEqualTo(bytes("l/a"));
      waiter.sendLast(lock.toBuilder().setLease(11).build());
      while (client.range(prefix("l")).getCount() < 2) {
        assertThat(waiter.poll(Duration.ofMillis(10))).isEmpty();
      }

      long revoked =
          client
              .call(
                  "etcdserverpb.Lease/LeaseRevoke",
                  LeaseRequest.newBuilder().setID(10).build(),
                  HeaderResponse.getDefaultInstance())
              .getHeader()
              .getRevision();

      assertThat(waiter.next())
          .returns(bytes("l/b"), LockResponse::getKey)
          .returns(revoked, Differences::revisionOf);
    }
  }

  @Test
  void anObserverSeesEachProclamation() throws IOException {
    try (EtcdClient client = tenant("elections");
        var observer =
            client.open("v3electionpb.Election/Observe", LeaderResponse.getDefaultInstance())) {
      observer.sendLast(LeaderRequest.newBuilder().setName(bytes("e")).build());
      CampaignRequest campaign =
          CampaignRequest.newBuilder().setName(bytes("e")).setValue(bytes("0")).build();
      LeaderKey leader =
          client
              .call(
                  "v3electionpb.Election/Campaign", campaign, CampaignResponse.getDefaultInstance())
              .getLeader();
      assertThat(observer.next().getKv().getValue()).isEqualTo(bytes("0"));

      for (String value : List.of("1", "2")) {
        client.call(
            "v3electionpb.Election/Proclaim",
            ProclaimRequest.newBuilder().setLeader(leader).setValue(bytes(value)).build(),
            HeaderResponse.getDefaultInstance());
      }

      assertThat(List.of(observer.next(), observer.next()))
          .extracting(seen -> seen.getKv().getValue().toStringUtf8())
          .containsExactly("1", "2");
    }
  }

  @Test
  void aRestoredTenantIsAheadOfItsClientsAndCompacted() throws Exception {
    try (EtcdClient client = tenant("source")) {
      client.put("a/1", "saved");
      String backup =
          Json.parse(etcd.staff("backup create --tenant source -o json").orFail().out())
              .required("id")
              .asText();
      long seen = client.put("a/1", "lost");

      etcd.staff("restore in-place " + backup + " source --yes").orFail();

      RangeResponse restored = client.range(prefix("a"));
      assertThat(restored.getKvs(0).getValue()).isEqualTo(bytes("saved"));
      assertThat(restored.getHeader().getRevision()).isGreaterThan(seen);
      assertThatThrownBy(() -> client.range(prefix("a").setRevision(seen)))
          .hasMessageContaining("required revision has been compacted");
    }
  }

  @Test
  void theLastRowsOfAStreamComeWithItsHeader() throws IOException {
    try (EtcdClient client = tenant("streams");
        var stream =
            client.open("etcdserverpb.KV/RangeStream", RangeStreamResponse.getDefaultInstance())) {
      client.put("a/1", "v");
      long revision = client.put("a/2", "v");

      stream.sendLast(prefix("a").setLimit(1).build());

      assertThat(stream.next().getRangeResponse())
          .returns(1, RangeResponse::getKvsCount)
          .returns(revision, Differences::revisionOf);
    }
  }

  @Test
  void aNewTenantInACompactedGroupIsWatchedFromRevisionTwo() throws IOException {
    try (EtcdClient client = tenant("late");
        EtcdClient neighbour = etcd.client();
        var stream = client.watches()) {
      IntStream.range(0, 3).forEach(i -> neighbour.put("k", "v"));
      etcd.staff("compact g1 --yes").orFail();
      long first = client.put("a/1", "v");

      stream.send(create("a", watch -> watch.setStartRevision(2)));

      assertThat(stream.next().getCreated()).isTrue();
      assertThat(stream.next().getEvents(0).getKv().getModRevision()).isEqualTo(first);
    }
  }

  @Test
  void aWatchEndsWhenItsTokenIsRevoked() throws IOException {
    try (EtcdClient client = tenant("revoked");
        var stream = client.watches()) {
      stream.send(create("a", watch -> watch));
      assertThat(stream.next().getCreated()).isTrue();

      etcd.staff("session revoke ann --tenant revoked").orFail();

      assertThatThrownBy(stream::next).hasMessageStartingWith("UNAVAILABLE");
    }
  }

  @Test
  void progressIsNeverBelowTheRevisionAtWhichAWatchWasCreated() throws Exception {
    try (EtcdClient client = tenant("progress");
        var stream = client.watches()) {
      stream.send(create("a", watch -> watch));
      assertThat(stream.next().getCreated()).isTrue();
      // Periodic notifications share a revision that may be a second old.
      for (int round = 0; round < 4; round++) {
        long written = client.put("elsewhere", "x");
        stream.send(create("a", watch -> watch.setProgressNotify(true)));
        long id = stream.next().getWatchId();

        assertThat(stream.next().getHeader().getRevision()).isEqualTo(written);

        stream.send(
            WatchRequest.newBuilder()
                .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id)));
        var _ = Await.until("the watch is cancelled", stream::next, WatchResponse::getCanceled);
      }
    }
  }

  @Test
  void aSignInIsSmall() {
    try (EtcdClient client = etcd.client()) {
      assertThatThrownBy(() -> client.signIn("etcd/" + "a".repeat(2_000), "password"))
          .hasMessageContaining("authentication failed");
      assertThatThrownBy(() -> client.signIn("etcd/" + "a".repeat(20_000), "password"))
          .hasMessageContaining("too many requests");
    }
  }

  @Test
  void aTenantWithSeveralShardsIsRejected() {
    try (EtcdClient client = etcd.client().signIn("default/admin", etcd.cluster().password())) {
      assertThatThrownBy(() -> client.put("k", "v"))
          .hasMessageStartingWith(
              "FAILED_PRECONDITION: quorate: etcd's API needs a tenant with one shard");
    }
  }

  @Test
  void theJsonGatewayServesTheKeysOfTheNativeApi() throws Exception {
    try (QuorateClient owner = etcd.cluster().client("etcd")) {
      var _ = owner.kv().put("json", new byte[] {'v'});
    }

    assertThat(curl("/v3/kv/range", "-d", "{\"key\":\"anNvbg==\"}"))
        .contains("\"version\":\"1\",\"value\":\"dg==\"}],\"count\":\"1\"");
    assertThat(curl("/v3/kv/range", "-d", "{}"))
        .isEqualTo("{\"code\":3,\"message\":\"etcdserver: key is not provided\"}");
    assertThat(curl("/health")).isEqualTo("{\"health\":\"true\",\"reason\":\"\"}");
  }

  @Test
  void aWebPageCanNotUseTheAccessWithoutSignIn() throws Exception {
    String put = "{\"key\":\"YQ==\"}";

    assertThat(curl("/v3/kv/put", "-d", put, "-H", "Origin: https://example.com"))
        .contains("needs a token");
    assertThat(curl("/v3/kv/put", "-d", put, "-H", "Host: example.com"))
        .contains("user name is empty");
  }

  private static String curl(String path, String... options) throws Exception {
    Programs.assume("curl");
    List<String> command =
        Stream.concat(Stream.of("curl", "-s", etcd.url() + path), Stream.of(options)).toList();
    return Command.run(command, Map.of(), Await.PATIENCE).orFail().out();
  }

  @Test
  void aRangeIsNotInterruptedByACompaction() throws Exception {
    try (EtcdClient client = tenant("maintained")) {
      IntStream.range(0, 12).forEach(i -> client.put("a/" + i, "v".repeat(500_000)));
      CompletableFuture<Void> reads =
          CompletableFuture.runAsync(
              () ->
                  IntStream.range(0, 5)
                      .forEach(
                          i -> assertThat(client.range(prefix("a")).getKvsCount()).isEqualTo(12)),
              Thread.ofPlatform().daemon()::start);
      while (!reads.isDone()) {
        client.call(
            "etcdserverpb.KV/Compact",
            CompactionRequest.newBuilder().setRevision(client.put("k", "v")).build(),
            HeaderResponse.getDefaultInstance());
      }
      reads.join();
    }
  }

  @Test
  void allKeysOfALargeLeaseAreGoneWhenItsRevocationReturns() throws IOException {
    try (EtcdClient client = tenant("leased")) {
      client.call(
          "etcdserverpb.Lease/LeaseGrant",
          LeaseGrantRequest.newBuilder().setID(1).setTTL(600).build(),
          LeaseResponse.getDefaultInstance());
      for (int batch = 0; batch < 50; batch++) {
        TxnRequest.Builder puts = TxnRequest.newBuilder();
        for (int i = 0; i < 100; i++) {
          puts.addSuccessBuilder()
              .getRequestPutBuilder()
              .setKey(bytes("a/" + batch + "/" + i))
              .setLease(1);
        }
        client.call("etcdserverpb.KV/Txn", puts.build(), TxnResponse.getDefaultInstance());
      }

      client.call(
          "etcdserverpb.Lease/LeaseRevoke",
          LeaseRequest.newBuilder().setID(1).build(),
          HeaderResponse.getDefaultInstance());

      assertThat(client.range(prefix("a").setCountOnly(true)).getCount()).isZero();
    }
  }

  @Test
  void aWatchOfAnUnchangedKeyResumesFromBeforeTheHistory() throws IOException {
    try (EtcdClient client = tenant("resumed");
        var stream = client.watches()) {
      client.put("changed", "v");
      long seen = client.put("holder", "v");
      List.of("k", "changed", "k", "k").forEach(key -> client.put(key, "later"));
      etcd.staff("compact g1 --yes").orFail();
      long released = client.put("holder", "released");

      for (String key : List.of("holder", "changed", "absent")) {
        stream.send(
            create(
                "", watch -> watch.setKey(bytes(key)).clearRangeEnd().setStartRevision(seen + 1)));
        assertThat(stream.next().getCreated()).isTrue();
        WatchResponse first = stream.next();
        if (key.equals("holder")) {
          assertThat(first.getEvents(0).getKv().getModRevision()).isEqualTo(released);
        } else {
          assertThat(first.getCompactRevision()).as(key).isGreaterThan(seen);
        }
      }
    }
  }

  @Test
  void aTenantRaisesItsGroupOnlyOnceAndNotFar() {
    try (QuorateClient owner = etcd.cluster().client("etcd")) {
      long first = owner.kv().raiseRevision().get("g1");
      long second = owner.kv().raiseRevision().get("g1");

      assertThat(first).isBetween(RevisionLimits.IMPORT_FLOOR, RevisionLimits.SHORT);
      assertThat(second - first).isLessThan(100);
    }
  }

  @Test
  void staffTurnTheApiOffAndOn() throws IOException {
    try (EtcdClient client = tenant("switched");
        var stream = client.watches()) {
      stream.send(create("a", watch -> watch));
      assertThat(stream.next().getCreated()).isTrue();

      etcd.staff("tenant update switched --no-etcd").orFail();
      assertThatThrownBy(() -> client.put("k", "v")).hasMessageContaining("etcd's API is off");
      assertThat(stream.next().getCanceled()).isTrue();

      etcd.staff("tenant update switched --etcd").orFail();
      assertThat(client.put("k", "v")).isPositive();
      assertThat(etcd.staff("tenant update default --etcd").err()).contains("one shard");
    }
  }

  @Test
  void aTenantThatIsNotServedIsNotHealthy() throws Exception {
    assertThat(
            curl(
                "/health",
                "-H",
                "Authorization: " + etcd.cluster().signIn("default").authorization()))
        .contains("\"false\"", "one shard");
  }
}
