package io.quorate.storage.service.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.ListCatalogRequest;
import io.quorate.model.access.Principal;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.grpc.PublicMethods;
import io.quorate.proto.op.Limits;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.node.NodeCalls.Refused;
import io.quorate.storage.node.TestCluster;
import io.quorate.storage.node.Tokens;
import io.quorate.v1.BatchOperation;
import io.quorate.v1.BatchRequest;
import io.quorate.v1.BatchResponse;
import io.quorate.v1.Compare;
import io.quorate.v1.Condition;
import io.quorate.v1.GetRequest;
import io.quorate.v1.PutRequest;
import io.quorate.v1.TxnDeleteRange;
import io.quorate.v1.TxnGet;
import io.quorate.v1.TxnIncrement;
import io.quorate.v1.TxnOperation;
import io.quorate.v1.TxnPut;
import io.quorate.v1.TxnRequest;
import io.quorate.v1.TxnResponse;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** {@code Kv/Txn} called directly at a storage node. */
class TxnServiceTest extends SingleNodeTest {

  private static ByteString key(String name) {
    return ByteString.copyFromUtf8("{txn}/" + name);
  }

  private static TxnOperation put(String name, String value) {
    return TxnOperation.newBuilder()
        .setPut(TxnPut.newBuilder().setKey(key(name)).setValue(ByteString.copyFromUtf8(value)))
        .build();
  }

  private static TxnOperation increment(String name, long by) {
    return TxnOperation.newBuilder()
        .setIncrement(TxnIncrement.newBuilder().setKey(key(name)).setBy(by))
        .build();
  }

  private static TxnOperation get(String name) {
    return TxnOperation.newBuilder().setGet(TxnGet.newBuilder().setKey(key(name))).build();
  }

  private TxnResponse call(TxnRequest.Builder txn, Map<String, String> token) {
    return cluster.call("n1", PublicMethods.KV_TXN, txn.build(), token);
  }

  private void assertRefused(TxnRequest.Builder txn, String code) {
    assertRefused(PublicMethods.KV_TXN, txn.build(), code);
  }

  @Test
  void comparesAndCommits() {
    Map<String, String> owner = owner();
    TxnRequest.Builder first =
        TxnRequest.newBuilder()
            .addCompares(Compare.newBuilder().setKey(key("a")).setExists(false))
            .addSuccess(put("a", "1"))
            .addSuccess(increment("n", 7))
            .addSuccess(
                TxnOperation.newBuilder()
                    .setDeleteRange(TxnDeleteRange.newBuilder().setPrefix(key("none/"))))
            .addFailure(get("a"))
            .addFailure(get("absent"));

    TxnResponse made = call(first, owner);
    assertThat(made.getSucceeded()).isTrue();
    assertThat(made.getResults(0).getPut().getModRevision()).isEqualTo(made.getRevision());
    assertThat(made.getResults(1).getIncrement().getValue()).isEqualTo(7);
    assertThat(made.getResults(1).getIncrement().getRecord().getVersion()).isEqualTo(1);
    assertThat(made.getResults(2).getDelete().getCount()).isZero();

    TxnResponse again = call(first, owner);
    assertThat(again.getSucceeded()).isFalse();
    assertThat(again.getResults(0).getGet().getKv().getValue().toStringUtf8()).isEqualTo("1");
    assertThat(again.getResults(1).getGet().hasKv()).isFalse();
  }

  @Test
  void aNumberIsNotComparedAsBytes() {
    Map<String, String> owner = owner();
    call(
        TxnRequest.newBuilder().addSuccess(put("nine", "9")).addSuccess(put("text", "many")),
        owner);
    assertThat(holds(atLeast("nine", 9))).isTrue();
    assertThat(holds(atLeast("nine", 10))).isFalse();
    assertThat(holds(atLeast("absent", 0))).isTrue();
    assertThat(holds(atLeast("absent", 1))).isFalse();
    assertThat(holds(atLeast("text", Long.MIN_VALUE))).isFalse();
  }

  private static Compare.Builder atLeast(String name, long number) {
    return Compare.newBuilder()
        .setKey(key(name))
        .setRelation(Compare.Relation.GREATER_OR_EQUAL)
        .setNumber(number);
  }

  private boolean holds(Compare.Builder compare) {
    return call(TxnRequest.newBuilder().addCompares(compare), owner()).getSucceeded();
  }

