package io.quorate.system.acceptance.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.quorate.proto.grpc.PublicMethods;
import io.quorate.storage.node.NodeCalls;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.KvApi;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import io.quorate.v1.PutRequest;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The messages of a put that reaches no leader. */
@SlowTest
@Tag(Suite.RAFT)
final class LeaderMessagesIT {
  private static final PutRequest PUT =
      PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();

  @AutoClose private final NodeCalls grpc = new NodeCalls("", Optional.empty());

  @Test
  void theyNameTheLeaderOrTheMissingQuorum() throws Exception {
    var options = new DevCluster.Options(1, Map.of("QUORATE_LIMITS_REQUEST_TIMEOUT_MS", "8000"));
    try (DevCluster cluster = DevCluster.start("leader-messages", options.forBusyMachine());
        KvApi http = new KvApi(cluster)) {
      var token = Map.of("authorization", cluster.session().authorization());
      cluster.admin().makeLeader("g1", "n1");
      awaitRedirect(cluster.address("n2"), token, "the leader is at " + cluster.address("n1"));

      cluster.node("n3").kill();
      cluster.node("n1").kill();
      awaitRedirect(cluster.address("n2"), token, "group g1 has no quorum");
      JsonNode problem = http.send("PUT", "/v1/kv/k", new byte[0]).expect(503).json();
      assertThat(problem.path("code").asText()).isEqualTo("unavailable");
      assertThat(problem.path("detail").asText()).startsWith("group g1 has no quorum");
    }
  }

  private void awaitRedirect(String node, Map<String, String> token, String text)
      throws InterruptedException {
    String error =
        Await.until(
            text,
            Duration.ofMinutes(1),
            () ->
                String.valueOf(
                    catchThrowable(() -> grpc.call(node, PublicMethods.KV_PUT, PUT, token))),
            message -> message.contains(text));
    assertThat(error).contains("not_leader");
  }
}
