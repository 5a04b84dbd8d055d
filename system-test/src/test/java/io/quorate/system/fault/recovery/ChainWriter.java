package io.quorate.system.fault.recovery;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.system.fault.recovery.RecoveryJudge.Success;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.http.Json;
import io.quorate.system.harness.http.Response;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes unique values to keys of all groups on a thread of its own, transfers amounts between
 * accounts, and takes locks. Each write is sent after the previous one is acknowledged, so the
 * writes form one causal chain, and a state with a later write but not an earlier one is wrong. A
 * write is retried with its idempotency key until it succeeds, so the history has no unknown
 * outcomes. One other thread controls it.
 */
final class ChainWriter implements AutoCloseable {
  static final String PREFIX = "k/";
  private static final int KEY_COUNT = 32;
  static final List<String> ACCOUNTS =
      IntStream.range(0, 12).mapToObj(i -> PREFIX + "account-" + i).toList();
  static final Set<String> KEYS =
      Stream.concat(IntStream.range(0, KEY_COUNT).mapToObj(i -> PREFIX + i), ACCOUNTS.stream())
          .collect(Collectors.toUnmodifiableSet());

  private static final int LOCKS = 4;
  private static final int WRITES_PER_LOCK = 15;
  private static final long THINK_MS = 15;
  private static final long RETRY_MS = 100;

  private final String name;
  private final TenantHistory history;
  private final RecoveryJudge judge;
  private final IssuedNumbers numbers;
  private final Random random;
  private final Thread thread = new Thread(this::run, "chain-writer");

  /** Held during a write, and while the writer is paused. */
  private final Semaphore turn = new Semaphore(0, true);

  private volatile JudgedGateway gateway;
  private volatile long writes;
  private volatile boolean onlyTransfers;
  private volatile @Nullable Throwable failure;

  /** Starts paused. The name sets its values apart from those of other writers. */
  ChainWriter(
      String name,
      JudgedGateway gateway,
      TenantHistory history,
      RecoveryJudge judge,
      IssuedNumbers numbers,
      long seed) {
    this.name = name;
    this.gateway = gateway;
    this.history = history;
    this.judge = judge;
    this.numbers = numbers;
    this.random = new Random(seed);
    thread.setDaemon(true);
    thread.start();
  }

  /** Returns when no write is in flight. The cluster must serve. */
  void pause() throws InterruptedException {
    turn.acquire();
    requireRunning();
  }

  void resume() {
    onlyTransfers = false;
    turn.release();
  }

  /** Resumes with nothing but transfers. */
  void resumeTransfers() {
    onlyTransfers = true;
    turn.release();
  }

  /** Writes to another cluster from now on; the writer must be paused. */
  void moveTo(JudgedGateway next) {
    gateway = next;
  }

  /** Waits for this many more writes. */
  void awaitWrites(int count) throws InterruptedException {
    long wanted = writes + count;
    while (writes < wanted) {
      requireRunning();
      Thread.sleep(THINK_MS);
    }
  }

  private void requireRunning() {
    if (failure != null) {
      throw new AssertionError("the writer has failed: " + failure, failure);
    }
  }

  private void run() {
    try {
      while (true) {
        turn.acquire();
        try {
          writeNext();
        } catch (RuntimeException | AssertionError e) {
          failure = e;
          return;
        } finally {
          turn.release();
        }
        Thread.sleep(THINK_MS);
      }
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
  }

  private void writeNext() throws InterruptedException {
    if (onlyTransfers || random.nextInt(3) == 0) {
      transfer();
    }
    if (!onlyTransfers) {
      writeKey();
    }
  }

  /** The amounts differ, so that two torn transfers don't cancel each other out. */
  private void transfer() throws InterruptedException {
    int from = random.nextInt(ACCOUNTS.size());
    int to = (from + random.nextInt(1, ACCOUNTS.size())) % ACCOUNTS.size();
    long amount = random.nextLong(1, 1_000_000_000);
    List<String> keys = List.of(ACCOUNTS.get(from), ACCOUNTS.get(to));
    ObjectNode request = Json.object();
    Map<String, String> written = new HashMap<>();
    for (String key : keys) {
      long by = key.equals(keys.get(0)) ? -amount : amount;
      request
          .withArrayProperty("success")
          .addObject()
          .putObject("increment")
          .put("key", key)
          .put("by", by);
      written.put(
          key, Long.toString(Long.parseLong(history.current().getOrDefault(key, "0")) + by));
    }
    long sentMs = System.currentTimeMillis();
    JsonNode results =
        acknowledged("POST", "/v1/txn", request.toString()).json().required("results");
    history.commit(sentMs, System.currentTimeMillis(), written);
    for (int i = 0; i < keys.size(); i++) {
      JsonNode result = results.required(i).required("increment");
      String balance = result.required("value").asText();
      numbers.written(keys.get(i), result.required("mod_revision").asLong(), balance);
      if (!balance.equals(written.get(keys.get(i)))) {
        judge.violated(
            "a transfer has left %s in %s, and not %s".formatted(balance, keys.get(i), written));
      }
    }
    judge.succeeded(Success.TRANSFER);
  }

  private void writeKey() throws InterruptedException {
    long number = writes + 1;
    String key = PREFIX + random.nextInt(KEY_COUNT);
    boolean deletes = random.nextInt(8) == 0 && history.current().containsKey(key);
    String value = deletes ? null : name + number;
    long sentMs = System.currentTimeMillis();
    write(key, value);
    history.write(sentMs, System.currentTimeMillis(), key, value);
    judge.succeeded(Success.WRITE);
    if (number % WRITES_PER_LOCK == 0) {
      lock("l" + number / WRITES_PER_LOCK % LOCKS);
    }
    writes = number;
  }

  /** Puts a value, or deletes the key for null, without adding that to the history. */
  void write(String key, @Nullable String value) throws InterruptedException {
    Response response =
        acknowledged(value == null ? "DELETE" : "PUT", "/v1/kv/" + key, value == null ? "" : value);
    if (response.status() == 404) {
      judge.violated("the acknowledged key " + key + " is missing: " + response.text());
    } else if (value != null) {
      numbers.written(key, response.etagRevision(), value);
    }
  }

  /** Retries a write until it succeeds, or finds no key. */
  private Response acknowledged(String method, String target, String body)
      throws InterruptedException {
    String id = UUID.randomUUID().toString();
    return Await.value(
        method + " " + target + " is acknowledged",
        JudgedGateway.PATIENCE,
        () -> {
          Response attempt =
              gateway.send(gateway.user, method, target, body, "Idempotency-Key", id);
          if (attempt.status() >= 300 && attempt.status() != 404) {
            Thread.sleep(RETRY_MS);
            throw new IOException(attempt.text());
          }
          return attempt;
        });
  }

  /** A lock whose release fails expires. */
  private void lock(String lock) throws InterruptedException {
    String target = "/v1/locks/" + lock;
    Response response = gateway.send(gateway.user, "POST", target + "?ttl=2s", "");
    if (response.status() == 200) {
      JsonNode held = response.json();
      numbers.issued("the fencing token of " + lock, held.required("fencing_token").asLong());
      judge.succeeded(Success.LOCK);
      gateway.send(
          gateway.user, "DELETE", target + "?lease=" + held.required("lease").asText(), "");
    }
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
