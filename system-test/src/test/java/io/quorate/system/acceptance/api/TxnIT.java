package io.quorate.system.acceptance.api;

import static io.quorate.system.acceptance.api.ProblemAssertions.expectProblem;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.quorate.client.KeyValue;
import io.quorate.client.Kv;
import io.quorate.client.QuorateClient;
import io.quorate.client.RetryPolicy;
import io.quorate.client.TransactionContext;
import io.quorate.proto.grpc.PublicMethods;
import io.quorate.storage.node.NodeCalls;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.KvApi;
import io.quorate.system.harness.SharedCluster;
import io.quorate.system.harness.http.Response;
import io.quorate.v1.BatchRequest;
import io.quorate.v1.BatchResponse;
import io.quorate.v1.TxnConditional;
import io.quorate.v1.TxnRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Transactions, counters and appends: what docs/reference/API.md promises. */
@Order(15)
@ExtendWith(SharedCluster.class)
final class TxnIT {
  private static final byte[] NONE = {};

  private static final int USERS = 8;

  private final DevCluster cluster;
  @AutoClose private final KvApi http;

  /** Keys with one tag are of one shard. */
  private final String tag = "{txn-" + UUID.randomUUID() + "}";

  /** The keys with this prefix have no tag, so they are spread over the groups. */
  private final String users = "users-" + UUID.randomUUID() + "/";

  TxnIT(DevCluster cluster) {
    this.cluster = cluster;
    http = new KvApi(cluster);
  }

  /** Single quotes stand for double ones, {@code @} for the tag. */
  private Response txn(String body) throws IOException {
    return post("/v1/txn", body);
  }

  private Response post(String path, String body, String... headers) throws IOException {
    return http.postJson(path, body.replace('\'', '"').replace("@", tag), headers);
  }

  private JsonNode committed(String body) throws IOException {
    return txn(body).expect(200).json();
  }

  private Response key(String method, String name, String query, String body, String... headers)
      throws IOException {
    String target = "/v1/kv/" + tag.replace("{", "%7B").replace("}", "%7D") + name + query;
    return http.send(method, target, body.getBytes(StandardCharsets.UTF_8), headers);
  }

  @Test
  void theSameOperationsWorkInABatchAndInATransaction() throws IOException {
    String operations =
        """
        [{'put':{'key':'@#/a','value':'x','if_absent':true}},
         {'increment':{'key':'@#/n','by':5,'if_absent':true}},
         {'append':{'key':'@#/log','value':'made;'}}]\
        """;
    String batch = "{'operations':" + operations.replace('#', 'b') + "}";
    JsonNode first = post("/v1/batch", batch).expect(200).json().required("results");
    assertThat(first.findValuesAsText("status")).containsExactly("201", "201", "201");
    assertThat(first.get(1).required("value").asLong()).isEqualTo(5);
    JsonNode second = post("/v1/batch", batch).expect(200).json().required("results");
    assertThat(second.findValuesAsText("status")).containsExactly("412", "412", "200");
    assertThat(second.get(1).required("current_revision"))
        .isEqualTo(first.get(1).required("mod_revision"));
    JsonNode read =
        post("/v1/batch", "{'operations':[{'get':{'key':'@b/a','keys_only':true}}]}")
            .expect(200)
            .json();
    assertThat(read.findValuesAsText("version")).containsExactly("1");
    assertThat(read.findValues("value")).isEmpty();

    String txn = "{'success':" + operations.replace('#', 't') + "}";
    assertThat(committed(txn).required("succeeded").asBoolean()).isTrue();
    assertThat(committed(txn).required("succeeded").asBoolean()).isFalse();
    assertThat(committed("{'success':[{'get':{'key':'@t/log'}}]}").findValuesAsText("value"))
        .containsExactly("made;");
  }

