package io.quorate.system.acceptance.ui;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.QuorateClient;
import io.quorate.system.harness.DevCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * Reads and writes of the demo's tenants that rise and fall, so that pictures show a cluster at
 * work.
 */
final class ExampleTraffic implements AutoCloseable {
  private static final int READS_PER_WRITE = 6;

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Future<?>> clients = new ArrayList<>();
  private volatile boolean isClosed;

  /** Starts the traffic, and returns when it has run for some time. */
  ExampleTraffic(DevCluster cluster, Duration lead) throws InterruptedException {
    start(cluster, "default", Duration.ofMillis(25), Duration.ofSeconds(110));
    start(cluster, "payments", Duration.ofMillis(6), Duration.ofSeconds(170));
    start(cluster, "search", Duration.ofMillis(30), Duration.ofSeconds(70));
    Thread.sleep(lead.toMillis());
  }

  private void start(DevCluster cluster, String tenant, Duration pause, Duration period) {
    clients.add(
        threads.submit(() -> {
          try (QuorateClient client = cluster.client(tenant)) {
            for (int key = 1; !isClosed; key++) {
              client.kv().put("sessions/" + key, "{\"cart\":[]}".repeat(500).getBytes(UTF_8));
              for (int i = 0; i < READS_PER_WRITE; i++) {
                var _ =
                    client.kv().get("sessions/" + (1 + ThreadLocalRandom.current().nextInt(key)));
                double wave = Math.sin(2 * Math.PI * System.nanoTime() / period.toNanos());
                TimeUnit.NANOSECONDS.sleep((long) (pause.toNanos() * (1.5 + wave / 2)));
              }
            }
          }
          return null;
        }));
  }

  /** Stops the traffic, and fails if a request has failed. */
  void requireNoFailure() throws ExecutionException, InterruptedException {
    close();
    for (Future<?> client : clients) {
      client.get();
    }
  }

  @Override
  public void close() {
    isClosed = true;
    threads.shutdown();
  }
}
