package io.quorate.system.fault.link;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Kv;
import io.quorate.client.Operations;
import io.quorate.client.QuorateClient;
import io.quorate.client.Transaction;
import io.quorate.client.Watch;
import io.quorate.client.WatchEvent;
import io.quorate.client.WatchRequest;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.net.NetworkedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/**
 * A light load of each kind of client, on both groups through each gateway. It measures how long
 * each client goes without a success.
 */
final class LinkLoad implements AutoCloseable {
  static final List<String> KINDS = List.of("Puts", "Transactions", "Watches", "Direct clients");
  private static final long PAUSE_MS = 200;
  private static final byte[] VALUE = {1};

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<QuorateClient> clients = new ArrayList<>();
  private final List<QuorateClient> directClients = new ArrayList<>();
  private final List<Worker> workers = new ArrayList<>();
  private final AtomicReference<String> violation = new AtomicReference<>();

  /** Starts the clients. The keys of each prefix must be in another group. */
  LinkLoad(NetworkedCluster cluster, List<String> prefixes) throws IOException {
    String password = Files.readString(cluster.passwordFile()).strip();
    for (String gateway : cluster.gatewayIds()) {
      Kv kv = signIn(QuorateClient.builder(cluster.url(gateway)), password).kv();
      QuorateClient direct = signIn(QuorateClient.builder(cluster.url(gateway)).direct(), password);
      directClients.add(direct);
      Operations both = Transaction.always();
      for (String prefix : prefixes) {
        String key = prefix + gateway;
        both = both.increment(key + "/count", 1);
        start("Watches", key, watcher(kv, key));
        start("Puts", key, () -> kv.put(key, VALUE));
        start("Direct clients", key, () -> direct.kv().put(key + "/direct", VALUE));
      }
      Transaction transaction = both.build();
      start("Transactions", gateway, () -> kv.commit(transaction));
    }
  }

  private QuorateClient signIn(QuorateClient.Builder builder, String password) {
    QuorateClient client = builder.build();
    clients.add(client);
    var _ = client.auth().login("default", "admin", password);
    // A longer timeout would measure the client's own backoff.
    return client.withTimeout(Duration.ofSeconds(3));
  }

  /** Waits for changes of a key, which must arrive once each and in order. */
  private Runnable watcher(Kv kv, String key) {
    Watch watch = kv.watch(WatchRequest.key(key.getBytes(UTF_8)));
    AtomicLong version = new AtomicLong();
    return () -> {
      for (WatchEvent event = watch.next();
          event != null;
          event = watch.next(Duration.ZERO).orElse(null)) {
        for (WatchEvent.Change change : event.changes()) {
          if (change.put().version() != version.incrementAndGet()) {
            violation.compareAndSet(
                null,
                "%s: version %s instead of %s".formatted(key, change.put().version(), version));
          }
        }
      }
    };
  }

  private void start(String kind, String name, Runnable request) {
    Worker worker = new Worker(kind, name, request);
    workers.add(worker);
    threads.execute(worker);
  }

  /**
   * Waits until each client has completed a request that began after this call, and returns the
   * longest gap of each kind since {@code sinceNanos}, in milliseconds.
   */
  Map<String, Long> awaitServed(long sinceNanos) throws InterruptedException {
    long now = System.nanoTime();
    Map<String, Long> gaps = new HashMap<>();
    for (Worker worker : workers) {
      Await.until(
          worker.kind + " of " + worker.name,
          Duration.ofMinutes(1),
          () ->
              worker.successes.tailSet(now).size() >= 2
                  ? Optional.empty()
                  : Optional.of("last error: " + worker.lastError));
      long last = sinceNanos;
      for (long at : worker.successes.tailSet(sinceNanos)) {
        gaps.merge(worker.kind, (at - last) / 1_000_000, Math::max);
        last = at;
      }
    }
    assertThat(violation).hasNullValue();
    return gaps;
  }

  long directAnswers() {
    return directClients.stream().mapToLong(QuorateClient::directAnswers).sum();
  }

  @Override
  public void close() {
    threads.shutdownNow();
    clients.forEach(QuorateClient::close);
  }

  private static final class Worker implements Runnable {
    final String kind;
    final String name;
    final Runnable request;
    final NavigableSet<Long> successes = new ConcurrentSkipListSet<>();
    volatile RuntimeException lastError;

    Worker(String kind, String name, Runnable request) {
      this.kind = kind;
      this.name = name;
      this.request = request;
    }

    @Override
    public void run() {
      while (!Thread.currentThread().isInterrupted()) {
        try {
          request.run();
          successes.add(System.nanoTime());
        } catch (RuntimeException e) {
          lastError = e;
        }
        LockSupport.parkNanos(PAUSE_MS * 1_000_000);
      }
    }
  }
}