  @Test
  void grpcHasTheSameOperations() throws IOException {
    ByteString key = ByteString.copyFromUtf8(tag + "n");
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    TxnConditional.Builder create = txn.addSuccessBuilder().getConditionalBuilder();
    create.getConditionBuilder().setAbsent(true);
    create.getWriteBuilder().getIncrementBuilder().setKey(key).setBy(4);
    BatchRequest.Builder batch = BatchRequest.newBuilder();
    batch
        .addOperationsBuilder()
        .getAppendBuilder()
        .setKey(key)
        .setValue(ByteString.copyFromUtf8("0"));
    batch.addOperationsBuilder().getIncrementBuilder().setKey(key).setBy(2);

    String gateway = cluster.url().getAuthority();
    Map<String, String> token = Map.of("authorization", cluster.session().authorization());
    try (NodeCalls grpc = new NodeCalls("", Optional.empty())) {
      assertThat(grpc.call(gateway, PublicMethods.KV_TXN, txn.build(), token).getSucceeded())
          .isTrue();
      assertThat(grpc.call(gateway, PublicMethods.KV_TXN, txn.build(), token).getSucceeded())
          .isFalse();
      BatchResponse response = grpc.call(gateway, PublicMethods.KV_BATCH, batch.build(), token);
      assertThat(response.getResults(0).getPut().getVersion()).isEqualTo(2);
      assertThat(response.getResults(1).getIncrement().getValue()).isEqualTo(42);
    }
  }

  @Test
  void aConditionInATransactionHasOneRevisionAndBelongsToSuccess() throws IOException {
    long revision = key("PUT", "k", "", "v").etagRevision();
    String delete = "[{'delete':{'key':'@k','if_match':[%s]}}]}";
    assertThat(txn("{'failure':" + delete.formatted(revision)).status()).isEqualTo(400);
    assertThat(txn("{'success':" + delete.formatted(revision + ",1")).status()).isEqualTo(400);
    assertThat(
            committed("{'success':" + delete.formatted(revision + 1))
                .required("succeeded")
                .asBoolean())
        .isFalse();
    assertThat(committed("{'success':" + delete.formatted(revision)).findValuesAsText("deleted"))
        .containsExactly("1");
  }

  @Test
  void aTransactionComparesAndThenChangesAllAtOnce() throws IOException {
    JsonNode made =
        committed(
            """
            {'compare':[{'key':'@state','exists':false}],
             'success':[{'put':{'key':'@state','value':'open'}},
                        {'increment':{'key':'@n','by':5}},
                        {'append':{'key':'@log','value':'made;'}},
                        {'get':{'key':'@state'}}]}\
            """);
    assertThat(made.required("succeeded").asBoolean()).isTrue();
    long revision = made.required("revision").asLong();
    JsonNode results = made.required("results");
    assertThat(results.get(0).required("put").required("version").asInt()).isEqualTo(1);
    assertThat(results.get(1).required("increment").required("value").asLong()).isEqualTo(5);
    assertThat(results.get(2).required("append").required("mod_revision").asLong())
        .isEqualTo(revision);
    assertThat(results.get(3).required("get").required("value").asText()).isEqualTo("open");
    assertThat(key("GET", "n", "", "").etagRevision()).isEqualTo(revision);

    JsonNode again =
        committed(
            """
            {'compare':[{'key':'@state','value':'open'},{'key':'@n','op':'>','version':1}],
             'success':[{'put':{'key':'@state','value':'paid'}}],
             'failure':[{'get':{'key':'@absent'}},{'delete':{'key':'@log'}},
                        {'delete_range':{'prefix':'@none'}}]}\
            """);
    assertThat(again.required("succeeded").asBoolean()).isFalse();
    assertThat(again.required("results").get(0).required("get").isNull()).isTrue();
    assertThat(again.required("results").get(1).required("delete").required("deleted").asInt())
        .isEqualTo(1);
    assertThat(
            again.required("results").get(2).required("delete_range").required("deleted").asInt())
        .isZero();
    assertThat(key("GET", "state", "", "").text()).isEqualTo("open");
    assertThat(key("GET", "log", "", "").status()).isEqualTo(404);
  }

  private String balance(int user) {
    return users + user + "/balance";
  }

  private void openAccounts(String amount) throws IOException {
    for (int user = 0; user < USERS; user++) {
      http.put(balance(user), amount);
    }
  }

