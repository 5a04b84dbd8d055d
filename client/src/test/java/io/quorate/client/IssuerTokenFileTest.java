package io.quorate.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.error.ErrorCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class IssuerTokenFileTest {
  @AutoClose private ScriptedServer server;
  private Path file;
  private QuorateClient client;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    server = new ScriptedServer();
    file = directory.resolve("token");
    client = server.client().issuerTokenFile(file, "shop").build();
  }

  private static String jwt(String claims) {
    return "e30."
        + Base64.getUrlEncoder().withoutPadding().encodeToString(claims.getBytes(UTF_8))
        + ".signature";
  }

  private static String access(String token) {
    return "{\"access_token\":\"" + token + "\",\"expires_in\":900}";
  }

  private void signIn() throws IOException {
    Files.writeString(file, "first\n");
    server.then(200, access("a1"));
    assertThat(client.auth().accessToken()).isEqualTo("a1");
  }

  private void assertFails(ErrorCode code, String text) {
    assertThat(RetryTest.failure(() -> client.kv().put("k", new byte[0])))
        .matches(error -> error.code() == code, code.name())
        .hasMessageContaining(text)
        .hasMessageNotContaining("signature");
  }

  @Test
  void aRejectedCallIsRepeatedWithTheRotatedToken() throws IOException {
    signIn();
    Files.writeString(file, "second");
    server.thenProblem(401, "unauthenticated").then(200, access("a2")).then(200, "v");
    assertThat(client.kv().get("k")).isPresent();
    assertThat(server.requests())
        .extracting(ScriptedServer.Request::authorization)
        .containsExactly(null, "Bearer a1", null, "Bearer a2");
    assertThat(server.requests().get(0).body())
        .contains("\"subject_token\":\"first\"", "\"tenant\":\"shop\"");
    assertThat(server.requests().get(2).body()).contains("\"subject_token\":\"second\"");
  }

  @Test
  void aSecondRejectionEndsTheCall() throws IOException {
    signIn();
    server
        .thenProblem(401, "unauthenticated")
        .then(200, access("a2"))
        .thenProblem(401, "unauthenticated");
    assertFails(ErrorCode.UNAUTHENTICATED, "as scripted");
  }

  @Test
  void anExchangeWithoutAResponseIsRetried() throws IOException {
    server.thenDrop();
    signIn();
    assertThat(server.requests()).hasSize(2);
  }

  @ParameterizedTest
  @CsvSource({
    "' ', 1, is empty",
    "x, 65537, is larger than",
    "x, 9, does not hold a JWT",
    "a.b.c, 1, does not hold a JWT"
  })
  void aBadFileIsNamed(String text, int times, String fault) throws IOException {
    Files.writeString(file, text.repeat(times));
    server.thenProblem(401, "unauthenticated");
    assertFails(ErrorCode.UNAUTHENTICATED, file + " " + fault);
  }

  @Test
  void aMissingFileIsAMistakeAtFirst() {
    assertFails(ErrorCode.UNAUTHENTICATED, file + " does not exist");
  }

  @Test
  void aLateRotationIsTransient() throws IOException {
    signIn();
    Files.writeString(file, jwt("{\"exp\":60}"));
    server.thenProblem(401, "unauthenticated").thenProblem(401, "unauthenticated");
    assertFails(ErrorCode.UNAVAILABLE, "expired at 1970-01-01T00:01:00Z");
  }

  @Test
  void aLostGrantIsFinal() throws IOException {
    signIn();
    Files.writeString(file, jwt("{\"exp\":99999999999,\"sub\":\"web\"}"));
    server.thenProblem(401, "unauthenticated").thenProblem(401, "unauthenticated");
    assertFails(ErrorCode.UNAUTHENTICATED, "sub \"web\") was rejected for the tenant shop");
  }
}
