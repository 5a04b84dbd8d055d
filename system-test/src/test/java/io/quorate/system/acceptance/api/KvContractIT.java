package io.quorate.system.acceptance.api;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.grpc.Method;
import io.quorate.proto.grpc.PublicMethods;
import io.quorate.proto.op.Limits;
import io.quorate.storage.node.NodeCalls;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.SharedCluster;
import io.quorate.v1.BatchRequest;
import io.quorate.v1.BatchResult;
import io.quorate.v1.DeleteRequest;
import io.quorate.v1.ExpireRequest;
import io.quorate.v1.GetRequest;
import io.quorate.v1.KeyValue;
import io.quorate.v1.PutRequest;
import io.quorate.v1.PutResponse;
import io.quorate.v1.TxnRequest;
import io.quorate.v1.TxnResponse;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The contract of the gRPC service {@code Kv}, which a gateway and a storage node both keep. The
 * last tests pin the two released differences. Requests are in protobuf's text format, and
 * {@code @} stands for the test's own hash tag.
 */
final class KvContractIT {
  enum Server {
    GATEWAY,
    NODE
  }

  @AutoClose private static final NodeCalls CALLS = new NodeCalls("", Optional.empty());
  private static final Duration LEADER_SEARCH = Duration.ofSeconds(30);

  private final DevCluster cluster = SharedCluster.get();
  private final String tag = "contract/{" + UUID.randomUUID() + "}";

  @ParameterizedTest
  @EnumSource
  void aKeyIsWrittenReadAndDeleted(Server server) throws IOException {
    PutResponse first = put(server, "key:'@k' value:'one'");
    PutResponse second = put(server, "key:'@k' value:'two'");

    KeyValue current = get(server, "key:'@k'");
    assertThat(current.getValue()).isEqualTo(copyFromUtf8("two"));
    assertThat(current.getVersion()).isEqualTo(2);
    assertThat(current.getCreateRevision()).isEqualTo(first.getModRevision());
    assertThat(current.getModRevision()).isEqualTo(second.getModRevision());
    assertThat(get(server, "key:'@k' revision:" + first.getModRevision()).getValue())
        .isEqualTo(copyFromUtf8("one"));
    assertThat(get(server, "key:'@k' keys_only:true").getValue()).isEqualTo(ByteString.EMPTY);

    assertThat(delete(server, "key:'@k'")).isTrue();
    assertThat(delete(server, "key:'@k'")).isFalse();
    assertThat(codeOf(() -> get(server, "key:'@k'"))).isEqualTo("not_found");
  }

  @ParameterizedTest
  @EnumSource
  void aWriteAppliesOnlyIfItsConditionHolds(Server server) throws IOException {
    long revision = put(server, "key:'@k' condition{absent:true}").getModRevision();

    for (String failing :
        List.of(
            "key:'@k' condition{absent:true}",
            "key:'@other' condition{exists:true}",
            "key:'@k' condition{mod_revision:" + (revision + 1) + "}")) {
      assertThat(codeOf(() -> put(server, failing))).as(failing).isEqualTo("precondition_failed");
    }
    assertThat(delete(server, "key:'@k' condition{mod_revision:" + revision + "}")).isTrue();
  }

  @ParameterizedTest
  @EnumSource
  void aTtlIsSetAndRemoved(Server server) throws IOException {
    var _ = put(server, "key:'@k'");

    expire(server, "key:'@k' ttl_ms:3600000");
    assertThat(get(server, "key:'@k'").getExpiresInMs()).isBetween(1L, 3_601_000L);
    expire(server, "key:'@k' persist:true");
    assertThat(get(server, "key:'@k'").hasExpiresInMs()).isFalse();
    assertThat(codeOf(() -> expire(server, "key:'@k'"))).isEqualTo("ttl_invalid");
  }

  @ParameterizedTest
  @EnumSource
  void eachOperationOfABatchHasItsOwnResult(Server server) throws IOException {
    var _ = put(server, "key:'@text' value:'a'");

    List<BatchResult> results =
        batch(
            server,
            """
            operations{increment{key:'@count' by:-4}}
            operations{append{key:'@text' value:'b'}}
            operations{increment{key:'@text' by:1}}
            operations{put{key:'@text' condition{absent:true}}}
            operations{delete{key:'@absent'}}
            operations{get{key:'@absent'}}
            """);

    assertThat(results.get(0).getIncrement().getValue()).isEqualTo(-4);
    assertThat(results.get(1).getPut().getVersion()).isEqualTo(2);
    assertThat(results)
        .map(result -> result.getError().getCode())
        .containsExactly("", "", "not_a_counter", "precondition_failed", "", "not_found");
    assertThat(get(server, "key:'@text'").getValue()).isEqualTo(copyFromUtf8("ab"));
  }

  @ParameterizedTest
  @EnumSource
  void aTransactionRunsTheBranchThatItsComparisonsSelect(Server server) throws IOException {
    String request =
        """
        compares{key:'@k' exists:false}
        success{put{key:'@k' value:'v'}} success{increment{key:'@count' by:2}}
        failure{range{prefix:'@'}}
        """;

    TxnResponse first = txn(server, request);
    TxnResponse second = txn(server, request);

    assertThat(first.getSucceeded()).isTrue();
    assertThat(first.getResults(1).getIncrement().getValue()).isEqualTo(2);
    assertThat(second.getSucceeded()).isFalse();
    assertThat(second.getResults(0).getRange().getCount()).isEqualTo(2);
  }