  @ParameterizedTest
  @EnumSource(Transfers.Api.class)
  void anyTwoUsersCanTransferButNotOverdraw(Transfers.Api api) throws Exception {
    openAccounts("79");
    try (Transfers transfers = new Transfers(cluster)) {
      for (int from = 0; from < USERS; from++) {
        for (int to = from + 1; to < USERS; to++) {
          assertThat(transfers.transfer(api, balance(from), balance(to), 10))
              .as("from %s to %s", from, to)
              .isTrue();
        }
      }
      // As bytes, 9 would cover 10, and 109 would not cover 20.
      assertThat(transfers.transfer(api, balance(0), balance(7), 10)).isFalse();
      assertThat(transfers.transfer(api, balance(5), balance(7), 20)).isTrue();
    }
    assertThat(http.scan(users).values())
        .containsExactly("9", "29", "49", "69", "89", "89", "129", "169");
  }

  @Test
  void eachResultHasItsKeysModRevisionAndARetryGetsTheSame() throws IOException {
    String body =
        IntStream.range(0, 32)
            .mapToObj(user -> "{'increment':{'key':'" + balance(user) + "'}}")
            .collect(Collectors.joining(",", "{'success':[", "]}"));
    String id = UUID.randomUUID().toString();
    JsonNode first = post("/v1/txn", body, "Idempotency-Key", id).expect(200).json();
    assertThat(post("/v1/txn", body, "Idempotency-Key", id).json()).isEqualTo(first);
    assertThat(first.required("transaction_id").asLong()).isPositive();
    for (int user = 0; user < 32; user++) {
      Response stored = http.send("GET", "/v1/kv/" + balance(user), NONE);
      assertThat(stored.text()).isEqualTo("1");
      assertThat(first.required("results").get(user).at("/increment/mod_revision").asLong())
          .isEqualTo(stored.etagRevision());
    }
    assertThat(committed("{'success':[{'increment':{'key':'@n'}}]}").has("transaction_id"))
        .isFalse();
  }

  @Test
  void aDigestNoticesAnAddedKeyAndADeletedOne() throws IOException {
    openAccounts("1");
    JsonNode ranges =
        committed(
            "{'success':[{'range':{'prefix':'%1$s'}},{'range':{'prefix':'%1$s','limit':1}}]}"
                .formatted(users));
    assertThat(ranges.at("/results/1/range").has("digest")).isFalse();
    String unchanged = "'digest':'" + ranges.requiredAt("/results/0/range/digest").asText() + "'";
    assertThat(holdsForUsers(unchanged)).isTrue();
    assertThat(holdsForUsers("'count':8")).isTrue();

    http.put(balance(USERS), "1");
    assertThat(holdsForUsers(unchanged)).isFalse();
    assertThat(holdsForUsers("'op':'<=','count':8")).isFalse();
    http.send("DELETE", "/v1/kv/" + balance(0), NONE).expect(204);
    assertThat(holdsForUsers(unchanged)).isFalse();
    assertThat(holdsForUsers("'count':8")).isTrue();
  }

  private boolean holdsForUsers(String target) throws IOException {
    return committed("{'compare':[{'prefix':'" + users + "'," + target + "}]}")
        .required("succeeded")
        .asBoolean();
  }

  @Test
  void concurrentFunctionsKeepTheTotal() throws Exception {
    openAccounts("100");
    ExecutorService threads = Executors.newCachedThreadPool();
    try (QuorateClient client = cluster.client("default")) {
      List<Callable<List<Long>>> workers = new ArrayList<>();
      for (int i = 0; i < 4; i++) {
        SplittableRandom random = new SplittableRandom(i);
        workers.add(() -> transferAndAudit(client.kv(), random));
      }
      for (Future<List<Long>> totals :
          threads.invokeAll(workers, Await.PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
        assertThat(totals.get()).containsOnly(800L);
      }
      assertThat(http.scan(users).values().stream().mapToLong(Long::parseLong).sum())
          .isEqualTo(800);
      assertThat(client.kv().get(tag + "transfers").map(KeyValue::valueText)).hasValue("40");
    } finally {
      threads.shutdownNow();
    }
  }

  /** Returns the totals that it has read between its transfers. */
  private List<Long> transferAndAudit(Kv kv, SplittableRandom random) {
    RetryPolicy patient = new RetryPolicy(1_000, Duration.ofMillis(5), Duration.ofMillis(200));
    List<Long> totals = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      String from = balance(random.nextInt(USERS));
      String to = balance(random.nextInt(USERS));
      var _ =
          kv.transact(
              patient,
              txn -> {
                add(txn, from, -7);
                add(txn, to, 7);
                add(txn, tag + "transfers", 1);
                return true;
              });
      totals.add(
          kv.transact(patient, txn -> txn.range(users).stream().mapToLong(TxnIT::number).sum()));
      totals.add(
          kv.transact(
              patient,
              txn ->
                  IntStream.range(0, USERS)
                      .mapToLong(user -> number(txn.get(balance(user)).orElseThrow()))
                      .sum()));
    }
    return totals;
  }

