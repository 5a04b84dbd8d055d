package io.quorate.gateway.lock;

import static io.quorate.gateway.fake.Eventually.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.gateway.fake.EdgeFixture;
import io.quorate.gateway.fake.RawHttp;
import io.quorate.gateway.fake.RawHttp.Answer;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** {@code /v1/elections/{name}}: what a leader may, and its candidates may not. */
final class ElectionRoutesTest {
  private static EdgeFixture edge;

  @BeforeAll
  static void start() {
    edge = EdgeFixture.start();
  }

  @AfterAll
  static void stop() {
    edge.close();
  }

  private static Answer send(String method, String target, String value) {
    byte[] body = value == null ? null : value.getBytes(StandardCharsets.UTF_8);
    return RawHttp.once(edge.port(), method, "/v1/elections/" + target, EdgeFixture.OWNER, body);
  }

  private static JsonObject json(Answer answer, int status) {
    assertThat(answer.status()).as(answer.text()).isEqualTo(status);
    return new JsonObject(answer.text());
  }

  private static JsonObject leader(String name) {
    return json(send("GET", name, null), 200).getJsonObject("leader");
  }

  @Test
  void aTermFromCampaignToResignation() throws InterruptedException {
    assertThat(leader("term")).isNull();
    JsonObject first = json(send("POST", "term?ttl=1h", "one"), 200);
    String lease = first.getString("lease");
    assertThat(leader("term").getString("value")).isEqualTo("one");
    CompletableFuture<Answer> waits =
        CompletableFuture.supplyAsync(
            () -> send("POST", "term?ttl=1h&wait=20s", "two"), Thread.ofPlatform().daemon()::start);
    until(() -> json(send("GET", "term", null), 200).getInteger("candidates") >= 2);
    JsonObject proclaimed = json(send("PUT", "term?lease=" + lease, "new"), 200);
    assertThat(proclaimed.getLong("fencing_token")).isEqualTo(first.getLong("fencing_token"));
    assertThat(leader("term").getString("value")).isEqualTo("new");
    assertThat(leader("term").getLong("mod_revision"))
        .isEqualTo(proclaimed.getLong("mod_revision"));
    assertThat(send("DELETE", "term?lease=" + lease, null).status()).isEqualTo(204);
    JsonObject second = json(waits.orTimeout(60, TimeUnit.SECONDS).join(), 200);
    assertThat(second.getLong("fencing_token")).isGreaterThan(first.getLong("fencing_token"));
    assertThat(leader("term").getString("value")).isEqualTo("two");
    assertThat(json(send("PUT", "term?lease=" + lease, "late"), 404).getString("code"))
        .isEqualTo("not_a_candidate");
  }

  @Test
  void aCandidateProclaimsNothing() {
    json(send("POST", "only?ttl=1h", "leader"), 200);
    byte[] grant = "{\"ttl\":\"1h\"}".getBytes(StandardCharsets.UTF_8);
    Answer granted =
        RawHttp.once(
            edge.port(),
            "POST",
            "/v1/leases",
            EdgeFixture.OWNER,
            grant,
            "Content-Type: application/json");
    String lease = json(granted, 201).getString("id");
    JsonObject refused = json(send("POST", "only?wait=20ms&keep=true&lease=" + lease, "me"), 409);
    assertThat(refused.getString("code")).isEqualTo("not_elected");
    assertThat(json(send("PUT", "only?lease=" + lease, "me"), 409).getString("code"))
        .isEqualTo("not_elected");
    assertThat(leader("only").getString("value")).isEqualTo("leader");
    assertThat(send("DELETE", "only?lease=" + lease, null).status()).isEqualTo(204);
    assertThat(json(send("DELETE", "only?lease=" + lease, null), 404).getString("code"))
        .isEqualTo("not_a_candidate");
  }

  @Test
  void aLeaderThatCampaignsAgainKeepsItsTokenAndHasTheNewValue() {
    JsonObject first = json(send("POST", "again?ttl=1h", "a"), 200);
    String lease = first.getString("lease");
    assertThat(json(send("POST", "again?lease=" + lease, "b"), 200)).isEqualTo(first);
    assertThat(leader("again").getString("value")).isEqualTo("b");
  }

  @Test
  void whatIsWrongIsToldByACode() {
    assertThat(json(send("PUT", "x", "v"), 400).getString("code")).isEqualTo("invalid_argument");
    assertThat(json(send("POST", "x?lease=7", "v"), 404).getString("code"))
        .isEqualTo("lease_not_found");
    assertThat(json(send("POST", "x%7D?ttl=5s", "v"), 400).getString("code"))
        .isEqualTo("invalid_argument");
    assertThat(send("PATCH", "x", null).status()).isEqualTo(405);
  }
}