  @ParameterizedTest
  @EnumSource
  void aRetryAtTheOtherKindOfServerIsNotAppliedAgain(Server server) throws IOException {
    Server other = server == Server.GATEWAY ? Server.NODE : Server.GATEWAY;
    String id = " request_id:'" + UUID.randomUUID();
    String put = "key:'@k' ttl_ms:3600000" + id + "-put'";
    String batch = "operations{increment{key:'@count' by:1}}" + id + "-batch'";
    String txn = "success{increment{key:'@count' by:1}}" + id + "-txn'";

    assertThat(put(server, put)).isEqualTo(put(other, put));
    assertThat(batch(server, batch)).isEqualTo(batch(other, batch));
    assertThat(txn(server, txn)).isEqualTo(txn(other, txn));
    assertThat(get(server, "key:'@count'").getValue()).isEqualTo(copyFromUtf8("2"));
  }

  @Test
  void bothRejectAnInvalidRequestWithTheSameWords() {
    for (String put :
        List.of(
            "key:''",
            "key:'@" + "k".repeat(Limits.MAX_KEY_BYTES) + "'",
            "key:'@k' ttl_ms:1",
            "key:'@k' condition{absent:false}",
            "key:'@k' condition{mod_revision:0}")) {
      assertThat(wordsOf(() -> put(Server.NODE, put)))
          .as(put)
          .isEqualTo(wordsOf(() -> put(Server.GATEWAY, put)));
    }
    for (String txn :
        List.of(
            "success{}",
            "compares{key:'@k'}",
            "success{delete_range{}}",
            "success{expire{key:'@k'}}",
            "failure{conditional{write{put{key:'@k'}} condition{absent:true}}}")) {
      assertThat(wordsOf(() -> txn(Server.NODE, txn)))
          .as(txn)
          .isEqualTo(wordsOf(() -> txn(Server.GATEWAY, txn)));
    }
  }

  @Test
  void anInvalidOperationFailsAWholeBatch() throws IOException {
    String request = "operations{put{key:'@k'}} operations{put{key:'@other' ttl_ms:1}}";

    assertThat(codeOf(() -> batch(Server.GATEWAY, request))).isEqualTo("ttl_invalid");
    assertThat(codeOf(() -> batch(Server.NODE, request))).isEqualTo("ttl_invalid");
    assertThat(put(Server.GATEWAY, "key:'@k'").getVersion()).isEqualTo(1);
  }

  @Test
  void onlyANodeReadsAnEarlierRevisionInABatch() throws IOException {
    long revision = put(Server.GATEWAY, "key:'@k' value:'old'").getModRevision();
    var _ = put(Server.GATEWAY, "key:'@k' value:'new'");
    String request = "operations{get{key:'@k' revision:" + revision + "}}";

    assertThat(codeOf(() -> batch(Server.GATEWAY, request))).isEqualTo("invalid_argument");
    assertThat(batch(Server.NODE, request).get(0).getGet().getKv().getValue())
        .isEqualTo(copyFromUtf8("old"));
  }

  private KeyValue get(Server server, String text) throws IOException {
    return call(server, PublicMethods.KV_GET, parse(text, GetRequest.class)).getKv();
  }

  private PutResponse put(Server server, String text) throws IOException {
    return call(server, PublicMethods.KV_PUT, parse(text, PutRequest.class));
  }

  private boolean delete(Server server, String text) throws IOException {
    return call(server, PublicMethods.KV_DELETE, parse(text, DeleteRequest.class)).getDeleted();
  }

  private void expire(Server server, String text) throws IOException {
    var _ = call(server, PublicMethods.KV_EXPIRE, parse(text, ExpireRequest.class));
  }

  private List<BatchResult> batch(Server server, String text) throws IOException {
    return call(server, PublicMethods.KV_BATCH, parse(text, BatchRequest.class)).getResultsList();
  }

  private TxnResponse txn(Server server, String text) throws IOException {
    return call(server, PublicMethods.KV_TXN, parse(text, TxnRequest.class));
  }

  private <Q extends Message> Q parse(String text, Class<Q> type) throws IOException {
    return TextFormat.parse(text.replace("@", tag), type);
  }

  private static NodeCalls.Refused rejection(Executable call) {
    return assertThrows(NodeCalls.Refused.class, call);
  }

  /** The code, the status and the message, without the trailers that differ between calls. */
  private static String wordsOf(Executable call) {
    NodeCalls.Refused refused = rejection(call);
    return refused.code() + " " + refused.getMessage().replace(refused.trailers.toString(), "");
  }

  private static String codeOf(Executable call) {
    return rejection(call).code();
  }

  /** Tries the nodes in turn, since only the group's leader serves the request. */
  private <Q, R> R call(Server server, Method<Q, R> method, Q request) throws IOException {
    Map<String, String> token = Map.of("authorization", cluster.session().authorization());
    if (server == Server.GATEWAY) {
      return CALLS.call(cluster.url().getAuthority(), method, request, token);
    }
    Instant deadline = Instant.now().plus(LEADER_SEARCH);
    for (int attempt = 0; ; attempt++) {
      try {
        return CALLS.call(cluster.address("n" + (attempt % 3 + 1)), method, request, token);
      } catch (NodeCalls.Refused e) {
        if (!e.code().equals(ErrorCode.NOT_LEADER.code()) || Instant.now().isAfter(deadline)) {
          throw e;
        }
      }
    }
  }
}
