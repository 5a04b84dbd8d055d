package io.quorate.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.ScriptedServer.Request;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.RangeDigest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** {@link Kv#transact}: what it commits, and when it runs its function again. */
class TransactTest {
  private static final RetryPolicy THRICE = new RetryPolicy(3, Duration.ZERO, Duration.ZERO);
  private static final String WRITTEN =
      "{'put':{'mod_revision':9,'create_revision':1,'version':2}}";
  private static final String DELETED = "{'delete':{'deleted':1}}";

  private final ScriptedServer server = new ScriptedServer();
  private final QuorateClient client = server.client().retries(THRICE).build();
  private final Kv kv = client.kv();
  private final AtomicInteger runs = new AtomicInteger();

  TransactTest() throws IOException {}

  @AfterEach
  void stop() {
    client.close();
    server.close();
  }

  private static String json(String text) {
    return text.replace('\'', '"');
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  private void thenValue(String value, long revision) {
    server.then(200, value, "ETag", "\"" + revision + "\"");
  }

  /** Each row has the mod revision 5. */
  private void thenRows(String... keys) {
    server.then(
        200,
        json(
            Stream.of(keys)
                .map(key -> "{'key':'" + key + "','value':'old','mod_revision':5}")
                .collect(Collectors.joining(",", "{'items':[", "]}"))));
  }

  private void thenCommit(String... results) {
    server.then(
        200, json("{'succeeded':true,'revision':9,'results':[" + String.join(",", results) + "]}"));
  }

  private void thenConflict() {
    server.then(200, json("{'succeeded':false,'revision':9,'results':[]}"));
  }

  private List<Request> commits() {
    return server.requests().stream()
        .filter(request -> request.target().equals("/v1/txn"))
        .toList();
  }

  private static String digest(String... keys) {
    return RangeDigest.text(Stream.of(keys).mapToLong(key -> RangeDigest.of(bytes(key), 5)).sum());
  }

  private long increment(TransactionContext txn) {
    runs.incrementAndGet();
    long next = Long.parseLong(txn.get("n").orElseThrow().valueText()) + 1;
    txn.put("n", bytes(Long.toString(next)));
    return next;
  }

  private static String both(TransactionContext txn) {
    return txn.get("a").orElseThrow().valueText() + txn.get("b").orElseThrow().valueText();
  }

  private void assertFails(
      Function<TransactionContext, Object> function, ErrorCode code, String detail) {
    assertThatThrownBy(() -> kv.transact(THRICE, function))
        .isInstanceOfSatisfying(QuorateException.class, e -> assertThat(e.code()).isEqualTo(code))
        .hasMessageContaining(detail);
  }

  @Test
  void theCommitComparesWhatWasReadAndHasTheLastWriteOfEachKey() {
    thenValue("1", 7);
    server.thenProblem(404, "not_found");
    thenCommit(DELETED, WRITTEN);
    String read =
        kv.transact(txn -> {
          assertThat(txn.get("a")).isPresent();
          assertThat(txn.get("a")).isPresent();
          assertThat(txn.get("b")).isEmpty();
          txn.put("b", bytes("first"));
          txn.put("b", bytes("last"));
          txn.delete("a");
          assertThat(txn.get("a")).isEmpty();
          return txn.get("b").orElseThrow().valueText();
        });
    assertThat(read).isEqualTo("last");
    assertThat(commits())
        .extracting(Request::body)
        .containsExactly(
            json(
                "{'compare':[{'key':'a','mod_revision':7},{'key':'b','mod_revision':0}],"
                    + "'success':[{'delete':{'key':'a'}},{'put':{'key':'b','value':'last'}}],'failure':[]}"));
  }

  @Test
  void aRangeShowsBufferedWritesAndIsComparedByItsStoredKeys() {
    thenRows("q1", "q3");
    thenCommit(DELETED, WRITTEN, WRITTEN);
    List<KeyValue> rows =
        kv.transact(txn -> {
          txn.delete("q1");
          txn.put("q2", bytes("new"));
          txn.put("r", bytes("outside"));
          List<KeyValue> all = txn.range("q");
          assertThat(txn.get("q3")).isPresent();
          assertThat(txn.get("q4")).isEmpty();
          return all;
        });
    assertThat(rows).extracting(KeyValue::keyText).containsExactly("q2", "q3");
    assertThat(commits().get(0).body())
        .startsWith(
            json("{'compare':[{'start':'q','end':'r','digest':'" + digest("q1", "q3") + "'}]"));
  }

  @Test
  void aLimitedRangeIsComparedOnlyUpToItsLastKey() {
    thenRows("q1", "q2");
    thenCommit(DELETED, WRITTEN);
    List<KeyValue> rows =
        kv.transact(txn -> {
          txn.delete("q1");
          txn.put("q9", bytes("later"));
          return txn.range("q", 1);
        });
    assertThat(rows).extracting(KeyValue::keyText).containsExactly("q2");
    assertThat(server.requests().get(0).target()).contains("limit=2&");
    assertThat(commits().get(0).body())
        .startsWith(
            json(
                "{'compare':[{'start':'q','end':'q2\\u0000','digest':'"
                    + digest("q1", "q2")
                    + "'}]"));
  }

  @Test
  void aConflictRunsTheFunctionAgainWithANewIdempotencyKey() {
    thenValue("1", 7);
    thenConflict();
    thenValue("5", 8);
    thenCommit(WRITTEN);
    long result = kv.transact(this::increment);
    assertThat(result).isEqualTo(6);
    assertThat(commits())
        .extracting(Request::idempotencyKey)
        .hasSize(2)
        .doesNotContainNull()
        .doesNotHaveDuplicates();
  }

  @Test
  void conflictsEndAtTheBound() {
    for (int i = 0; i < 3; i++) {
      thenValue("1", 7);
      thenConflict();
    }
    assertFails(this::increment, ErrorCode.CONFLICT, "3 attempts");
    assertThat(runs).hasValue(3);
  }

  @Test
  void anUnknownOutcomeIsOnlyResent() {
    thenValue("1", 7);
    server
        .thenProblem(504, "outcome_unknown")
        .thenProblem(503, "key_locked")
        .thenProblem(503, "key_locked");
    assertFails(this::increment, ErrorCode.OUTCOME_UNKNOWN, "may have been applied");
    assertThat(runs).hasValue(1);
    assertThat(commits())
        .extracting(Request::idempotencyKey)
        .hasSize(3)
        .containsOnly(commits().get(0).idempotencyKey());
  }

  /**
   * The group may have evicted the first response, so the retry may conflict with its own writes.
   */
  @Test
  void aConflictAfterAnUnknownOutcomeDoesNotRunTheFunctionAgain() {
    thenValue("1", 7);
    server.thenProblem(504, "outcome_unknown");
    thenConflict();
    thenValue("2", 9);
    thenCommit(WRITTEN);
    assertFails(this::increment, ErrorCode.OUTCOME_UNKNOWN, "possibly by that commit");
    assertThat(runs).hasValue(1);
  }

  @Test
  void aReadOnlyResultIsValidated() {
    thenValue("old", 1);
    thenValue("new", 3);
    thenConflict();
    thenValue("new", 2);
    thenValue("new", 3);
    thenCommit();
    String result = kv.transact(TransactTest::both);
    assertThat(result).isEqualTo("newnew");
  }

  @Test
  void oneGetNeedsNoValidation() {
    thenValue("1", 1);
    boolean exists = kv.transact(txn -> txn.get("a").isPresent());
    assertThat(exists).isTrue();
    assertThat(commits()).isEmpty();
  }

  private static String fail(TransactionContext txn) {
    txn.put("c", bytes("never written"));
    throw new ArithmeticException(both(txn));
  }

  @Test
  void anExceptionIsRethrownOnlyFromConsistentReads() {
    thenValue("old", 1);
    thenValue("new", 3);
    thenConflict();
    thenValue("new", 2);
    thenValue("new", 3);
    thenCommit();
    assertThatThrownBy(() -> kv.transact(TransactTest::fail)).hasMessage("newnew");
    assertThat(commits()).hasSize(2).noneMatch(request -> request.body().contains("put"));
  }

  @Test
  void anExceptionThatCannotBeValidatedIsOnlyNamed() {
    thenValue("old", 1);
    thenValue("new", 3);
    server.thenProblem(403, "permission_denied");
    assertThatThrownBy(() -> kv.transact(TransactTest::fail))
        .isInstanceOf(QuorateException.class)
        .hasMessageContaining("ArithmeticException: oldnew, but its reads could not be validated");
  }

  @Test
  void aReadBeyondTheLimitNamesTheRemedy() {
    for (int i = 0; i < Limits.MAX_TXN_OPERATIONS; i++) {
      server.then(200, "", "ETag", "\"1\"");
    }
    thenCommit();
    assertFails(
        txn ->
            IntStream.rangeClosed(0, Limits.MAX_TXN_OPERATIONS)
                .mapToObj(i -> txn.get("k" + i))
                .toList(),
        ErrorCode.TOO_MANY_OPERATIONS,
        "as one range");
  }

  @Test
  void aRangeBeyondTheLimitIsRejected() {
    thenRows(
        IntStream.rangeClosed(0, Limits.MAX_TXN_RANGE_KEYS)
            .mapToObj(i -> "k" + i)
            .toArray(String[]::new));
    assertFails(txn -> txn.range("k"), ErrorCode.RANGE_TOO_LARGE, "at most 25000 keys");
  }

  @Test
  void aRangeOfLargeValuesIsRejectedBeforeItsNextPage() {
    String row = "{'key':'k%s','value':'" + "v".repeat(1 << 20) + "','mod_revision':5}";
    server.then(
        200,
        json(
            IntStream.range(0, 8)
                .mapToObj(row::formatted)
                .collect(Collectors.joining(",", "{'next_page_token':'t','items':[", "]}"))));
    assertFails(txn -> txn.range("k"), ErrorCode.RANGE_TOO_LARGE, "8 MiB");
  }

  @Test
  void aWriteBeyondTheLimitWritesNothing() {
    assertFails(
        txn -> {
          IntStream.rangeClosed(0, Limits.MAX_TXN_OPERATIONS).forEach(i -> txn.delete("k" + i));
          return "";
        },
        ErrorCode.TOO_MANY_OPERATIONS,
        "write at most 128 keys");
    assertThat(server.requests()).isEmpty();
  }

  @Test
  void aLateWriteIsNotDroppedSilently() {
    TransactionContext leaked = kv.transact(txn -> txn);
    assertThatThrownBy(() -> leaked.delete("a")).isInstanceOf(IllegalStateException.class);
  }
}
