package io.quorate.system.fault.damage;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.KvApi;
import io.quorate.system.harness.http.Response;
import io.quorate.system.harness.http.Targets;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Writes and reads keys on a thread of its own, and checks every response. It is the only writer of
 * its keys, and a value is a function of its key and its generation. So a linearizable read has one
 * right result, or a few after a write whose outcome is unknown. A stale get may return any
 * generation that was written. No key is ever absent.
 */
final class CheckedLoad implements Runnable {
  private static final int KEYS = 2_000;

  /** The keys that share a prefix, which a scan reads. */
  private static final int RANGE = 100;

  private static final Set<Integer> RETRYABLE = Set.of(429, 503, 504);

  final ConcurrentLinkedQueue<String> violations = new ConcurrentLinkedQueue<>();
  final AtomicLong checkedReads = new AtomicLong();
  final AtomicLong failedRequests = new AtomicLong();

  private final KvApi kv;
  private final String prefix;
  private final Random random;

  /** By key, the last generation that was sent, and the last that was acknowledged. */
  private final int[] sent = new int[KEYS];

  private final int[] acknowledged = new int[KEYS];

  /** Generations whose write has an unknown outcome; it may still be applied at any time. */
  private final List<Set<Integer>> unknown = new ArrayList<>();

  /** By key, the revision and the generation of its write before the last. */
  private final Map<Integer, Written> previous = new HashMap<>();

  private final Map<Integer, Written> latest = new HashMap<>();
  private volatile boolean isStopped;

  private record Written(long revision, int generation) {}

  /** Writes the first generation of all keys. */
  CheckedLoad(DevCluster cluster, String prefix, Random random) throws IOException {
    this.kv = new KvApi(cluster.url(), cluster.session());
    this.prefix = prefix;
    this.random = random;
    Map<String, String> rows = new TreeMap<>();
    for (int key = 0; key < KEYS; key++) {
      rows.put(name(key), value(key, 0));
      unknown.add(new HashSet<>());
      if (rows.size() == RANGE) {
        kv.putAll(rows);
        rows.clear();
      }
    }
  }

  private String name(int key) {
    return prefix + String.format(Locale.ROOT, "%04d", key);
  }

  /** Every twentieth key has a value that the store keeps outside its leaves. */
  private String value(int key, int generation) {
    return (generation + " " + name(key) + " ").repeat(key % 20 == 0 ? 400 : 10);
  }

  @Override
  public void run() {
    while (!isStopped) {
      try {
        step(random.nextInt(KEYS), random.nextBoolean());
      } catch (IOException e) {
        failedRequests.incrementAndGet();
      } catch (RuntimeException e) {
        violations.add("a response can't be read: " + e);
      }
    }
  }

  private void step(int key, boolean isStale) throws IOException {
    switch (random.nextInt(10)) {
      case 0, 1, 2 -> put(key);
      case 3 -> getPast(key);
      case 4, 5 -> scan(key / RANGE);
      default -> get(key, isStale);
    }
  }

  void stop() {
    isStopped = true;
  }

  /** Scans all keys, after the thread has ended; fails unless every scan is served. */
  void readAll() throws IOException {
    for (int range = 0; range < KEYS / RANGE; range++) {
      scan(range);
    }
  }

  private void put(int key) throws IOException {
    int generation = ++sent[key];
    unknown.get(key).add(generation);
    Response response =
        served(kv.send("PUT", Targets.kv(name(key)), value(key, generation).getBytes(UTF_8)));
    unknown.get(key).remove(generation);
    acknowledged[key] = generation;
    Written before = latest.put(key, new Written(response.etagRevision(), generation));
    if (before != null) {
      previous.put(key, before);
    }
  }

  private void get(int key, boolean isStale) throws IOException {
    String target = Targets.kv(name(key)) + (isStale ? "?consistency=stale" : "");
    check(key, served(kv.send("GET", target, new byte[0])).text(), isStale);
  }

  /** Reads a superseded version, which is in the history. */
  private void getPast(int key) throws IOException {
    Written written = previous.get(key);
    if (written == null) {
      return;
    }
    String target = Targets.kv(name(key)) + "?revision=" + written.revision();
    Response response = kv.send("GET", target, new byte[0]);
    boolean isCompacted = response.status() == 410;
    if (!isCompacted && !served(response).text().equals(value(key, written.generation()))) {
      violations.add(target + " returned " + response);
    }
    checkedReads.incrementAndGet();
  }

  private void scan(int range) throws IOException {
    String first = name(range * RANGE);
    String target = "/v1/kv?limit=1000&prefix=" + first.substring(0, first.length() - 2);
    List<JsonNode> items = new ArrayList<>();
    String token = "";
    do {
      String page = token.isEmpty() ? "" : "&page_token=" + Targets.percentEncode(token);
      JsonNode json = served(kv.send("GET", target + page, new byte[0])).json();
      json.required("items").forEach(items::add);
      token = json.path("next_page_token").asText("");
    } while (!token.isEmpty());
    if (items.size() != RANGE) {
      violations.add(target + " returned " + items.size() + " keys");
      return;
    }
    for (int i = 0; i < RANGE; i++) {
      int key = range * RANGE + i;
      if (!items.get(i).path("key").asText().equals(name(key))) {
        violations.add(target + " has " + items.get(i).path("key") + " in place of " + name(key));
      }
      check(key, items.get(i).path("value").asText(), false);
    }
  }

  private void check(int key, String value, boolean isStale) {
    checkedReads.incrementAndGet();
    for (int generation = sent[key]; generation >= 0; generation--) {
      boolean isAllowed =
          isStale || generation == acknowledged[key] || unknown.get(key).contains(generation);
      if (isAllowed && value.equals(value(key, generation))) {
        return;
      }
    }
    violations.add(name(key) + " at generation " + acknowledged[key] + " was read as " + value);
  }

  /** Returns a successful response. Any error but a retryable one is a violation. */
  private Response served(Response response) throws IOException {
    if (response.status() == 200) {
      return response;
    }
    if (!RETRYABLE.contains(response.status())) {
      violations.add("a request failed with " + response);
    }
    throw new IOException(response.toString());
  }
}