  private static void add(TransactionContext txn, String key, long amount) {
    long sum = txn.get(key).map(TxnIT::number).orElse(0L) + amount;
    txn.put(key, Long.toString(sum).getBytes(StandardCharsets.UTF_8));
  }

  private static long number(KeyValue record) {
    return Long.parseLong(record.valueText());
  }

  @Test
  void aGetOfTheKeyOnlyHasNoValue() throws IOException {
    key("PUT", "k", "", "v");
    JsonNode found =
        committed("{'success':[{'get':{'key':'@k','keys_only':true}},{'get':{'key':'@k'}}]}")
            .required("results");
    assertThat(found.get(0).required("get").has("value")).isFalse();
    assertThat(found.get(0).required("get").required("version").asInt()).isEqualTo(1);
    assertThat(found.get(1).required("get").required("value").asText()).isEqualTo("v");
  }

  @Test
  void whatIsWrongHasItsOwnCodeAndChangesNothing() throws IOException {
    key("PUT", "word", "", "many");
    String put = "{'put':{'key':'@a','value':'1'}}";
    assertThat(
            expectProblem(
                txn("{'success':[" + put + ",{'increment':{'key':'@word'}}]}"),
                409,
                "not_a_counter"))
        .contains("success 1", "nothing was changed");
    assertThat(key("GET", "a", "", "").status()).isEqualTo(404);
    expectProblem(txn("{'compare':[{'key':'@a'}]}"), 400, "compare_invalid");
    expectProblem(txn("{'compare':[{'key':'@a','op':'~','version':1}]}"), 400, "compare_invalid");
    expectProblem(txn("{'compare':[{'key':'@a','op':'<','exists':true}]}"), 400, "compare_invalid");
    assertThat(
            expectProblem(
                txn("{'success':[" + put + ",{'merge':{'key':'@a'}}]}"), 400, "operation_unknown"))
        .contains("success 1");
    String many = IntStream.range(0, 129).mapToObj(i -> put).collect(Collectors.joining(","));
    expectProblem(txn("{'failure':[" + many + "]}"), 400, "too_many_operations");
    assertThat(
            expectProblem(
                txn("{'compare':[{'key':'@a','op':'>=','value':10}]}"), 400, "invalid_argument"))
        .contains("compares bytes", "'number'");
    expectProblem(txn("{}"), 400, "invalid_argument");
    expectProblem(txn("{'then':[]}"), 400, "invalid_argument");
    expectProblem(
        http.send("POST", "/v1/txn", "{}".getBytes(StandardCharsets.UTF_8)),
        415,
        "unsupported_media_type");
    expectProblem(http.send("GET", "/v1/txn", NONE), 405, "method_not_allowed");
  }

  @Test
  void countersCount() throws IOException {
    Response first = key("POST", "hits", "?op=increment", "");
    assertThat(first.status()).isEqualTo(201);
    assertThat(first.text()).isEqualTo("1");
    assertThat(first.header("content-type")).contains("text/plain; charset=utf-8");
    Response second = key("POST", "hits", "?op=increment&by=-43", "");
    assertThat(second.status()).isEqualTo(200);
    assertThat(second.text()).isEqualTo("-42");
    assertThat(second.etagRevision()).isGreaterThan(first.etagRevision());
    assertThat(key("GET", "hits", "", "").text()).isEqualTo("-42");
    String max = Long.toString(Long.MAX_VALUE);
    expectProblem(key("POST", "hits", "?op=increment&by=-" + max, ""), 409, "counter_overflow");
    key("PUT", "word", "", "many");
    expectProblem(key("POST", "word", "?op=increment", ""), 409, "not_a_counter");
    expectProblem(key("POST", "hits", "?op=increment&by=1.5", ""), 400, "invalid_argument");
    expectProblem(key("POST", "hits", "?op=increment", "5"), 400, "invalid_argument");
    expectProblem(key("POST", "hits", "?op=double", ""), 400, "operation_unknown");
    expectProblem(key("POST", "hits", "", ""), 400, "operation_unknown");
  }

