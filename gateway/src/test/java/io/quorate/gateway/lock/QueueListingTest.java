package io.quorate.gateway.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.gateway.fake.EdgeFixture;
import io.quorate.gateway.fake.RawHttp;
import io.quorate.gateway.fake.RawHttp.Answer;
import io.vertx.core.json.JsonObject;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** {@code GET /v1/locks} and {@code GET /v1/elections}. */
final class QueueListingTest {
  @AutoClose private final EdgeFixture edge = EdgeFixture.start(EdgeFixture.limits(30_000));

  private JsonObject send(int status, String method, String target) {
    Answer answer = RawHttp.once(edge.port(), method, target, EdgeFixture.OWNER, null);
    assertThat(answer.status()).as(answer.text()).isEqualTo(status);
    return new JsonObject(answer.text());
  }

  private void put(String key, int bytes) {
    String target = "/v1/kv/" + key.replace("{", "%7B").replace("}", "%7D");
    assertThat(
            RawHttp.once(edge.port(), "PUT", target, EdgeFixture.OWNER, new byte[bytes]).status())
        .isEqualTo(201);
  }

  private static List<String> names(JsonObject page) {
    return page.getJsonArray("items").stream()
        .map(item -> ((JsonObject) item).getString("name"))
        .toList();
  }

  @Test
  void aPageHasWholeQueuesWithTheirOldestPlaces() {
    for (String key :
        List.of(
            "{a}/0000000000000002",
            "{a}/0000000000000001",
            "{a}/0000000000000002x",
            "{a}/0000000000000003",
            "{a}x",
            "{b",
            "{c}/other",
            "{d}/0000000000000001",
            "{}/0000000000000001")) {
      put("locks/" + key, 0);
    }

    JsonObject first = send(200, "GET", "/v1/locks?limit=1");
    assertThat(names(first)).containsExactly("a");
    JsonObject lock = first.getJsonArray("items").getJsonObject(0);
    assertThat(lock).isEqualTo(send(200, "GET", "/v1/locks/a"));
    assertThat(lock.getJsonObject("holder").getString("lease")).isEqualTo("2");
    assertThat(lock.getInteger("waiting")).isEqualTo(2);

    JsonObject last =
        send(200, "GET", "/v1/locks?page_token=" + first.getString("next_page_token"));
    assertThat(names(last)).containsExactly("d");
    assertThat(last.fieldNames()).containsExactly("items");
  }

  @Test
  void largeValuesEndAPage() {
    put("elections/{a}/0000000000000001", 600_000);
    put("elections/{b}/0000000000000001", 600_000);
    put("elections/{c}/0000000000000001", 1);

    JsonObject first = send(200, "GET", "/v1/elections");
    assertThat(names(first)).containsExactly("a", "b");
    String token = first.getString("next_page_token");
    assertThat(
            send(200, "GET", "/v1/elections?page_token=" + token)
                .getJsonArray("items")
                .getJsonObject(0))
        .isEqualTo(send(200, "GET", "/v1/elections/c"));
    for (String invalid : List.of(token, "*")) {
      assertThat(send(400, "GET", "/v1/locks?page_token=" + invalid).getString("code"))
          .isEqualTo("page_token_invalid");
    }
  }
}
