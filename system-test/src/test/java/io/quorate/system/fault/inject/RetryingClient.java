package io.quorate.system.fault.inject;

import io.quorate.client.QuorateClient;
import io.quorate.client.TokenStore;
import io.quorate.system.harness.net.NetworkedCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Writes and reads keys of all groups through the Java client with its usual retries, and counts
 * the requests that fail all the same.
 */
final class RetryingClient implements AutoCloseable {
  private static final int KEYS = 64;
  private static final int THREADS = 8;

  /** Of 1,000 requests. */
  private static final int MAY_FAIL = 1;

  /** The sign-in precedes the fault, and its password hash competes with the load for the CPU. */
  private static final Duration SIGN_IN_TIMEOUT = Duration.ofMinutes(1);

  private final QuorateClient client;
  private final List<Thread> threads = new ArrayList<>();
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();
  private final AtomicLong requests = new AtomicLong();
  private volatile boolean ended;

  /**
   * @param timeout of a request with all its attempts
   */
  RetryingClient(NetworkedCluster cluster, Duration timeout) throws IOException {
    client =
        QuorateClient.builder(cluster.url(cluster.gatewayIds().get(0)))
            .tokens(TokenStore.inMemory())
            .timeout(timeout)
            .build();
    var _ =
        client
            .withTimeout(SIGN_IN_TIMEOUT)
            .auth()
            .login("default", "admin", Files.readString(cluster.passwordFile()).strip());
    for (int i = 0; i < THREADS; i++) {
      threads.add(new Thread(this::run, "retrying client " + i));
    }
    threads.forEach(Thread::start);
  }

  private void run() {
    while (!ended) {
      String number = Long.toString(requests.getAndAdd(2) % KEYS);
      byte[] value = number.getBytes(StandardCharsets.UTF_8);
      String key = "retrying/" + number;
      try {
        var _ = client.kv().put(key, value);
        var _ = client.kv().get(key);
      } catch (RuntimeException e) {
        failures.add(key + ": " + e);
      }
    }
  }

  /** How many requests there were; fails when too many of them did. */
  String result() throws InterruptedException {
    ended = true;
    for (Thread thread : threads) {
      thread.join();
    }
    if (failures.size() * 1_000L > requests.get() * MAY_FAIL) {
      throw new AssertionError(
          "%s of %s requests failed: %s".formatted(failures.size(), requests, failures));
    }
    return "%s of %s requests with retries failed".formatted(failures.size(), requests);
  }

  @Override
  public void close() {
    ended = true;
    client.close();
  }
}
