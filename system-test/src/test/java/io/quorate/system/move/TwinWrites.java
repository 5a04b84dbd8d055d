package io.quorate.system.move;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.system.harness.http.Response;
import io.quorate.system.move.Twin.Call;
import io.quorate.system.move.Twins.Pair;
import io.quorate.system.move.Twins.Step;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Random writes to both {@link Twins}. Most have an idempotency key, and are retried later. */
final class TwinWrites {
  private static final int KEYS = 24;
  private static final int CHOSEN_LEASES = 4;
  private static final int RECENT = 12;

  /** A key's revision at both twins, and the number of moves before it. */
  record Version(String key, Pair<Long> revision, int moves) {}

  private record Sent(Pair<Call> calls, Pair<Response> responses, int moves) {}

  private final Twins twins;
  private final Random random;

  /** By kind, so that rare kinds are retried as often as puts. */
  private final Map<String, List<Sent>> sent = new TreeMap<>();

  private final List<Version> versions = new ArrayList<>();
  private final Map<String, Version> lastVersions = new HashMap<>();
  private final List<String> namedLeases = new ArrayList<>();
  private int counter;

  TwinWrites(Twins twins, Random random) {
    this.twins = twins;
    this.random = random;
  }

  String key() {
    return Twins.DATA + random.nextInt(KEYS);
  }

  private String value() {
    return "v" + counter++;
  }

  List<Version> versions() {
    return versions;
  }

  /** One of the last elements, or half of the time any element. */
  <T> T pick(List<T> list) {
    int choices = random.nextBoolean() ? Math.min(RECENT, list.size()) : list.size();
    return list.get(list.size() - 1 - random.nextInt(choices));
  }

  /** Sends a write, usually with an idempotency key. */
  Pair<Response> send(String kind, Step<Call> call) throws Exception {
    return random.nextInt(4) == 0 ? twins.compare(call) : keyed(kind, call, responses -> {});
  }

  private Pair<Response> keyed(
      String kind, Step<Call> call, Consumer<Pair<Response>> beforeComparison) throws Exception {
    String key = "request" + counter++;
    int moves = twins.moves();
    Pair<Call> calls = twins.each(twin -> call.at(twin).with("Idempotency-Key", key));
    Pair<Response> responses = twins.each(twin -> twin.send(twins.of(twin, calls)));
    beforeComparison.accept(responses);
    twins.requireSame(calls.moving(), responses);
    sent.computeIfAbsent(kind, first -> new ArrayList<>()).add(new Sent(calls, responses, moves));
    return responses;
  }

  void write() throws Exception {
    String key = key();
    switch (random.nextInt(12)) {
      case 0, 1, 2, 3 -> put(key, "");
      case 4 -> put(key, "?ttl=1h");
      case 5 -> send("delete", Call.of("DELETE", "/v1/kv/" + key));
      case 6 -> send("update", Call.text("POST", "/v1/kv/" + key + "?op=append", value()));
      case 7 -> send("update", Call.of("POST", "/v1/kv/" + key + "-count?op=increment&by=1"));
      case 8, 9 -> send("batch", batch());
      case 10 -> send("bulk", bulk());
      default -> send("prefix", Call.of("DELETE", "/v1/kv?prefix=" + key + "&confirm=" + key));
    }
  }

  Pair<Response> send(String kind, Call call) throws Exception {
    return send(kind, twin -> call);
  }

  private void put(String key, String query) throws Exception {
    int moves = twins.moves();
    Pair<Response> put = send("put", Call.text("PUT", "/v1/kv/" + key + query, value()));
    Version version = new Version(key, put.map(Response::etagRevision), moves);
    versions.add(version);
    lastVersions.put(key, version);
  }

  private List<String> someKeys() {
    return Stream.generate(this::key).limit(6).distinct().toList();
  }

  private Call batch() {
    return Call.json(
        "/v1/batch",
        someKeys().stream()
            .map(key ->
                random.nextInt(4) == 0
                    ? "{'delete':{'key':'%s'}}".formatted(key)
                    : "{'put':{'key':'%s','value':'%s'}}".formatted(key, value()))
            .collect(Collectors.joining(",", "{'operations':[", "]}")));
  }