  @Test
  void aRangeOverAllShardsIsComparedByCountAndDigest() {
    Map<String, String> owner = owner();
    ByteString prefix = ByteString.copyFromUtf8("untagged/");
    TxnRequest.Builder puts = TxnRequest.newBuilder();
    for (int i = 0; i < 8; i++) {
      puts.addSuccessBuilder().getPutBuilder().setKey(ByteString.copyFromUtf8("untagged/" + i));
    }
    call(puts, owner);
    TxnRequest.Builder reads = TxnRequest.newBuilder();
    reads.addSuccessBuilder().getRangeBuilder().setPrefix(prefix);
    reads.addSuccessBuilder().getRangeBuilder().setPrefix(prefix).setLimit(7);
    TxnResponse read = call(reads, owner);
    assertThat(read.getResults(1).getRange().hasDigest()).isFalse();
    Compare.Builder unchanged =
        Compare.newBuilder().setPrefix(prefix).setDigest(read.getResults(0).getRange().getDigest());
    Compare.Builder eight = Compare.newBuilder().setPrefix(prefix).setCount(8);
    assertThat(holds(unchanged)).isTrue();
    assertThat(holds(eight)).isTrue();

    call(TxnRequest.newBuilder().addSuccess(puts.getSuccess(3)), owner);
    assertThat(holds(unchanged)).isFalse();
    assertThat(holds(eight)).isTrue();
  }

  @Test
  void aRangeDeletionIsAudited() {
    Map<String, String> owner = owner();
    call(
        TxnRequest.newBuilder().addSuccess(put("old/a", "1")).addSuccess(put("old/b", "2")), owner);
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    txn.addSuccessBuilder().getDeleteRangeBuilder().setPrefix(key("old/"));

    call(txn, owner);

    ListCatalogRequest lines =
        ListCatalogRequest.newBuilder()
            .setPrefix(CatalogKeys.auditLines(Principal.SYSTEM_TENANT_ID))
            .setLimit(100)
            .build();
    String line =
        TestCluster.eventually(
            30_000,
            "the audit line",
            () ->
                cluster.call("n1", Methods.CATALOG_LIST, lines).getRowsList().stream()
                    .map(row -> row.getRecord().toStringUtf8())
                    .filter(text -> text.contains("kv.delete_range"))
                    .findFirst()
                    .orElseThrow());
    assertThat(line)
        .contains(
            "\"target\":\"prefix/{txn}/old/\"", "\"tenant\":\"default\"", "\"deleted\":\"2\"");
  }

  @Test
  void refusesWithCodes() {
    call(TxnRequest.newBuilder().addSuccess(put("word", "many")), owner());
    assertRefused(TxnRequest.newBuilder().addSuccess(increment("word", 1)), "not_a_counter");
    assertRefused(
        TxnRequest.newBuilder().addCompares(Compare.newBuilder().setKey(key("a"))),
        "compare_invalid");
    assertRefused(
        TxnRequest.newBuilder().addSuccess(TxnOperation.getDefaultInstance()), "operation_unknown");
    TxnRequest.Builder many = TxnRequest.newBuilder();
    for (int i = 0; i < 129; i++) {
      many.addFailure(get("a"));
    }
    assertRefused(many, "too_many_operations");
    assertRefused(
        TxnRequest.newBuilder().addCompares(Compare.newBuilder().setKey(key("a")).setCount(1)),
        "compare_invalid");
    assertRefused(
        TxnRequest.newBuilder()
            .addCompares(Compare.newBuilder().setKey(key("a")).setPrefix(key("a")).setNumber(1)),
        "compare_invalid");
    assertRefused(TxnRequest.newBuilder(), "invalid_argument");
  }

  @Test
  void aRetryWithARequestIdIsAppliedOnce() {
    Map<String, String> owner = owner();
    TxnRequest.Builder txn =
        TxnRequest.newBuilder().addSuccess(increment("once", 1)).setRequestId("first");
    TxnResponse first = call(txn, owner);
    assertThat(call(txn, owner)).isEqualTo(first);
    assertThat(call(txn.setRequestId("second"), owner).getResults(0).getIncrement().getValue())
        .isEqualTo(2);
    assertRefused(
        TxnRequest.newBuilder().addSuccess(increment("once", 2)).setRequestId("first"),
        "idempotency_key_reused");
    assertRefused(
        TxnRequest.newBuilder().addSuccess(increment("once", 2)).setRequestId("a b"),
        "invalid_argument");
  }

  @Test
  void batchesHaveARequestIdToo() {
    Map<String, String> owner = owner();
    PutRequest put =
        PutRequest.newBuilder()
            .setKey(key("batch"))
            .setCondition(Condition.newBuilder().setAbsent(true))
            .build();
    BatchRequest batch =
        BatchRequest.newBuilder()
            .setRequestId("batch")
            .addOperations(BatchOperation.newBuilder().setPut(put))
            .build();
    for (int i = 0; i < 2; i++) {
      BatchResponse answer = cluster.call("n1", PublicMethods.KV_BATCH, batch, owner);
      assertThat(answer.getResults(0).getPut().getVersion()).isEqualTo(1);
    }
    BatchRequest.Builder withOwnId = BatchRequest.newBuilder();
    withOwnId.addOperationsBuilder().setPut(put.toBuilder().setRequestId("own"));
    assertThatThrownBy(() -> batch(withOwnId, owner))
        .isInstanceOfSatisfying(
            Refused.class, e -> assertThat(e.code()).isEqualTo("invalid_argument"));
  }

