package io.quorate.system.acceptance.api;

import static io.quorate.system.harness.Await.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorate.client.Batch;
import io.quorate.client.BatchResult;
import io.quorate.client.KeyValue;
import io.quorate.client.Kv;
import io.quorate.client.ProblemDetails;
import io.quorate.client.PutOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.Scan;
import io.quorate.client.ScanRequest;
import io.quorate.client.Transaction;
import io.quorate.client.TransactionResult;
import io.quorate.client.Watch;
import io.quorate.client.WatchRequest;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Condition;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.SharedCluster;
import io.quorate.testreport.LongTest;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** The Java client's direct access to storage nodes. */
final class DirectIT {
  private static final int COUNTERS = 8;
  private static final int INCREMENTS = 400;
  private static final int KILLS = 2;

  private final DevCluster cluster = SharedCluster.get();

  /** Returns a client that has received its first response from a node. */
  private QuorateClient direct(URI url) throws InterruptedException {
    QuorateClient client =
        QuorateClient.builder(url).direct().timeout(Duration.ofSeconds(60)).build();
    var _ = client.auth().login("default", "admin", cluster.password());
    awaitDirectRead(client, bytes("direct/warm"));
    return client;
  }

  private static void awaitDirectRead(QuorateClient client, byte[] key)
      throws InterruptedException {
    Await.untilTrue(
        "a response from a node",
        () -> {
          long before = client.directAnswers();
          var _ = client.kv().get(key);
          return client.directAnswers() > before;
        });
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  private static ErrorCode refusal(Runnable call) {
    QuorateException error = catchThrowableOfType(QuorateException.class, call::run);
    assertThat(error).isNotNull();
    return error.code();
  }

  @Test
  void nodesAndGatewaysSayTheSame() throws Exception {
    try (QuorateClient direct = direct(cluster.url())) {
      QuorateClient gateway = cluster.client("default");
      long before = direct.directAnswers();
      everything(direct.kv(), "direct/a/");
      long answers = direct.directAnswers() - before;
      everything(gateway.kv(), "direct/b/");
      assertThat(answers).as("calls that nodes answered").isGreaterThan(10);
      assertThat(gateway.kv().get("direct/a/log").map(KeyValue::valueText)).hasValue("one;two;");
    }
  }

  private static void sharedOperations(Kv kv, String prefix) {
    byte[] counter = bytes(prefix + "counter");
    Scan before = kv.scan(ScanRequest.prefix(counter));
    String position = before.position();
    List<BatchResult> results =
        kv.batch(
            new Batch()
                .increment(counter, 4)
                .increment(counter, 1, Condition.ABSENT)
                .append(counter, bytes("x"))
                .increment(counter, 1));
    assertThat(results)
        .extracting(BatchResult::error)
        .containsExactly(null, ErrorCode.PRECONDITION_FAILED, null, ErrorCode.NOT_A_COUNTER);
    assertThat(results.get(0).count()).isEqualTo(4);
    assertThat(results.get(1).currentRevision()).isEqualTo(results.get(0).modRevision());
    try (Watch watch = kv.watch(WatchRequest.key(counter).after(position))) {
      assertThat(watch.next().revision()).isEqualTo(results.get(0).modRevision());
    }

    assertThat(
            kv.commit(Transaction.always().put(counter, bytes("0"), Condition.ABSENT).build())
                .succeeded())
        .isFalse();
    Condition unchanged = new Condition.Revisions(new long[] {results.get(2).modRevision()});
    assertThat(kv.commit(Transaction.always().delete(counter, unchanged).build()).succeeded())
        .isTrue();
    assertThat(kv.get(counter)).isEmpty();
  }

  private static void everything(Kv kv, String prefix) {
    sharedOperations(kv, prefix);
    byte[] key = bytes(prefix + "k");
    assertThat(kv.get(key)).isEmpty();
    assertThat(kv.put(key, bytes("v"), Condition.ABSENT).created()).isTrue();
    long revision = kv.get(key).orElseThrow().modRevision();
    assertThat(kv.get(key).map(KeyValue::valueText)).hasValue("v");
    QuorateException refused =
        catchThrowableOfType(
            QuorateException.class, () -> kv.put(key, bytes("w"), Condition.ABSENT));
    assertThat(refused.code()).isEqualTo(ErrorCode.PRECONDITION_FAILED);
    assertThat(ProblemDetails.of(refused).orElseThrow().currentRevision()).hasValue(revision);
    assertThat(kv.increment(bytes(prefix + "n"), 5).count()).isEqualTo(5);
    assertThat(kv.increment(bytes(prefix + "n"), 2, Condition.EXISTS).count()).isEqualTo(7);
    QuorateException isThere =
        catchThrowableOfType(
            QuorateException.class, () -> kv.increment(bytes(prefix + "n"), 1, Condition.ABSENT));
    assertThat(isThere.code()).isEqualTo(ErrorCode.PRECONDITION_FAILED);
    assertThat(ProblemDetails.of(isThere).orElseThrow().currentRevision()).isNotEmpty();
    assertThat(refusal(() -> kv.increment(key, 1))).isEqualTo(ErrorCode.NOT_A_COUNTER);
    assertThat(kv.append(prefix + "log", bytes("one;")).version()).isEqualTo(1);
    assertThat(kv.append(prefix + "log", bytes("two;")).version()).isEqualTo(2);
    PutOptions nobodys = PutOptions.DEFAULT.endsWith(4_711);
    assertThat(refusal(() -> kv.put(key, bytes("v"), nobodys)))
        .isEqualTo(ErrorCode.LEASE_NOT_FOUND);
    TransactionResult result =
        kv.commit(
            Transaction.when()
                .value(key, bytes("v"))
                .then()
                .put(key, bytes("x"))
                .get(key)
                .getWithoutValue(key)
                .delete(key)
                .build());
    assertThat(result.succeeded()).isTrue();
    assertThat(result.got(1).map(KeyValue::valueText)).hasValue("x");
    assertThat(result.got(2).orElseThrow().value()).isNull();
    assertThat(result.deleted(3)).isEqualTo(1);
    assertThat(kv.delete(key, Condition.ALWAYS)).isFalse();
    batches(kv, prefix);
  }

  /** Over all groups. */
  private static void batches(Kv kv, String prefix) {
    Batch batch = new Batch();
    for (int i = 0; i < 40; i++) {
      batch.put(bytes(prefix + i), bytes("v" + i), Condition.ABSENT);
    }
    assertThat(kv.batch(batch)).hasSize(40).allMatch(BatchResult::ok);
    Batch mixed = new Batch().get(bytes(prefix + 7)).delete(bytes(prefix + "none"));
    mixed.put(bytes(prefix + 3), bytes("w"), Condition.ABSENT);
    List<BatchResult> results = kv.batch(mixed);
    assertThat(results).extracting(BatchResult::status).containsExactly(200, 404, 412);
    assertThat(results.get(0).item().valueText()).isEqualTo("v7");
    assertThat(results.get(2).currentRevision()).isPositive();
  }

  /** A node applied it, nobody heard of it, and the gateway is asked under the same id. */
  @Test
  void aWriteWhoseAnswerIsLostHappensOnceByBothWays() throws Exception {
    try (RelayedCluster relayed = new RelayedCluster(cluster.url());
        QuorateClient direct = direct(relayed.url())) {
      Kv seen = cluster.client("default").kv();
      Losing losing = new Losing(relayed, direct, seen);
      var async = direct.async().kv();
      byte[] key = bytes("{direct}/lost");
      assertThat(losing.run("a put", key, () -> async.put(key, bytes("1"), Condition.ABSENT)))
          .satisfies(put -> assertThat(put.created()).isTrue());
      PutOptions hour = PutOptions.DEFAULT.endsAfter(Duration.ofHours(1));
      assertThat(losing.run("with a time", key, () -> async.put(key, bytes("2"), hour)).version())
          .isEqualTo(2);
      assertThat(losing.run("an increment", key, () -> async.increment(key, 5)).count())
          .isEqualTo(7);
      assertThat(
              losing
                  .run("a conditional one", key, () -> async.increment(key, 5, Condition.EXISTS))
                  .count())
          .isEqualTo(12);
      assertThat(losing.run("an append", key, () -> async.append(key, bytes("3"))).version())
          .isEqualTo(5);
      Transaction txn =
          Transaction.when().value(key, bytes("123")).then().increment(key, 1).build();
      assertThat(losing.run("a transaction", key, () -> async.commit(txn)).counted(0).count())
          .isEqualTo(124);
      Batch batch = new Batch().put(key, bytes("b")).put(bytes("{direct}/b"), bytes("c"));
      assertThat(losing.run("a batch", key, () -> async.batch(batch))).allMatch(BatchResult::ok);
      assertThat(losing.run("a deletion", key, () -> async.delete(key, Condition.EXISTS))).isTrue();
    }
  }

  /** Makes a call whose answer gets lost after it was applied. */
  private record Losing(RelayedCluster relayed, QuorateClient direct, Kv seen) {
    <T> T run(String what, byte[] key, Supplier<CompletableFuture<T>> call) throws Exception {
      // The first one after a cut finds out whom to ask.
      awaitDirectRead(direct, key);
      long answers = direct.directAnswers();
      long before = revision(key);
      relayed.swallowAnswers(true);
      CompletableFuture<T> pending = call.get();
      Await.untilTrue(what + " is applied", () -> revision(key) != before);
      relayed.cut();
      T result = pending.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
      assertThat(direct.directAnswers()).as(what + ": no node was heard").isEqualTo(answers);
      relayed.swallowAnswers(false);
      relayed.cut();
      return result;
    }

    private long revision(byte[] key) {
      return seen.get(key).map(KeyValue::modRevision).orElse(0L);
    }
  }

  @Test
  @LongTest
  void incrementsAreCountedOnceWhileLeadersAreKilled() throws Exception {
    try (QuorateClient direct = direct(cluster.url())) {
      List<CompletableFuture<Void>> lanes = new ArrayList<>();
      long before = direct.directAnswers();
      for (int i = 0; i < COUNTERS; i++) {
        lanes.add(count(direct, "direct/counter/" + i, INCREMENTS));
      }
      for (int kill = 0; kill < KILLS; kill++) {
        Await.until("some increments", direct::directAnswers, answers -> answers - before > 100);
        String leader = cluster.admin().group("g" + (kill + 1)).leader();
        cluster.node(leader).kill();
        cluster.startAgain();
      }
      for (CompletableFuture<Void> lane : lanes) {
        lane.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
      }
      Kv kv = cluster.client("default").kv();
      for (int i = 0; i < COUNTERS; i++) {
        assertThat(kv.get("direct/counter/" + i).orElseThrow().valueText())
            .isEqualTo(Integer.toString(INCREMENTS));
      }
    }
  }

  /** One after the other. */
  private static CompletableFuture<Void> count(QuorateClient client, String key, int left) {
    return left == 0
        ? CompletableFuture.completedFuture(null)
        : client
            .async()
            .kv()
            .increment(key, 1)
            .thenCompose(counted -> count(client, key, left - 1));
  }
}
