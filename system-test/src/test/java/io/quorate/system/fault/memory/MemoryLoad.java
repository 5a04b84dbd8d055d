package io.quorate.system.fault.memory;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.http.HttpConnection;
import io.quorate.system.harness.http.Json;
import io.quorate.system.harness.http.Response;
import io.quorate.system.harness.http.Session;
import io.quorate.system.harness.http.Targets;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;

/**
 * Clients of several tenants that fill the queues and buffers of all groups: small idempotent
 * writes, values of up to 1 MiB, scans of those values, and watches of all keys. Each client sends
 * its next request as soon as it has a response, and pauses briefly after an error.
 */
final class MemoryLoad {
  static final String SMALL_WRITES = "small writes";
  static final String LARGE_WRITES = "large writes";
  static final String SCANS = "scans";
  static final String WATCHED_BYTES = "watched bytes";
  static final String WRITTEN_BYTES = "written bytes";

  private static final int TENANTS = 4;
  private static final int LARGE_WRITERS = 64;
  private static final int SMALL_WRITERS = 3;
  private static final int LARGE_KEYS = 128;
  private static final int SMALL_KEYS = 50_000;
  private static final int BATCH = 1_000;

  /** Long, so that uploads which share a busy gateway complete instead of starting again. */
  static final int TIMEOUT_MS = 120_000;

  private static final long ERROR_PAUSE_MS = 200;
  private static final String PASSWORD = "a password for the memory test";
  private static final byte[] NONE = {};

  private final URI gateway;
  private final List<byte[]> values = new ArrayList<>();
  private final List<Thread> threads = new ArrayList<>();
  private final Map<String, LongAdder> counts = new ConcurrentHashMap<>();
  private final Map<String, LongAdder> errors = new ConcurrentHashMap<>();
  private volatile boolean stopped;

  /** Sends one request, and returns whether it succeeded. */
  private interface Request {
    boolean send(Session session, HttpConnection connection) throws IOException;
  }

  /** Creates the tenants, each with a shard in every group, and starts their clients. */
  MemoryLoad(DevCluster cluster, int groups) throws IOException, InterruptedException {
    this.gateway = cluster.url();
    for (int bytes : new int[] {64 << 10, 256 << 10, 1 << 20, 1 << 20}) {
      byte[] value = new byte[bytes];
      ThreadLocalRandom.current().nextBytes(value);
      values.add(value);
    }
    for (int number = 0; number < TENANTS; number++) {
      Session tenant = createTenant(cluster, "load" + number, groups);
      addClients(LARGE_WRITERS, tenant, this::putLarge);
      addClients(SMALL_WRITERS, tenant, this::putSmall);
      addClients(1, tenant, this::scan);
      addClients(1, tenant, this::watch);
    }
    threads.forEach(Thread::start);
  }

  private Session createTenant(DevCluster cluster, String name, int shards)
      throws IOException, InterruptedException {
    var body = Json.object().put("name", name).put("shards", shards);
    body.putObject("owner").put("username", "ann").put("password", PASSWORD);
    cluster.admin().send("POST", "/admin/v1/tenants", body.toString()).expect(201);
    Session owner = new Session(gateway, name, "ann", PASSWORD);
    Await.untilTrue(
        "tenant " + name + " is served",
        () -> {
          try (HttpConnection connection = new HttpConnection(gateway, TIMEOUT_MS)) {
            return owner.send(connection, "GET", "/v1/kv?limit=1", NONE).status() == 200;
          }
        });
    return owner;
  }

  private void addClients(int count, Session session, Request request) {
    for (int i = 0; i < count; i++) {
      Thread thread = new Thread(() -> repeat(session, request), "memory-load");
      thread.setDaemon(true);
      threads.add(thread);
    }
  }

  private void repeat(Session session, Request request) {
    while (!stopped) {
      try (HttpConnection connection = new HttpConnection(gateway, TIMEOUT_MS)) {
        boolean isServed = true;
        while (isServed && !stopped) {
          isServed = request.send(session, connection);
        }
      } catch (IOException e) {
        add(errors, e.getClass().getSimpleName(), 1);
      }
      try {
        Thread.sleep(ERROR_PAUSE_MS);
      } catch (InterruptedException e) {
        return;
      }
    }
  }

  private boolean putLarge(Session session, HttpConnection connection) throws IOException {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    byte[] value = values.get(random.nextInt(values.size()));
    String target = Targets.kv("large/" + random.nextInt(LARGE_KEYS));
    boolean isWritten = succeeded(LARGE_WRITES, session.send(connection, "PUT", target, value));
    if (isWritten) {
      add(counts, LARGE_WRITES, 1);
      add(counts, WRITTEN_BYTES, value.length);
    }
    return isWritten;
  }

  private boolean putSmall(Session session, HttpConnection connection) throws IOException {
    var batch = Json.object();
    var operations = batch.putArray("operations");
    for (int i = 0; i < BATCH; i++) {
      String key = "small/" + ThreadLocalRandom.current().nextInt(SMALL_KEYS);
      operations.addObject().putObject("put").put("key", key).put("value", key);
    }
    Response response =
        session.send(
            connection,
            "POST",
            "/v1/batch",
            batch.toString().getBytes(UTF_8),
            "Content-Type",
            "application/json",
            "Idempotency-Key",
            UUID.randomUUID().toString());
    if (!succeeded(SMALL_WRITES, response)) {
      return false;
    }
    for (JsonNode result : response.json().required("results")) {
      if (result.has("code")) {
        add(errors, SMALL_WRITES + ": " + result.get("code").asText(), 1);
      } else {
        add(counts, SMALL_WRITES, 1);
      }
    }
    return true;
  }

  private boolean scan(Session session, HttpConnection connection) throws IOException {
    String prefix = ThreadLocalRandom.current().nextBoolean() ? "large/" : "small/";
    Response page = session.send(connection, "GET", "/v1/kv?limit=1000&prefix=" + prefix, NONE);
    boolean isRead = succeeded(SCANS, page);
    add(counts, SCANS, isRead ? 1 : 0);
    return isRead;
  }

  private boolean watch(Session session, HttpConnection connection) throws IOException {
    Response head =
        connection.openStream("/v1/watch?previous=true", "Authorization", session.authorization());
    if (succeeded("watches", head)) {
      int bytes;
      do {
        bytes = connection.nextChunk().length;
        add(counts, WATCHED_BYTES, bytes);
      } while (bytes > 0 && !stopped);
    }
    return false;
  }

  private boolean succeeded(String what, Response response) {
    if (response.status() >= 300) {
      add(errors, what + ": " + response.json().path("code").asText(), 1);
    }
    return response.status() < 300;
  }

  private static void add(Map<String, LongAdder> sums, String name, long amount) {
    sums.computeIfAbsent(name, _ -> new LongAdder()).add(amount);
  }

  long count(String name) {
    return counts.getOrDefault(name, new LongAdder()).sum();
  }

  /** The number of failed operations by kind and error code. */
  Map<String, LongAdder> errors() {
    return new TreeMap<>(errors);
  }

  /** Lets each client end after its current request. */
  void stop() {
    stopped = true;
  }

  void awaitEnd() throws InterruptedException {
    for (Thread thread : threads) {
      thread.join();
    }
  }
}