  @Test
  void anInvalidOperationFailsTheWholeBatch() {
    PutRequest.Builder put = PutRequest.newBuilder().setKey(key("beside-invalid"));
    BatchRequest.Builder batch = BatchRequest.newBuilder();
    batch.addOperationsBuilder().setPut(put);
    batch.addOperationsBuilder().getGetBuilder().setKey(key("k".repeat(Limits.MAX_KEY_BYTES + 1)));

    assertThatThrownBy(() -> batch(batch, owner()))
        .isInstanceOfSatisfying(Refused.class, e -> assertThat(e.code()).isEqualTo("key_too_long"));
    assertThat(call(PublicMethods.KV_PUT, put.build()).getVersion()).isEqualTo(1);
  }

  @Test
  void aGetOfABatchCanBeStaleOrOfAnEarlierRevision() {
    PutRequest.Builder put = PutRequest.newBuilder().setKey(key("earlier"));
    long revision = call(PublicMethods.KV_PUT, put.build()).getModRevision();
    BatchRequest.Builder batch = BatchRequest.newBuilder();
    batch.addOperationsBuilder().getGetBuilder().setKey(put.getKey()).setStale(true);
    batch.addOperationsBuilder().getGetBuilder().setKey(put.getKey()).setRevision(revision);
    batch.addOperationsBuilder().setPut(put);

    BatchResponse response = batch(batch, owner());

    assertThat(response.getResults(0).hasGet()).isTrue();
    assertThat(response.getResults(1).getGet().getKv().getVersion()).isEqualTo(1);
    assertThat(response.getResults(2).getPut().getVersion()).isEqualTo(2);
  }

  @Test
  void aBatchHasABound() {
    Map<String, String> owner = owner();
    BatchOperation get =
        BatchOperation.newBuilder().setGet(GetRequest.newBuilder().setKey(key("x"))).build();
    BatchRequest.Builder batch = BatchRequest.newBuilder();
    for (int i = 0; i < Limits.MAX_BATCH_OPERATIONS; i++) {
      batch.addOperations(get);
    }
    assertThat(batch(batch, owner).getResultsCount()).isEqualTo(Limits.MAX_BATCH_OPERATIONS);
    batch.addOperations(get);
    assertThatThrownBy(() -> batch(batch, owner))
        .hasMessageContaining("at most " + Limits.MAX_BATCH_OPERATIONS)
        .isInstanceOfSatisfying(
            Refused.class, e -> assertThat(e.code()).isEqualTo("invalid_argument"));
  }

  /** Clients reject larger messages unless they are configured otherwise. */
  @Test
  void aBatchOfLargeValuesFitsIntoAResponse() {
    Map<String, String> owner = owner();
    BatchRequest.Builder gets = BatchRequest.newBuilder();
    for (int i = 0; i < 5; i++) {
      PutRequest.Builder put =
          PutRequest.newBuilder()
              .setKey(key("large-" + i))
              .setValue(ByteString.copyFrom(new byte[Limits.MAX_VALUE_BYTES]));
      BatchResponse stored =
          batch(
              BatchRequest.newBuilder().addOperations(BatchOperation.newBuilder().setPut(put)),
              owner);
      assertThat(stored.getResults(0).hasPut()).isTrue();
      gets.addOperations(
          BatchOperation.newBuilder().setGet(GetRequest.newBuilder().setKey(put.getKey())));
    }
    BatchResponse response = batch(gets, owner);
    assertThat(response.getSerializedSize()).isLessThan(4 << 20);
    assertThat(response.getResults(0).getGet().getKv().getValue().size())
        .isEqualTo(Limits.MAX_VALUE_BYTES);
    assertThat(response.getResults(4).getError().getCode()).isEqualTo("overloaded");
  }

  private BatchResponse batch(BatchRequest.Builder batch, Map<String, String> caller) {
    return cluster.call("n1", PublicMethods.KV_BATCH, batch.build(), caller);
  }

  @Test
  void aReaderCannotWrite() {
    Map<String, String> reader = Tokens.bearer(catalog, "reader");
    assertThat(call(TxnRequest.newBuilder().addSuccess(get("x")), reader).getSucceeded()).isTrue();
    TxnRequest.Builder writes = TxnRequest.newBuilder().addFailure(put("x", "1"));
    assertThatThrownBy(() -> call(writes, reader))
        .isInstanceOfSatisfying(
            Refused.class, e -> assertThat(e.code()).isEqualTo("permission_denied"));
  }
}
