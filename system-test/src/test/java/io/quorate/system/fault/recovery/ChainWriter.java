package io.quorate.system.fault.recovery;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.system.fault.recovery.RecoveryJudge.Success;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.http.Response;
import java.io.IOException;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Writes unique values to keys of all groups on a thread of its own, and takes locks. Each write is
 * sent after the previous one is acknowledged, so the writes form one causal chain, and a state
 * with a later write but not an earlier one is wrong. A write is retried with its idempotency key
 * until it succeeds, so the history has no unknown outcomes. One other thread controls it.
 */
final class ChainWriter implements AutoCloseable {
  static final String PREFIX = "k/";
  private static final int KEY_COUNT = 32;
  static final Set<String> KEYS =
      IntStream.range(0, KEY_COUNT)
          .mapToObj(i -> PREFIX + i)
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
    String id = UUID.randomUUID().toString();
    String method = value == null ? "DELETE" : "PUT";
    String body = value == null ? "" : value;
    Response response =
        Await.value(
            method + " " + key + " is acknowledged",
            JudgedGateway.PATIENCE,
            () -> {
              Response attempt =
                  gateway.send(gateway.user, method, "/v1/kv/" + key, body, "Idempotency-Key", id);
              if (attempt.status() >= 300 && attempt.status() != 404) {
                Thread.sleep(RETRY_MS);
                throw new IOException(attempt.text());
              }
              return attempt;
            });
    if (response.status() == 404) {
      judge.violated("the acknowledged key " + key + " is missing: " + response.text());
    } else if (value != null) {
      numbers.written(key, response.etagRevision(), value);
    }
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