  private Call bulk() {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    for (String key : someKeys()) {
      for (String part : List.of(key, value())) {
        body.write(part.length());
        body.writeBytes(part.getBytes(UTF_8));
      }
      body.write(0);
    }
    return new Call(
            "POST", "/v1/bulk?if_absent=" + random.nextBoolean(), body.toByteArray(), List.of())
        .with("Content-Type", "application/vnd.quorate.bulk.v1");
  }

  void writeConditionally() throws Exception {
    String key = key();
    String value = value();
    Call put = Call.text("PUT", "/v1/kv/" + key, value);
    Version known = lastVersions.get(key);
    Pair<Response> responses;
    if (known == null || random.nextInt(4) == 0) {
      responses = send("conditional", put.with("If-None-Match", "*"));
    } else if (random.nextBoolean()) {
      responses =
          send(
              "conditional",
              twin -> put.with("If-Match", "\"" + twins.of(twin, known.revision()) + "\""));
    } else {
      String txn =
          "{'compare':[{'key':'%1$s','mod_revision':%2$d}],'success':[{'put':{'key':'%1$s','value':'%3$s'}}],'failure':[{'get':{'key':'%1$s'}}]}";
      responses =
          send(
              "txn",
              twin ->
                  Call.json(
                      "/v1/txn", txn.formatted(key, twins.of(twin, known.revision()), value)));
    }
    twins.saw(responses.still().status() == 412 ? "CONDITIONAL failed" : "CONDITIONAL other");
  }

  void useLease() throws Exception {
    String chosen = String.valueOf(1 + random.nextInt(CHOSEN_LEASES));
    String lease = namedLeases.isEmpty() || random.nextInt(3) > 0 ? chosen : pick(namedLeases);
    String key = key();
    String value = value();
    switch (random.nextInt(12)) {
      case 0, 1 -> send("grant", Call.json("/v1/leases", "{'id':'" + chosen + "','ttl':'1h'}"));
      case 2 -> grantWithoutId(random.nextBoolean() ? "" : ",'scope':'" + key + "'");
      case 3, 4 -> send("revoke", twin -> Call.of("DELETE", "/v1/leases/" + twin.leaseId(lease)));
      case 5 -> twins.compare(twin -> Call.of("PUT", "/v1/leases/" + twin.leaseId(lease)));
      case 6 ->
          twins.compare(twin -> Call.of("GET", "/v1/leases/" + twin.leaseId(lease) + "?keys=true"));
      case 7 ->
          twins.requireEqual(
              "the list of leases",
              twins.each(
                  twin -> Twins.items(twin, "/v1/leases?limit=5").stream().sorted().toList()));
      case 8 ->
          twins.compare(
              Call.of(random.nextBoolean() ? "POST" : "DELETE", "/v1/locks/door?lease=" + chosen));
      default ->
          send(
              "put",
              twin -> Call.text("PUT", "/v1/kv/" + key + "?lease=" + twin.leaseId(lease), value));
    }
  }

  private void grantWithoutId(String scope) throws Exception {
    String lease = "lease" + counter++;
    Call grant = Call.json("/v1/leases", "{'ttl':'1h'" + scope + "}");
    keyed(
        "grant",
        twin -> grant,
        responses -> {
          for (Twin twin : List.of(twins.both.still(), twins.both.moving())) {
            twin.nameLease(
                lease, twins.of(twin, responses).expect(201).json().required("id").asText());
          }
        });
    namedLeases.add(lease);
  }

  /** Retries an earlier write. If that had succeeded, even its revisions must be the same. */
  void retry() throws Exception {
    if (sent.isEmpty()) {
      return;
    }
    String kind = List.copyOf(sent.keySet()).get(random.nextInt(sent.size()));
    Sent first = pick(sent.get(kind));
    Pair<Response> again = twins.compare(twin -> twins.of(twin, first.calls()));
    Response expected = first.responses().moving();
    if (expected.status() < 300 && (twins.reaches(first.moves()) || !kind.equals("compact"))) {
      twins.requireEqual(
          "the first response to " + first.calls().moving(),
          new Pair<>(expected, again.moving())
              .map(one -> one.status() + " " + one.header("ETag") + " " + one.text()));
    }
    if (twins.moves() - first.moves() > 1) {
      twins.saw("RETRY of " + kind);
    }
  }
}
