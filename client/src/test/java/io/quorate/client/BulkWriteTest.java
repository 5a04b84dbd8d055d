package io.quorate.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Limits;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class BulkWriteTest {
  private static final String ONE_REJECTED =
      """
      {"written":1,"skipped":0,
       "rejected":[{"status":507,"code":"key_quota_exceeded","records":[1]}]}\
      """;

  private final BulkWrite two =
      new BulkWrite().put(bytes("a"), bytes("hi")).put(bytes("b"), bytes(""));
  private ScriptedServer server;
  private QuorateClient client;

  @BeforeEach
  void start() throws IOException {
    server = new ScriptedServer();
    client = server.client().build();
  }

  @AfterEach
  void stop() {
    server.close();
  }

  @Test
  void recordsAreSentInTheBulkFormat() {
    server.then(200, ONE_REJECTED);
    BulkResult result = client.kv().bulk(two.ifAbsent(), "mine");
    ScriptedServer.Request request = server.requests().get(0);
    assertThat(request.target()).isEqualTo("/v1/bulk?if_absent=true");
    assertThat(request.contentType()).isEqualTo("application/vnd.quorate.bulk.v1");
    assertThat(request.idempotencyKey()).isEqualTo("mine");
    assertThat(request.body()).isEqualTo("\1a\2hi\0\1b\0\0");
    assertThat(result.rejected())
        .containsExactly(new BulkResult.Rejection(ErrorCode.KEY_QUOTA_EXCEEDED, List.of(1)));
  }

  @Test
  void aRetryHasTheSameKeyAndItsRejectionsAreInconclusive() {
    server.thenProblem(504, "outcome_unknown").then(200, ONE_REJECTED);
    BulkResult result = client.kv().bulk(two);
    assertThat(server.requests().get(1).idempotencyKey())
        .isNotEmpty()
        .isEqualTo(server.requests().get(0).idempotencyKey());
    assertThat(result.rejected().get(0).error()).isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
  }

  @Test
  void aResponseMustAccountForEveryRecord() {
    server.then(200, "{\"written\":1,\"skipped\":0,\"rejected\":[]}");
    assertThatThrownBy(() -> client.kv().bulk(two)).hasMessageContaining("1 of 2 records");
  }

  @Test
  void anOlderGatewayOrClusterAdvisesBatches() {
    server
        .thenProblem(404, "not_found")
        .then(200, "{\"available\":false,\"shards\":16,\"records\":10000,\"bytes\":1048576}");
    assertThat(client.kv().bulkAdvice()).isEqualTo(BulkAdvice.UNAVAILABLE);
    assertThat(client.kv().bulkAdvice()).isEqualTo(BulkAdvice.UNAVAILABLE);
  }

  @Test
  void aWriteStaysWithinTheLimitOfARequest() {
    BulkWrite write = new BulkWrite();
    byte[] value = new byte[1_000];
    while (write.hasRoomFor(bytes("k"), value)) {
      write.put(bytes("k"), value, Duration.ofMillis(Limits.MAX_TTL_MS));
    }
    assertThat(write.bytes()).isBetween(Limits.MAX_REQUEST_BYTES - 1_010, Limits.MAX_REQUEST_BYTES);
    assertThatIllegalStateException().isThrownBy(() -> write.put(bytes("k"), value));
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }
}
