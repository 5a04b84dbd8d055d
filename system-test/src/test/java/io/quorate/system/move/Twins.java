package io.quorate.system.move;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.model.catalog.MoveWorks;
import io.quorate.proto.key.Shards;
import io.quorate.system.harness.http.Response;
import io.quorate.system.move.Twin.Call;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Sends each request to a tenant that stays and to one that moves, and compares the responses. */
final class Twins {
  static final int SHARDS = 16;
  static final String PREFIX = "k/";

  /** The prefix of the keys that random requests write. */
  static final String DATA = PREFIX + "d";

  private static final int LOGGED = 40;

  /** Something that each twin has its own version of. */
  record Pair<T>(T still, T moving) {
    <R> Pair<R> map(Function<T, R> function) {
      return new Pair<>(function.apply(still), function.apply(moving));
    }
  }

  interface Step<T> {
    T at(Twin twin) throws Exception;
  }

  final Pair<Twin> both;
  private final IntSupplier moves;
  private final Deque<String> log = new ArrayDeque<>();
  private final Map<String, Integer> seen = new TreeMap<>();
  private int barriers;

  Twins(Pair<Twin> both, IntSupplier moves) {
    this.both = both;
    this.moves = moves;
  }

  /** The number of finished moves. */
  int moves() {
    return moves.getAsInt();
  }

  /** Whether the routes still lead to the history from when so many moves had finished. */
  boolean reaches(int earlierMoves) {
    return moves() - earlierMoves < MoveWorks.KEPT_HANDOVERS - 4;
  }

  <T> Pair<T> each(Step<T> step) throws Exception {
    return new Pair<>(step.at(both.still()), step.at(both.moving()));
  }

  <T> T of(Twin twin, Pair<T> pair) {
    return twin == both.still() ? pair.still() : pair.moving();
  }

  Pair<Response> compare(Call call) throws Exception {
    return compare(twin -> call);
  }

  Pair<Response> compare(Step<Call> call) throws Exception {
    Pair<Call> calls = each(call);
    Pair<Response> responses = each(twin -> twin.send(of(twin, calls)));
    requireSame(calls.moving(), responses);
    return responses;
  }

  void requireSame(Call call, Pair<Response> responses) throws Exception {
    requireEqual(
        call + " -> " + responses.moving().status() + " " + responses.moving().text(),
        each(twin -> twin.comparable(of(twin, responses))));
    assertThat(responses.still().status()).as("%s: %s", call, responses).isNotIn(500, 503, 504);
  }

  void requireEqual(String what, Pair<?> results) {
    log.add("after " + moves() + " moves: " + what.substring(0, Math.min(what.length(), 400)));
    if (log.size() > LOGGED) {
      log.remove();
    }
    assertThat(results.moving())
        .as(() -> "the last of these, at the moving tenant:\n" + String.join("\n", log) + "\n")
        .isEqualTo(results.still());
  }

  /** Counts a comparison of some kind, for the test's check that it has covered them all. */
  void saw(String what) {
    seen.merge(what, 1, Integer::sum);
  }

  Map<String, Integer> seen() {
    return seen;
  }

  /** A batch that puts one key into each shard. */
  static Call putIntoAllShards(String prefix, String value) {
    return Call.json(
        "/v1/batch",
        IntStream.range(0, SHARDS)
            .mapToObj(shard -> keyIn(shard, prefix))
            .map(key -> "{'put':{'key':'%s','value':'%s'}}".formatted(key, value))
            .collect(Collectors.joining(",", "{'operations':[", "]}")));
  }

  private static String keyIn(int shard, String prefix) {
    return Stream.iterate(0, number -> number + 1)
        .map(number -> prefix + number)
        .filter(key -> Shards.shardOf(key.getBytes(UTF_8), SHARDS) == shard)
        .findFirst()
        .orElseThrow();
  }

  /** Writes to every shard, so that all groups move on to a new revision; returns the value. */
  String barrier() throws Exception {
    String value = "barrier" + barriers++;
    Pair<Response> written = compare(putIntoAllShards(PREFIX + "barrier", value));
    assertThat(statuses(written.still())).allMatch(status -> status < 300);
    return value;
  }

  static List<Integer> statuses(Response batch) {
    return batch.expect(200).json().findValues("status").stream().map(JsonNode::asInt).toList();
  }

  /** Reads all pages of a listing, whose sizes may differ; returns the items or the error. */
  static List<String> items(Twin twin, String target) throws IOException {
    List<String> items = new ArrayList<>();
    String next = "";
    do {
      Response page = twin.send(Call.of("GET", target + next));
      if (page.status() != 200) {
        return List.of(twin.comparable(page));
      }
      page.json().required("items").forEach(item -> items.add(twin.comparable(item)));
      String token = page.json().path("next_page_token").asText("");
      next = token.isEmpty() ? "" : "&page_token=" + token;
    } while (!next.isEmpty());
    return List.copyOf(items);
  }
}
