package io.quorate.gateway.etcd;

import static io.quorate.gateway.etcd.TxnRulesTest.txn;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.quorate.etcd.v3.TxnRequest;
import io.quorate.etcd.v3.TxnResponse;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Compare;
import io.quorate.proto.op.Compare.Field;
import io.quorate.proto.op.Compare.Relation;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.RangeQuery;
import io.quorate.proto.op.StepResult;
import io.quorate.proto.op.Txn;
import io.quorate.proto.op.TxnStep;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class TxnTranslationTest {
  private static final byte[] A = {'a'};
  private static final byte[] C = {'c'};
  private static final TxnTranslation PLAIN = new TxnTranslation(Map.of());

  static Stream<Arguments> comparisons() {
    return Stream.of(
        arguments(
            "target:VALUE result:NOT_EQUAL value:'c'",
            new Compare.OfValue(A, Relation.NOT_EQUAL, C)),
        arguments(
            "target:VERSION version:2", new Compare.OfNumber(A, Field.VERSION, Relation.EQUAL, 2)),
        arguments(
            "target:CREATE result:LESS create_revision:3",
            new Compare.OfNumber(A, Field.CREATE_REVISION, Relation.LESS, 3)),
        arguments(
            "target:MOD version:2", new Compare.OfNumber(A, Field.MOD_REVISION, Relation.EQUAL, 0)),
        arguments(
            "target:LEASE result:GREATER lease:-1",
            new Compare.OfNumber(A, Field.LEASE, Relation.GREATER_OR_EQUAL, 0)),
        arguments("target:LEASE lease:-1", new Compare.OfNumber(A, Field.LEASE, Relation.LESS, 0)),
        arguments(
            "range_end:'c'",
            new Compare.OfRange(new Compare.OfNumber(A, Field.VERSION, Relation.EQUAL, 0), C)));
  }

  @ParameterizedTest
  @MethodSource
  void comparisons(String fields, Compare expected) throws Exception {
    assertSame(
        PLAIN.txn(txn("compare{key:'a' " + fields + "}")),
        new Txn(List.of(expected), List.of(), List.of()));
  }

  static Stream<Arguments> operations() {
    TxnStep put = new TxnStep.Put(A, C, Lifetime.ofLease(7));
    TxnStep range = new TxnStep.Range(RangeQuery.of(A, C, RangeQuery.NO_LIMIT, false, false));
    return Stream.of(
        arguments("put{key:'a' value:'c' lease:7}", put),
        arguments(
            "put{key:'a' value:'c' lease:7 prev_kv:true}", nested(new TxnStep.Get(A, false), put)),
        arguments("put{key:'a' value:'c' ignore_lease:true}", new TxnStep.Update(A, C, null)),
        arguments(
            "put{key:'a' lease:7 ignore_value:true}",
            new TxnStep.Update(A, null, Lifetime.ofLease(7))),
        arguments("put{key:'a' lease:-1}", new TxnStep.Fail(ErrorCode.LEASE_NOT_FOUND)),
        arguments("delete_range{key:'a'}", new TxnStep.Delete(A)),
        arguments(
            "delete_range{key:'a' range_end:'\\0'}", new TxnStep.DeleteRange(A, new byte[0], true)),
        arguments(
            "delete_range{key:'a' range_end:'c' prev_kv:true}",
            nested(range, new TxnStep.DeleteRange(A, C, true))),
        arguments("txn{success{range{key:'a' range_end:'c'}}}", nested(range)));
  }

  @ParameterizedTest
  @MethodSource
  void operations(String operation, TxnStep expected) throws Exception {
    assertSame(
        PLAIN.txn(txn("failure{" + operation + "}")),
        new Txn(List.of(), List.of(), List.of(expected)));
  }

  @Test
  void aFailedReadOfThePastFailsOnlyItsBranch() throws Exception {
    TxnRequest request = txn("failure{range{key:'a' revision:3}}");
    var translation =
        new TxnTranslation(
            Map.of(
                request.getFailure(0).getRequestRange(),
                Future.failedFuture(ErrorCode.REVISION_COMPACTED.error("gone"))));

    assertSame(
        translation.txn(request),
        new Txn(List.of(), List.of(), List.of(new TxnStep.Fail(ErrorCode.REVISION_COMPACTED))));
  }

  @ParameterizedTest
  @CsvSource({"0, 9", "1, 8"})
  void headersHaveTheNewRevisionFromTheFirstChangeOn(long deleted, long revisionBefore)
      throws Exception {
    StepResult rows = new StepResult.Rows(0, false, List.of());
    TxnResponse.Builder response =
        PLAIN.response(
            txn("success{range{key:'a'}} success{delete_range{key:'a'}} success{range{key:'a'}}"),
            new Outcome.Committed(true, 9, List.of(rows, new StepResult.Deleted(deleted), rows)));

    assertThat(response.getResponses(0).getResponseRange().getHeader().getRevision())
        .isEqualTo(revisionBefore);
    assertThat(response.getResponses(1).getResponseDeleteRange().getDeleted()).isEqualTo(deleted);
    assertThat(response.getResponses(2).getResponseRange().getHeader().getRevision()).isEqualTo(9);
  }

  @Test
  void aPutReturnsItsPreviousValue() throws Exception {
    StepResult both =
        new StepResult.Nested(
            true,
            List.of(new StepResult.Got(new Entry(A, C, 5, 4, 2)), new StepResult.Written(4, 3)));

    var previous =
        PLAIN
            .response(
                txn("failure{put{key:'a' prev_kv:true}}"),
                new Outcome.Committed(false, 9, List.of(both)))
            .getResponses(0)
            .getResponsePut()
            .getPrevKv();

    assertThat(previous.getValue().toByteArray()).isEqualTo(C);
    assertThat(previous.getModRevision()).isEqualTo(5);
  }

  private static TxnStep nested(TxnStep... steps) {
    return new TxnStep.Nested(new Txn(List.of(), List.of(steps), List.of()));
  }

  private static void assertSame(Txn actual, Txn expected) {
    assertThat(actual).usingRecursiveComparison().isEqualTo(expected);
  }
}
