package io.quorate.gateway.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.gateway.fake.EdgeFixture;
import io.quorate.gateway.fake.RawHttp;
import io.quorate.proto.op.Limits;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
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
import org.junit.jupiter.params.provider.ValueSource;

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

  @Test
  void detailsHaveTheSizeAndStartOfValuesAndBoundedCountsOfFolders() {
    put(IntStream.range(0, 1_000).mapToObj(i -> "d/full/" + i));
    put(IntStream.range(0, 1_000).mapToObj(i -> "d/over/" + i));
    put(Stream.of("d/over/x", "d/few/1", "d/few/deep/2", "d/z"));
    put("d/a", "");
    put("d/b", "a" + "ö".repeat(5_000));
    put("d/g", "between folders");

    for (int limit : List.of(2, 100)) {
      List<JsonObject> pages = pages("prefix=d/&delimiter=/&details=true&limit=" + limit);
      assertThat(members(pages, "items", "size")).containsExactly(0, 10_001, 15, 1);
      assertThat(members(pages, "items", "value_start"))
          .containsExactly("", "a" + "ö".repeat(63), "between folders", "v");
      assertThat(members(pages, "items", "value")).containsOnlyNulls();
      assertThat(members(pages, "folders", "count")).containsExactly(2, 1_000, 1_000);
      assertThat(members(pages, "folders", "more")).containsExactly(false, false, true);
    }
    assertThat(members(pages("prefix=d/&contains=w&details=true"), "items", "value_start"))
        .containsExactly("v", "v");
  }

  @Test
  void theLongestKeyHasDetails() {
    put(Stream.of("longest/" + "x".repeat(Limits.MAX_KEY_BYTES - 8)));
    assertThat(members(pages("prefix=longest/&details=true"), "items", "size")).containsExactly(1);
  }

  @Test
  void detailsAreOfTheRevisionsOfTheirPage() {
    put(Stream.of("past/a", "past/b", "past/c/1"));
    String query = "prefix=past/&delimiter=/&details=true&limit=";
    String token = pages(query + 1).get(0).getString("next_page_token");
    put("past/b", "later");
    put("past/c/2", "later");

    List<JsonObject> rest = List.of(new JsonObject(get(query + "9&page_token=" + token).text()));
    assertThat(members(rest, "items", "value_start")).containsExactly("v");
    assertThat(members(rest, "folders", "count")).containsExactly(1);
  }

  @Test
  void largeValuesEndTheDetailsButNotThePage() {
    IntStream.range(10, 50).forEach(i -> put("large/" + i, "x".repeat(512 << 10)));

    RawHttp.Answer page = get("prefix=large/&details=true");
    assertThat(page.text()).hasSizeLessThan(20_000);
    assertThat(members(List.of(new JsonObject(page.text())), "items", "size"))
        .hasSize(40)
        .startsWith(512 << 10)
        .endsWith((Object) null);
  }

  @ParameterizedTest
  @ValueSource(strings = {"keys_only", "reverse", "count"})
  void detailsExclude(String other) {
    assertThat(get("details=true&" + other + "=true").status()).isEqualTo(400);
  }

  private static void put(String key, String value) {
    assertThat(
            RawHttp.once(
                    edge.port(),
                    "PUT",
                    "/v1/kv/" + key,
                    EdgeFixture.OWNER,
                    value.getBytes(StandardCharsets.UTF_8))
                .status())
        .isBetween(200, 204);
  }
}
