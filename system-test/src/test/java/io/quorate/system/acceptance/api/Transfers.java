package io.quorate.system.acceptance.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.cli.ExitCode;
import io.quorate.client.Kv;
import io.quorate.client.QuorateClient;
import io.quorate.client.Transaction;
import io.quorate.proto.grpc.GrpcTrailers;
import io.quorate.proto.grpc.PublicMethods;
import io.quorate.proto.op.Compare.Relation;
import io.quorate.storage.node.NodeCalls;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.KvApi;
import io.quorate.v1.Compare;
import io.quorate.v1.TxnRequest;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Transfers an amount between two keys if the first covers it, through each API. For one thread.
 */
final class Transfers implements AutoCloseable {
  enum Api {
    HTTP,
    GRPC,
    GRPC_AT_A_NODE,
    JAVA,
    JAVA_DIRECT,
    CLI
  }

  private final DevCluster cluster;
  private final KvApi http;
  private final NodeCalls grpc = new NodeCalls("", Optional.empty());
  private final QuorateClient client;
  private final QuorateClient direct;

  Transfers(DevCluster cluster) {
    this.cluster = cluster;
    http = new KvApi(cluster);
    client = cluster.client("default");
    direct = QuorateClient.builder(cluster.url()).direct().timeout(Await.PATIENCE).build();
    var _ = direct.auth().login("default", "admin", cluster.password());
  }

  /** Returns whether the amount was transferred. */
  boolean transfer(Api api, String from, String to, long amount) throws Exception {
    return switch (api) {
      case HTTP -> byHttp(from, to, amount);
      case GRPC -> byGrpc(cluster.url().getAuthority(), request(from, to, amount));
      case GRPC_AT_A_NODE -> atANode(request(from, to, amount));
      case JAVA -> byJava(client.kv(), from, to, amount);
      case JAVA_DIRECT -> byDirectJava(from, to, amount);
      case CLI -> byCli(from, to, amount);
    };
  }

  private boolean byHttp(String from, String to, long amount) throws IOException {
    String body =
        """
        {"compare":[{"key":"%1$s","op":">=","number":%3$s}],
         "success":[{"increment":{"key":"%1$s","by":-%3$s}},{"increment":{"key":"%2$s","by":%3$s}}]}\
        """
            .formatted(from, to, amount);
    return http.postJson("/v1/txn", body).expect(200).json().required("succeeded").asBoolean();
  }

  private static TxnRequest request(String from, String to, long amount) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    txn.addComparesBuilder()
        .setKey(ByteString.copyFromUtf8(from))
        .setRelation(Compare.Relation.GREATER_OR_EQUAL)
        .setNumber(amount);
    txn.addSuccessBuilder()
        .getIncrementBuilder()
        .setKey(ByteString.copyFromUtf8(from))
        .setBy(-amount);
    txn.addSuccessBuilder().getIncrementBuilder().setKey(ByteString.copyFromUtf8(to)).setBy(amount);
    return txn.build();
  }

  private boolean byGrpc(String address, TxnRequest request) throws IOException {
    Map<String, String> token = Map.of("authorization", cluster.session().authorization());
    return grpc.call(address, PublicMethods.KV_TXN, request, token).getSucceeded();
  }

  private boolean atANode(TxnRequest request) throws IOException {
    try {
      return byGrpc(cluster.address("n1"), request);
    } catch (NodeCalls.Refused refused) {
      assertThat(refused.code()).as(refused.getMessage()).isEqualTo("not_leader");
      return byGrpc(refused.trailers.getOrDefault(GrpcTrailers.LEADER, ""), request);
    }
  }

  private static boolean byJava(Kv kv, String from, String to, long amount) {
    return kv.commit(
            Transaction.when()
                .number(from, Relation.GREATER_OR_EQUAL, amount)
                .then()
                .increment(from, -amount)
                .increment(to, amount)
                .build())
        .succeeded();
  }

  private boolean byDirectJava(String from, String to, long amount) throws InterruptedException {
    Await.untilTrue(
        "the client has the routing table",
        () -> {
          var _ = direct.kv().get(from);
          return direct.directAnswers() > 0;
        });
    long before = direct.directAnswers();
    boolean succeeded = byJava(direct.kv(), from, to, amount);
    assertThat(direct.directAnswers()).as("responses from nodes").isGreaterThan(before);
    return succeeded;
  }

  private boolean byCli(String from, String to, long amount) throws IOException {
    String text =
        """
        number(%1$s) >= %3$s

        increment %1$s -%3$s
        increment %2$s %3$s
        """
            .formatted(from, to, amount);
    Map<String, String> environment = new Cli(cluster, cluster.session()).environment();
    Command.Ended ended = Cli.runInProcess(environment, text.getBytes(UTF_8), List.of("kv", "txn"));
    if (ended.out().startsWith("FAILURE")) {
      assertThat(ended.exitCode()).isEqualTo(ExitCode.CONFLICT);
      return false;
    }
    return ended.orFail().out().startsWith("SUCCESS");
  }

  @Override
  public void close() {
    direct.close();
    client.close();
    grpc.close();
    http.close();
  }
}
