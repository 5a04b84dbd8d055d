package io.quorate.gateway.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.gateway.fake.EdgeFixture;
import io.quorate.gateway.fake.RawHttp;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Scans that list folders, search names and count. */
final class ListingRoutesTest {
  private static final TreeSet<String> KEYS = new TreeSet<>();
  private static EdgeFixture edge;

  @BeforeAll
  static void start() {
    edge = EdgeFixture.start(EdgeFixture.limits(20_000));
    Random random = new Random(5);
    while (KEYS.size() < 900) {
      StringBuilder key = new StringBuilder("t/");
      random.ints(random.nextInt(7), 0, 5).forEach(at -> key.append("aB/0-".charAt(at)));
      KEYS.add(key.toString());
    }
    put(KEYS.stream());
  }

  @AfterAll
  static void stop() {
    edge.close();
  }

  @ParameterizedTest
  @CsvSource({"t/, /, 7", "t/, /, 10000", "t/a/, /, 1", "t/a, /0, 30", "t, /, 1"})
  void eachFolderAndEachOtherKeyIsListedOnce(String prefix, String delimiter, int limit) {
    Set<String> folders = new TreeSet<>();
    Set<String> keys = new TreeSet<>();
    for (String key : KEYS.subSet(prefix, prefix + "~")) {
      int at = key.indexOf(delimiter, prefix.length());
      if (at < 0) {
        keys.add(key);
      } else {
        folders.add(key.substring(0, at + delimiter.length()));
      }
    }

    List<JsonObject> pages =
        pages("prefix=%s&delimiter=%s&limit=%s".formatted(prefix, delimiter, limit));

    assertThat(members(pages, "folders", "prefix")).isNotEmpty().containsExactlyElementsOf(folders);
    assertThat(members(pages, "items", "key")).containsExactlyElementsOf(keys);
  }

  @Test
  void aFolderWithoutASuccessorEndsTheListing() {
    put(Stream.of("//8B", "//8C").map(bytes -> JsonObject.of("base64", bytes)));

    assertThat(members(pages("prefix=%ff&delimiter=%ff&limit=1"), "folders", "prefix"))
        .containsExactly(JsonObject.of("base64", "//8="));
  }

  @Test
  void aSearchIgnoresTheCaseAndThePrefix() {
    List<String> wanted = KEYS.stream().filter(key -> key.indexOf("/aB", 2) >= 0).toList();

    assertThat(members(pages("prefix=t/&contains=/Ab&limit=3"), "items", "key"))
        .hasSizeGreaterThan(3)
        .containsExactlyElementsOf(wanted);
    assertThat(sum(pages("prefix=t/&contains=/Ab&limit=3"), "scanned")).isEqualTo(KEYS.size());
    assertThat(sum(pages("prefix=t/&contains=/Ab&count=true"), "count")).isEqualTo(wanted.size());
  }

  @Test
  void aCountIsNotLimitedToAPageOrAChunk() {
    put(IntStream.range(0, 600).mapToObj(i -> "long/" + "x".repeat(500) + i));

    assertThat(sum(pages("prefix=long/&count=true"), "count")).isEqualTo(600);
    assertThat(sum(pages("prefix=none/&count=true"), "count")).isZero();
  }

  @Test
  void contradictionsAndTheTokensOfOtherListingsAreRejected() {
    String token = pages("prefix=t/&limit=800").get(0).getString("next_page_token");
    for (String other :
        List.of("reverse=true", "start=a", "count=true", "prefix=t/&page_token=" + token)) {
      assertThat(get("delimiter=/&" + other).status()).as(other).isEqualTo(400);
    }
  }

  private static void put(Stream<?> keys) {
    List<JsonObject> puts =
        keys.map(key -> JsonObject.of("put", JsonObject.of("key", key, "value", "v"))).toList();
    byte[] body = JsonObject.of("operations", new JsonArray(puts)).toBuffer().getBytes();
    assertThat(
            RawHttp.once(
                    edge.port(),
                    "POST",
                    "/v1/batch",
                    EdgeFixture.OWNER,
                    body,
                    "Content-Type: application/json")
                .status())
        .isEqualTo(200);
  }

  private static RawHttp.Answer get(String query) {
    return RawHttp.once(edge.port(), "GET", "/v1/kv?" + query, EdgeFixture.OWNER, null);
  }

  private static List<JsonObject> pages(String query) {
    List<JsonObject> pages = new ArrayList<>();
    String token = null;
    do {
      JsonObject page =
          new JsonObject(get(query + (token == null ? "" : "&page_token=" + token)).text());
      pages.add(page);
      token = page.getString("next_page_token");
    } while (token != null);
    return pages;
  }

  private static List<Object> members(List<JsonObject> pages, String list, String name) {
    return pages.stream()
        .flatMap(page -> page.getJsonArray(list).stream())
        .map(item -> ((JsonObject) item).getValue(name))
        .toList();
  }

  private static int sum(List<JsonObject> pages, String name) {
    return pages.stream().mapToInt(page -> page.getInteger(name)).sum();
  }
}
