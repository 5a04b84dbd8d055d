package io.quorate.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.FakeNode.Mood;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.key.Shards;
import io.quorate.proto.op.Compare.Relation;
import io.quorate.proto.op.Condition;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which way calls go, and how one way stands in for the other. */
class DirectTest {
  private static final byte[] KEY = "k".getBytes(UTF_8);

  private final FakeNode first = new FakeNode();
  private final FakeNode second = new FakeNode();
  private ScriptedServer gateway;
  private QuorateClient client;

  @BeforeEach
  void start() throws IOException {
    gateway = new ScriptedServer();
  }

  @AfterEach
  void stop() {
    if (client != null) {
      client.close();
    }
    gateway.close();
    first.close();
    second.close();
  }

  /** Two groups, g1 with even shards and g2 with odd ones. */
  private static String routing(String g1, String g2, FakeNode... nodes) {
    StringBuilder known = new StringBuilder();
    for (int i = 0; i < nodes.length; i++) {
      known
          .append(i == 0 ? "" : ",")
          .append("{\"node_id\":\"n%s\",\"address\":\"%s\"}".formatted(i, nodes[i].address()));
    }
    return """
    {"direct":true,"epoch":3,"shards":2,"tls":false,
     "ranges":[{"first_shard":0,"last_shard":0,"group_id":"g1"},
               {"first_shard":1,"last_shard":1,"group_id":"g2"}],
     "groups":[{"group_id":"g1","replicas":[%s]},{"group_id":"g2","replicas":[%s]}],
     "nodes":[%s]}\
    """
        .formatted(g1, g2, known);
  }

  /** A client that knows that table. */
  private Kv open(String routing) throws InterruptedException {
    gateway.at("/v1/routing", routing);
    client =
        gateway
            .client()
            .retries(new RetryPolicy(8, Duration.ofMillis(1), Duration.ofMillis(5)))
            .direct()
            .build();
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
    gateway.at("/v1/kv/warm", "v");
    while (client.directAnswers() == 0) {
      assertThat(System.nanoTime()).isLessThan(deadline);
      assertThat(client.kv().get("warm")).isPresent();
      Thread.sleep(1);
    }
    first.asked.clear();
    second.asked.clear();
    return client.kv();
  }

  private Kv openOne() throws InterruptedException {
    return open(routing("\"n0\"", "\"n0\"", first));
  }

  @Test
  void aCallGoesToTheNodeWithTheToken() throws Exception {
    Kv kv = openOne();
    assertThat(kv.get(KEY).orElseThrow().modRevision()).isEqualTo(7);
    assertThat(kv.put(KEY, KEY).modRevision()).isEqualTo(8);
    assertThat(first.asked).hasSize(2);
    assertThat(first.authorizations).containsOnly("Bearer token");
    assertThat(first.requestIds()).doesNotContain("");
    assertThat(gateway.requests()).isEmpty();
  }

  @Test
  void aTransportThatCannotStartLeavesAllCallsToTheGateway() {
    gateway.at("/v1/routing", routing("\"n0\"", "\"n0\"", first).replace("false", "true"));
    gateway.at("/v1/kv/k", "v");
    Path missing = Path.of("missing.pem");
    client = gateway.client().direct(new NodeTls(missing, missing, missing)).build();

    for (int i = 0; i < 10; i++) {
      assertThat(client.kv().get(KEY)).isPresent();
    }
  }

  @Test
  void aNodeThatIsSilentUntilTheDeadlineIsSkippedAfterwards() throws Exception {
    Kv kv = openOne();
    gateway.at("/v1/kv/k", "v");
    first.isSilent = true;
    GrowingTimeout.run(timeout ->
        !GrowingTimeout.expiredBeforeSending(
            RetryTest.failure(() -> client.withTimeout(timeout).kv().get(KEY))));
    first.isSilent = false;
    long answers = client.directAnswers();

    assertThat(kv.get(KEY)).isPresent();

    assertThat(client.directAnswers()).isEqualTo(answers);
  }

  private static String keyOfShard(int shard) {
    return IntStream.range(0, 100)
        .mapToObj(i -> "k" + i)
        .filter(key -> Shards.shardOf(key.getBytes(UTF_8), 2) == shard)
        .findFirst()
        .orElseThrow();
  }