  @Test
  void appendsAppendUnderConditions() throws IOException {
    assertThat(key("POST", "log", "?op=append", "one,", "If-None-Match", "*").status())
        .isEqualTo(201);
    expectProblem(
        key("POST", "log", "?op=append", "x", "If-None-Match", "*"), 412, "precondition_failed");
    Response second = key("POST", "log", "?op=append", "two", "If-Match", "*");
    assertThat(second.status()).isEqualTo(200);
    String tagOfSecond = '"' + Long.toString(second.etagRevision()) + '"';
    assertThat(key("POST", "log", "?op=append", ".", "If-Match", tagOfSecond).status())
        .isEqualTo(200);
    Response stale = key("POST", "log", "?op=append", ".", "If-Match", tagOfSecond);
    expectProblem(stale, 412, "precondition_failed");
    assertThat(stale.json().required("current_revision").asLong())
        .isGreaterThan(second.etagRevision());
    assertThat(key("GET", "log", "", "").text()).isEqualTo("one,two.");
  }

  @Test
  void aRepeatUnderAnIdempotencyKeyIsAnsweredTheSameAndDoesNothing() throws IOException {
    String id = UUID.randomUUID().toString();
    Response first = key("POST", "once", "?op=increment", "", "Idempotency-Key", id);
    Response again = key("POST", "once", "?op=increment", "", "Idempotency-Key", id);
    assertThat(again.status()).isEqualTo(first.status());
    assertThat(again.text()).isEqualTo("1");
    assertThat(again.etagRevision()).isEqualTo(first.etagRevision());
    assertThat(key("GET", "once", "", "").text()).isEqualTo("1");

    expectProblem(
        key("POST", "once", "?op=increment&by=2", "", "Idempotency-Key", id),
        422,
        "idempotency_key_reused");
    String put = UUID.randomUUID().toString();
    assertThat(key("PUT", "p", "", "1", "If-None-Match", "*", "Idempotency-Key", put).status())
        .isEqualTo(201);
    key("PUT", "p", "", "2");
    assertThat(key("PUT", "p", "", "1", "If-None-Match", "*", "Idempotency-Key", put).status())
        .isEqualTo(201);
    assertThat(key("GET", "p", "", "").text()).isEqualTo("2");
    String delete = UUID.randomUUID().toString();
    assertThat(key("DELETE", "p", "", "", "Idempotency-Key", delete).status()).isEqualTo(204);
    key("PUT", "p", "", "3");
    assertThat(key("DELETE", "p", "", "", "Idempotency-Key", delete).status()).isEqualTo(204);
    assertThat(key("GET", "p", "", "").text()).isEqualTo("3");
    expectProblem(key("PUT", "p", "", "4", "Idempotency-Key", "a b"), 400, "invalid_argument");
  }

  @Test
  void batchesAndTransactionsHaveIdempotencyKeysToo() throws IOException {
    String id = UUID.randomUUID().toString();
    String body =
        "{'operations':[{'put':{'key':'@b','value':'1','if_absent':true}},"
            + "{'put':{'key':'@c','value':'1','if_absent':true}}]}";
    for (int i = 0; i < 2; i++) {
      Response answer = post("/v1/batch", body, "Idempotency-Key", id);
      for (JsonNode result : answer.json().required("results")) {
        assertThat(result.required("status").asInt()).as("attempt %d", i).isEqualTo(201);
      }
    }
    String append = "{'success':[{'append':{'key':'@list','value':'x'}},{'get':{'key':'@list'}}]}";
    String first = post("/v1/txn", append, "Idempotency-Key", "t" + id).text();
    assertThat(post("/v1/txn", append, "Idempotency-Key", "t" + id).text()).isEqualTo(first);
    assertThat(key("GET", "list", "", "").text()).isEqualTo("x");
  }
}
