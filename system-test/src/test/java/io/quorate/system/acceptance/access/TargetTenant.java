package io.quorate.system.acceptance.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.harness.http.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A tenant with one resource of each kind, whose names the other tenant knows. All its values
 * contain {@link #MARK}, which no other tenant may ever read.
 */
final class TargetTenant {
  static final String MARK = "nobody-else-reads-this";

  /** A key that it writes and writes again, and its value, which is no secret. */
  static final String IDEMPOTENT = "/v1/kv/hidden/once";

  static final String PLAIN = "plain";

  private static final int KEYS = 1_000;
  private static final int LEASES = 20;
  private static final String[] JSON = {"Content-Type", "application/json"};

  private final Calls calls;
  private final String owner;
  private final List<String> leases = new ArrayList<>();
  private final List<String> locks = new ArrayList<>();
  private final long scopedLease;
  private final String pageToken;
  private final String before;
  private int hidden;
  private int writes;

  TargetTenant(Calls calls, String owner) {
    this.calls = calls;
    this.owner = owner;
    String puts =
        IntStream.range(0, KEYS)
            .mapToObj(i -> "{\"put\":{\"key\":\"%s\",\"value\":\"%s\"}}".formatted(key(i), MARK))
            .collect(Collectors.joining(","));
    done(200, calls.http("POST", "/v1/batch", owner, "{\"operations\":[" + puts + "]}", JSON));
    for (int i = 0; i < LEASES; i++) {
      String lease = id(calls.http("POST", "/v1/leases", owner, "{\"ttl\":\"1h\"}", JSON));
      leases.add(lease);
      locks.add("lock-" + i);
      done(200, calls.http("POST", "/v1/locks/lock-" + i + "?lease=" + lease, owner, ""));
      done(200, calls.http("POST", "/v1/elections/lock-" + i + "?lease=" + lease, owner, MARK));
    }
    String scoped = "{\"ttl\":\"1h\",\"scope\":\"kept/0000\"}";
    scopedLease = Long.parseLong(id(calls.http("POST", "/v1/leases", owner, scoped, JSON)));
    String grants = "{\"name\":\"secret\",\"grants\":[{\"verbs\":[\"read\"],\"prefix\":\"\"}]}";
    done(201, calls.http("POST", "/admin/v1/roles", owner, grants, JSON));
    pageToken =
        Json.parse(calls.http("GET", "/v1/kv?prefix=kept/&limit=10", owner, "").body())
            .required("next_page_token")
            .asText();
    before = state();
  }

  private static String id(Calls.Answer granted) {
    done(201, granted);
    return Json.parse(granted.body()).required("id").asText();
  }

  private static void done(int status, Calls.Answer answer) {
    assertThat(answer.status()).as(answer.toString()).isEqualTo(status);
  }

  static String key(int number) {
    return String.format(Locale.ROOT, "kept/%04d", number);
  }

  static String key(SplittableRandom random) {
    return key(random.nextInt(KEYS));
  }

  /** Writes {@link #PLAIN} to {@link #IDEMPOTENT}; returns the Idempotency-Key. */
  String writeOnce() {
    String once = "the-write-" + writes++;
    Calls.Answer answer = calls.http("PUT", IDEMPOTENT, owner, PLAIN, "Idempotency-Key", once);
    assertThat(answer.status()).as(answer.toString()).isIn(200, 201);
    return once;
  }

  String lease(SplittableRandom random) {
    return leases.get(random.nextInt(LEASES));
  }

  String lock(SplittableRandom random) {
    return locks.get(random.nextInt(LEASES));
  }

  /** Of one shard: storage nodes know no others. */
  long scopedLease() {
    return scopedLease;
  }

  /** Of a scan of {@code prefix=kept/&limit=10}. */
  String pageToken() {
    return pageToken;
  }

  /** A watch's id from which on it has changed something in many groups. */
  String positions() {
    var revisions =
        Json.parse(calls.http("GET", "/v1/kv?limit=1", owner, "").body()).required("revisions");
    List<String> positions = new ArrayList<>();
    revisions.properties().forEach(e -> positions.add(e.getKey() + ":" + e.getValue()));
    for (int i = 0; i < 4; i++) {
      String key = "/v1/kv/hidden/" + hidden++ % 100;
      assertThat(calls.http("PUT", key, owner, MARK).status()).isIn(200, 201);
    }
    return String.join(",", positions);
  }

  /** Fails when anything of it was changed. */
  void verifyUntouched() {
    assertThat(state()).isEqualTo(before);
  }

  private String state() {
    StringBuilder state = new StringBuilder();
    var scan = Json.parse(calls.http("GET", "/v1/kv?prefix=kept/&limit=2000", owner, "").body());
    state.append(scan.required("items"));
    for (String lock : locks) {
      state.append(calls.http("GET", "/v1/locks/" + lock, owner, "").body());
      state.append(calls.http("GET", "/v1/elections/" + lock, owner, "").body());
    }
    for (String lease : leases) {
      var shown =
          Json.parse(calls.http("GET", "/v1/leases/" + lease + "?keys=true", owner, "").body());
      state.append(shown.required("keys"));
    }
    return state.append(calls.http("GET", "/admin/v1/roles", owner, "").body()).toString();
  }
}
