package io.quorate.system.workload.expiry;

import io.quorate.system.harness.http.HttpConnection;
import io.quorate.system.harness.http.Json;
import io.quorate.system.harness.http.Response;
import io.quorate.system.harness.http.Targets;
import io.quorate.system.workload.LoadKeys;
import io.quorate.system.workload.RegisterLoad.SignedInGateway;
import io.quorate.system.workload.history.Action;
import io.quorate.system.workload.history.RecordedClient;
import io.quorate.system.workload.transaction.IdempotentClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Holds one lease after the other: it attaches keys, renews the lease for a while, and then revokes
 * it or lets it expire. Some leases are never renewed, and some are scoped to one shard. Grants and
 * revocations are retried, and keep-alives are not. For one thread.
 */
final class LeaseOwner implements AutoCloseable {
  private static final byte[] NONE = {};
  private static final int TIMEOUT_MS = 10_000;
  private static final int KEYS = 2;

  private final int id;
  private final LoadKeys keys;
  private final ExpiryRecorder recorder;
  private final Random random;
  private final SignedInGateway endpoint;
  private final IdempotentClient once;
  private final RecordedClient http;
  private final HttpConnection keeping;
  private @Nullable LeaseLifetime lease;
  private String scope = "";
  private boolean isLazy;
  private long plannedEndNanos;
  private int sequence;

  LeaseOwner(
      int id,
      List<SignedInGateway> endpoints,
      LoadKeys keys,
      ExpiryRecorder recorder,
      Random random) {
    this.id = id;
    this.keys = keys;
    this.recorder = recorder;
    this.random = random;
    this.endpoint = endpoints.get(id % endpoints.size());
    this.once = new IdempotentClient(id, endpoints, random);
    this.http =
        new RecordedClient(
            id, endpoint.gateway(), endpoint.session(), recorder.operations(), TIMEOUT_MS);
    this.keeping = new HttpConnection(endpoint.gateway(), TIMEOUT_MS);
  }

  /** Does the next thing with its lease. */
  void next() {
    LeaseLifetime present = lease;
    if (present == null) {
      grant();
      return;
    }
    long now = System.nanoTime();
    if (now - plannedEndNanos > 0) {
      part(present);
    } else if (!isLazy && now - present.keptNanos() > present.ttlMs() * 1_000_000 / 3) {
      keep(present);
    } else {
      use(present);
    }
  }

  private void grant() {
    long ttlMs = 1_000L * (1 + random.nextInt(2));
    scope = random.nextInt(3) == 0 ? tag() : "";
    isLazy = random.nextInt(4) == 0;
    var body = Json.object().put("ttl", ttlMs / 1_000 + "s");
    if (!scope.isEmpty()) {
      body.put("scope", recorder.owned(scope, id, 0));
    }
    long called = System.nanoTime();
    Response answer =
        once.send(
            "POST",
            "/v1/leases",
            body.toString().getBytes(StandardCharsets.UTF_8),
            UUID.randomUUID().toString(),
            why -> {});
    if (answer.status() != 201) {
      throw new IllegalStateException("a grant was answered " + answer);
    }
    String leaseId = answer.json().required("id").textValue();
    // An attempt without an answer may have been the one that took effect: so from the first on.
    know(LeaseLifetime.granted(leaseId, ttlMs, called));
    plannedEndNanos = called + TimeUnit.MILLISECONDS.toNanos(300 + random.nextInt(2_700));
  }

  private void know(LeaseLifetime lifetime) {
    lease = lifetime;
    recorder.know(lifetime);
  }

  private void keep(LeaseLifetime present) {
    long called = System.nanoTime();
    try {
      Response answer = endpoint.session().send(keeping, "PUT", target(present), NONE);
      switch (answer.status()) {
        case 200 -> know(present.kept(called));
        case 404 -> lease = null;
        case 401, 429, 500, 503, 504 -> {}
        default -> throw new IllegalStateException("a keep-alive was answered " + answer);
      }
    } catch (IOException e) {
      // Not known whether it was kept alive: then it counts as not.
      keeping.close();
    }
  }

  /** Revokes it, or forgets it. */
  private void part(LeaseLifetime present) {
    lease = null;
    if (random.nextBoolean()) {
      return;
    }
    long called = System.nanoTime();
    // Others judge meanwhile what they see: it may end from now on.
    recorder.know(present.revoked(called, ExpiryTimes.NEVER));
    Response answer =
        once.send("DELETE", target(present), NONE, UUID.randomUUID().toString(), why -> {});
    if (answer.status() != 204 && answer.status() != 404) {
      throw new IllegalStateException("a revocation was answered " + answer);
    }
    recorder.know(present.revoked(called, System.nanoTime()));
    if (random.nextInt(3) == 0) {
      attach(present);
    }
  }

  private void use(LeaseLifetime present) {
    switch (random.nextInt(6)) {
      case 0, 1, 2 -> attach(present);
      case 3 -> http.perform(key(), new Action.Put(value()));
      default -> http.perform(key(), new Action.Read());
    }
  }

  private void attach(LeaseLifetime present) {
    http.perform(key(), new Action.PutEnding(value(), 0, present.id()));
  }

  private static String target(LeaseLifetime lease) {
    return "/v1/leases/" + Targets.percentEncode(lease.id());
  }

  private String key() {
    return recorder.owned(scope.isEmpty() ? tag() : scope, id, random.nextInt(KEYS));
  }

  private String tag() {
    List<String> tags = keys.tags();
    return tags.get(random.nextInt(tags.size()));
  }

  private String value() {
    return "l" + id + "-" + sequence++;
  }

  @Override
  public void close() {
    once.close();
    http.close();
    keeping.close();
  }
}