  @Test
  void aTransactionGoesToTheGroupWithAllItsKeys() throws Exception {
    Kv kv = open(routing("\"n0\"", "\"n1\"", first, second));
    String key = keyOfShard(1);
    var _ =
        kv.commit(
            Transaction.when()
                .count("{" + key + "}/", Relation.EQUAL, 0)
                .then()
                .delete(key)
                .build());
    assertThat(first.asked).isEmpty();
    assertThat(second.asked).hasSize(1);
  }

  @Test
  void aTransactionOverSeveralGroupsGoesToThatOfTheFirstShard() throws Exception {
    Kv kv = open(routing("\"n0\"", "\"n1\"", first, second));
    Comparisons inSecond = Transaction.when().exists(keyOfShard(1));
    assertThat(kv.commit(inSecond.then().delete(keyOfShard(0)).build()).transactionId())
        .isEqualTo(12);
    assertThat(kv.commit(inSecond.then().range("k", 1).build()).transactionId()).isEqualTo(12);
    assertThat(first.asked).hasSize(2);
    assertThat(second.asked).isEmpty();
  }

  @Test
  void aLockedKeyIsRetriedAtTheNode() throws Exception {
    Kv kv = openOne();
    first.mood = Mood.refusing(ErrorCode.KEY_LOCKED);
    assertThat(RetryTest.failure(() -> kv.put(KEY, KEY)).code()).isEqualTo(ErrorCode.KEY_LOCKED);
    assertThat(first.requestIds()).hasSize(8).containsOnly(first.requestIds().get(0));
    assertThat(gateway.requests()).isEmpty();
  }

  @Test
  void aRefusalShowsTheWay() throws Exception {
    Kv kv = open(routing("\"n0\",\"n1\"", "\"n0\",\"n1\"", first, second));
    first.mood = Mood.pointing(second.address());
    assertThat(kv.get(KEY)).isPresent();
    assertThat(kv.get(KEY)).isPresent();
    assertThat(second.asked).as("the second one was asked at once").hasSize(2);
  }

  /** A token must not go wherever a node points. */
  @Test
  void nobodyGoesToANodeThatTheGatewayDidNotName() throws Exception {
    Kv kv = openOne();
    first.mood = Mood.pointing(second.address());
    gateway.then(200, "v", "ETag", "\"9\"");
    assertThat(kv.get(KEY).orElseThrow().modRevision()).isEqualTo(9);
    assertThat(second.asked).isEmpty();
  }

  @Test
  void whatNoNodeCanHaveDoneIsAskedOfTheGatewayAtOnce() throws Exception {
    Kv kv = openOne();
    for (ErrorCode code :
        List.of(ErrorCode.STALE_EPOCH, ErrorCode.UNAVAILABLE, ErrorCode.REPLICA_FAILED)) {
      first.asked.clear();
      first.mood = Mood.refusing(code);
      gateway.then(200, "", "ETag", "\"5\"");
      assertThat(kv.put(KEY, KEY).modRevision()).as("%s", code).isEqualTo(5);
      assertThat(gateway.requests().get(gateway.requests().size() - 1).idempotencyKey())
          .isEqualTo(first.requestIds().get(0));
    }
    first.close();
    gateway.then(200, "", "ETag", "\"6\"");
    assertThat(kv.put(KEY, KEY).modRevision()).isEqualTo(6);
  }

  @Test
  void aWriteWhoseFateIsUnknownIsRepeatedThroughTheGatewayUnderItsId() throws Exception {
    Kv kv = openOne();
    first.mood = Mood.CUTTING;
    gateway.then(200, "", "ETag", "\"5\"");
    assertThat(kv.put(KEY, KEY).modRevision()).isEqualTo(5);
    assertThat(first.requestIds()).hasSize(1);
    assertThat(gateway.requests()).hasSize(1);
    assertThat(gateway.requests().get(0).idempotencyKey()).isEqualTo(first.requestIds().get(0));
  }

  /** As its outcome is unknown after the first attempt, and stays so. */
  @Test
  void whatTheGatewayRefusesThenIsStillUnknown() throws Exception {
    Kv kv = openOne();
    first.mood = Mood.CUTTING;
    for (int i = 0; i < 8; i++) {
      gateway.thenProblem(503, "unavailable");
    }
    assertThat(RetryTest.failure(() -> kv.put(KEY, KEY)).code())
        .isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
  }

