package io.quorate.storage.data.commit;

import static io.quorate.storage.data.commit.TxnCluster.KEYS;
import static io.quorate.storage.data.commit.TxnCluster.SPREAD;
import static io.quorate.storage.data.commit.TxnCluster.WAIT_MS;
import static io.quorate.storage.data.commit.TxnCluster.add;
import static io.quorate.storage.data.commit.TxnCluster.await;
import static io.quorate.storage.data.commit.TxnCluster.bytes;
import static io.quorate.storage.data.commit.TxnCluster.txn;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.catalog.FormatLevel;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Compare;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.RangeDigest;
import io.quorate.proto.op.RangeQuery;
import io.quorate.proto.op.RequestId;
import io.quorate.proto.op.StepResult;
import io.quorate.proto.op.Txn;
import io.quorate.proto.op.TxnStep;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A transaction has the same results in one shard, in the shards of one group, and in three groups.
 */
class TxnPlacementTest {
  private TxnCluster cluster;

  @BeforeEach
  void open(@TempDir Path directory) {
    cluster = new TxnCluster(directory, FormatLevel.OPERATIONS);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void randomTransactionsHaveTheResultsOfOneShard() {
    SplittableRandom random = new SplittableRandom(7);
    Map<String, Integer> seen = new TreeMap<>();
    for (int i = 0; i < 1_000; i++) {
      Txn txn = new Txn(some(random, 2, TxnPlacementTest::compare), steps(random), steps(random));
      String expected = text(run(TxnCluster.SINGLE, txn, i));
      assertThat(text(run(TxnCluster.TOGETHER, txn, i)))
          .as("transaction %d in one group", i)
          .isEqualTo(expected);
      Outcome spread = run(SPREAD, txn, i);
      assertThat(text(spread)).as("transaction %d in several groups", i).isEqualTo(expected);
      seen.merge(
          spread instanceof Outcome.Committed done
              ? done.succeeded() + (done.transactionId() == 0 ? " in one" : " in several")
              : "refused",
          1,
          Integer::sum);
    }
    assertThat(seen).containsKeys("true in one", "true in several", "false in several", "refused");
    cluster.awaitIdle();
  }

  private Outcome run(int tenantId, Txn txn, int number) {
    Operation operation = cluster.operation(tenantId, txn);
    return await(
        cluster.write(
            number % 2 == 0
                ? operation
                : Operation.Idempotent.of(RequestId.of(tenantId, "r" + number, 0), operation),
            WAIT_MS));
  }

  @Test
  void theShardsOfOneGroupCommitInOneLogEntry() {
    int before = cluster.replica("g2").proposeCalls();

    Outcome.Committed outcome =
        (Outcome.Committed) await(cluster.run(txn(add(KEYS.get(1), 1), add(KEYS.get(2), 1))));

    assertThat(cluster.replica("g2").proposeCalls()).isEqualTo(before + 1);
    assertThat(cluster.calls).isEmpty();
    assertThat(outcome.revisionOf(0)).isEqualTo(outcome.revisionOf(1));
  }

  @Test
  void eachResultHasTheModRevisionOfItsKey() {
    Outcome.Committed written =
        (Outcome.Committed)
            await(cluster.run(txn(add(KEYS.get(3), 1), add(KEYS.get(0), 1), add(KEYS.get(1), 1))));
    List<Compare> unchanged =
        List.of(
            modRevision(3, written.revisionOf(0)),
            modRevision(0, written.revisionOf(1)),
            modRevision(1, written.revisionOf(2)));

    assertThat(succeeds(unchanged)).isTrue();
    assertThat(written.revision())
        .isEqualTo(written.revisionOf(0))
        .isNotEqualTo(written.revisionOf(2));
  }

  private static Compare modRevision(int shard, long revision) {
    return new Compare.OfNumber(
        bytes(KEYS.get(shard)), Compare.Field.MOD_REVISION, Compare.Relation.EQUAL, revision);
  }

  private boolean succeeds(List<Compare> compares) {
    return ((Outcome.Committed) await(cluster.run(new Txn(compares, List.of(), List.of()))))
        .succeeded();
  }

  @Test
  void aDigestNoticesAWrittenAnAddedAndADeletedKeyInAnyGroup() {
    await(cluster.run(txn(add(KEYS.get(0), 1), add(KEYS.get(1), 1), add(KEYS.get(3), 1))));
    for (TxnStep change :
        List.of(add(KEYS.get(3), 0), add(KEYS.get(2), 1), new TxnStep.Delete(bytes(KEYS.get(0))))) {
      Outcome.Committed read =
          (Outcome.Committed)
              await(
                  cluster.run(
                      txn(
                          new TxnStep.Range(
                              RangeQuery.of(bytes("k"), bytes("l"), 10, true, false)))));
      long digest = RangeDigest.of(((StepResult.Rows) read.results().get(0)).entries());
      List<Compare> unchanged =
          List.of(
              new Compare.OfKeys(
                  bytes("k"), bytes("l"), Compare.Sum.DIGEST, Compare.Relation.EQUAL, digest));
      assertThat(succeeds(unchanged)).isTrue();

      await(cluster.run(txn(change)));

      assertThat(succeeds(unchanged)).isFalse();
    }
  }

  @Test
  void numbersAreComparedAsNumbers() {
    await(cluster.write(TxnCluster.put(KEYS.get(0), "9", Lifetime.FOREVER), WAIT_MS));
    await(cluster.write(TxnCluster.put(KEYS.get(1), "100", Lifetime.FOREVER), WAIT_MS));
    await(cluster.write(TxnCluster.put(KEYS.get(2), "many", Lifetime.FOREVER), WAIT_MS));

    assertThat(KEYS)
        .map(key ->
            succeeds(
                List.of(new Compare.OfCounter(bytes(key), Compare.Relation.GREATER_OR_EQUAL, 10))))
        .containsExactly(false, true, false, false);
    assertThat(KEYS)
        .map(key -> succeeds(List.of(new Compare.OfCounter(bytes(key), Compare.Relation.LESS, 10))))
        .containsExactly(true, false, false, true);
  }

  @Test
  void theLimitsCountAllGroupsTogether() {
    for (int i = 0; i <= Limits.MAX_DELETE_STEP; i++) {
      await(cluster.write(TxnCluster.put("many/" + i, "v".repeat(100), Lifetime.FOREVER), WAIT_MS));
    }
    Txn read =
        txn(
            new TxnStep.Range(
                RangeQuery.of(bytes("many/"), bytes("many0"), RangeQuery.NO_LIMIT, false, false)));

    assertThat(await(cluster.run(txn(TxnStep.DeleteRange.ofPrefix(bytes("many/"))))))
        .isEqualTo(new Outcome.StepRefused(true, 0, ErrorCode.RANGE_TOO_LARGE));
    assertThat(run(SPREAD, read, 1))
        .isEqualTo(new Outcome.StepRefused(true, 0, ErrorCode.PAYLOAD_TOO_LARGE));
    assertThat(
            ((StepResult.Rows) ((Outcome.Committed) run(SPREAD, read, 2)).results().get(0))
                .entries())
        .hasSize(Limits.MAX_DELETE_STEP + 1);
  }

  private static <T> List<T> some(
      SplittableRandom random, int most, Function<SplittableRandom, T> one) {
    return Stream.generate(() -> one.apply(random)).limit(random.nextInt(most + 1)).toList();
  }

  private static List<TxnStep> steps(SplittableRandom random) {
    return Stream.concat(Stream.of(step(random)), some(random, 4, TxnPlacementTest::step).stream())
        .toList();
  }

  private static byte[] key(SplittableRandom random) {
    return bytes((random.nextInt(4) == 0 ? "{t}" : "") + (char) ('a' + random.nextInt(12)));
  }

  private static Compare compare(SplittableRandom random) {
    Compare.Relation relation =
        List.of(Compare.Relation.values()).get(random.nextInt(Compare.Relation.values().length));
    return switch (random.nextInt(4)) {
      case 0 -> new Compare.OfCounter(key(random), relation, random.nextInt(-3, 6));
      case 1 ->
          new Compare.OfNumber(key(random), Compare.Field.VERSION, relation, random.nextInt(3));
      case 2 ->
          new Compare.OfKeys(
              key(random), key(random), Compare.Sum.COUNT, relation, random.nextInt(5));
      default ->
          new Compare.OfKeys(
              new byte[0], new byte[0], Compare.Sum.COUNT, relation, random.nextInt(20));
    };
  }

  private static TxnStep step(SplittableRandom random) {
    return switch (random.nextInt(10)) {
      case 0, 1 -> new TxnStep.Put(key(random), bytes(Integer.toString(random.nextInt(5))));
      case 2, 3 -> new TxnStep.Increment(key(random), random.nextInt(-2, 3));
      case 4 -> new TxnStep.Append(key(random), bytes(random.nextBoolean() ? "1" : "x"));
      case 5 -> new TxnStep.Delete(key(random));
      case 6 ->
          random.nextInt(3) == 0
              ? new TxnStep.DeleteRange(key(random), key(random))
              : new TxnStep.Get(key(random), true);
      case 7 ->
          new TxnStep.Range(
              RangeQuery.of(
                  key(random),
                  random.nextBoolean() ? new byte[0] : key(random),
                  random.nextInt(6),
                  false,
                  random.nextBoolean()));
      default -> new TxnStep.Get(key(random), false);
    };
  }

  /** An outcome without its revisions, which each group counts by itself. */
  private static String text(Outcome outcome) {
    return outcome instanceof Outcome.Committed committed
        ? committed.succeeded()
            + " "
            + committed.results().stream().map(TxnPlacementTest::text).toList()
        : outcome.toString();
  }

  private static String text(StepResult result) {
    return switch (result) {
      case StepResult.Got got -> {
        Entry entry = got.entry();
        yield entry == null ? "absent" : text(entry);
      }
      case StepResult.Rows rows ->
          rows.count()
              + " "
              + rows.more()
              + " "
              + rows.entries().stream().map(TxnPlacementTest::text).toList();
      case StepResult.Counted counted -> counted.value() + " v" + counted.version();
      default ->
          result instanceof StepResult.Written written
              ? "v" + written.version()
              : result.toString();
    };
  }

  private static String text(Entry entry) {
    return new String(entry.key(), StandardCharsets.UTF_8)
        + "="
        + new String(entry.value(), StandardCharsets.UTF_8)
        + " v"
        + entry.version();
  }
}