  @Test
  void errorsOfNodesAreThoseOfGateways() throws Exception {
    Kv kv = openOne();
    first.mood = new Mood(ErrorCode.PRECONDITION_FAILED, "", 41, false);
    QuorateException error = RetryTest.failure(() -> kv.put(KEY, KEY, Condition.ABSENT));
    assertThat(error.code()).isEqualTo(ErrorCode.PRECONDITION_FAILED);
    assertThat(ProblemDetails.of(error).orElseThrow().currentRevision()).hasValue(41);
    assertThat(ProblemDetails.of(error).orElseThrow().status()).isEqualTo(412);
    first.mood = Mood.refusing(ErrorCode.NOT_FOUND);
    assertThat(kv.get(KEY)).isEmpty();
    first.mood = Mood.refusing(ErrorCode.PERMISSION_DENIED);
    assertThat(RetryTest.failure(() -> kv.put(KEY, KEY)).code())
        .isEqualTo(ErrorCode.PERMISSION_DENIED);
  }

  @Test
  void aBatchGoesInPartsAndItsResultsStandInOrder() throws Exception {
    Kv kv = open(routing("\"n0\"", "\"n1\"", first, second));
    Batch batch = new Batch();
    for (int i = 0; i < 20; i++) {
      batch.put(("key-" + i).getBytes(UTF_8), new byte[i]);
    }
    assertThat(kv.batch(batch))
        .extracting(BatchResult::version)
        .isEqualTo(java.util.stream.LongStream.range(0, 20).boxed().toList());
    assertThat(first.asked).hasSize(1);
    assertThat(second.asked).hasSize(1);
    second.mood = Mood.refusing(ErrorCode.PERMISSION_DENIED);
    List<BatchResult> half = kv.batch(batch);
    assertThat(half).anyMatch(BatchResult::ok);
    assertThat(half).anyMatch(result -> result.error() == ErrorCode.PERMISSION_DENIED);
    first.mood = Mood.refusing(ErrorCode.PERMISSION_DENIED);
    assertThat(RetryTest.failure(() -> kv.batch(batch)).code())
        .isEqualTo(ErrorCode.PERMISSION_DENIED);
  }

  @Test
  void whatNodesAreNotToldGoesThroughTheGateway() throws Exception {
    Kv kv = openOne();
    gateway.then(200, "", "ETag", "\"5\"");
    Condition either = new Condition.Revisions(new long[] {3, 4});
    assertThat(kv.put(KEY, KEY, either).modRevision()).isEqualTo(5);
    assertThat(first.asked).isEmpty();
  }

  @Test
  void whereItIsNotAllowedTheGatewayServes() {
    gateway.at("/v1/routing", "{\"direct\":false}");
    client = gateway.client().direct().build();
    for (int i = 0; i < 5; i++) {
      gateway.then(200, "v");
      assertThat(client.kv().get(KEY)).isPresent();
    }
    assertThat(client.directAnswers()).isZero();
    assertThat(gateway.requests()).hasSize(5);
  }

  @Test
  void aClosedClientGoesThroughTheGateway() throws Exception {
    Kv kv = openOne();
    client.close();
    gateway.then(200, "v", "ETag", "\"9\"");
    assertThat(kv.get(KEY).orElseThrow().modRevision()).isEqualTo(9);
  }

  /** Those of the nodes here are no daemons. */
  @Test
  void itsThreadsAreDaemonsAndEndWithIt() throws Exception {
    var _ = openOne();
    assertThat(daemons()).isPositive();
    client.close();
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
    while (daemons() > 0) {
      assertThat(System.nanoTime()).isLessThan(deadline);
      Thread.sleep(5);
    }
  }

  private static long daemons() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().startsWith("vert.x-eventloop") && thread.isDaemon())
        .count();
  }

  @Test
  void staleReadsFindTheReplicaThatHasCaughtUpAndWritesStayWithTheLeader() throws Exception {
    String both = "\"n0\",\"n1\"";
    first.isBehind = true;
    Kv kv = open(routing(both, both, first, second));
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
    do {
      assertThat(System.nanoTime()).isLessThan(deadline);
      first.asked.clear();
      for (int i = 0; i < 4; i++) {
        assertThat(kv.get(KEY, ReadOptions.allowStale())).isPresent();
      }
    } while (!first.asked.isEmpty());

    kv.put(KEY, KEY);

    assertThat(first.requestIds()).hasSize(1);
  }
}
