package io.quorate.system.bench.neighbours;

import io.quorate.system.bench.etcd.EtcdConnection;
import io.quorate.system.harness.Await;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.SynchronizedHistogram;

/**
 * An open loop of 50 puts and 50 gets a second, which also renews a lease each second. Latency
 * counts from when a request was due, and nothing is retried.
 *
 * @param grant grants a lease, and returns its renewal
 */
record QuietTenant(
    Callable<?> put, Callable<?> get, Callable<Callable<?>> grant, Runnable disconnect)
    implements AutoCloseable {
  private static final int PER_SECOND = 50;
  private static final int LEASE_SECONDS = 5;
  private static final long INTERVAL_NANOS = 1_000_000_000 / PER_SECOND;
  private static final int MAX_IN_FLIGHT = 256;
  private static final String KEY = "flag";

  /** Latencies in nanoseconds, including those of failed requests. */
  record Observed(Histogram puts, Histogram gets, FailureCounts failures) {
    /**
     * A percentile of the puts or the gets, whichever is higher, relative to that of other puts.
     */
    double relativeTo(Observed base, double percentile) {
      return Math.max(puts.getValueAtPercentile(percentile), gets.getValueAtPercentile(percentile))
          / (double) base.puts.getValueAtPercentile(percentile);
    }
  }

  static QuietTenant overHttp(BenchTenant tenant, Runnable disconnect) throws IOException {
    ThreadLocal<TenantConnection> http = ThreadLocal.withInitial(tenant::http);
    String target = "/v1/kv/" + KEY;
    http.get().call("PUT", target, BenchTenant.value(1));
    return new QuietTenant(
        () -> http.get().call("PUT", target, BenchTenant.value(1)),
        () -> http.get().call("GET", target, TenantConnection.NO_BODY),
        () -> {
          String lease = "/v1/leases/" + http.get().grantLease(LEASE_SECONDS);
          return () -> http.get().call("PUT", lease, TenantConnection.NO_BODY);
        },
        disconnect);
  }

  static QuietTenant overEtcd(URI url) {
    EtcdConnection connection = new EtcdConnection(url);
    EtcdLoads etcd = new EtcdLoads(connection);
    etcd.put(KEY, 1);
    return new QuietTenant(
        () -> etcd.put(KEY, 1),
        () -> etcd.get(KEY),
        () -> {
          long lease = etcd.grantLease(LEASE_SECONDS);
          return () -> etcd.renewLease(lease);
        },
        connection::close);
  }

  Observed observe(Duration length) throws InterruptedException {
    return observe(Duration.ZERO, length);
  }

  /** Sends requests for both times, and leaves out the latencies of the first. */
  Observed observe(Duration warmUp, Duration length) throws InterruptedException {
    Histogram discarded = new SynchronizedHistogram(3);
    Observed seen =
        new Observed(
            new SynchronizedHistogram(3), new SynchronizedHistogram(3), new FailureCounts());
    // Idle threads are reused with their connections. At the bound, the caller falls behind, which
    // the latencies include.
    ExecutorService threads =
        new ThreadPoolExecutor(
            0,
            MAX_IN_FLIGHT,
            1,
            TimeUnit.MINUTES,
            new SynchronousQueue<>(),
            new ThreadPoolExecutor.CallerRunsPolicy());
    Optional<Callable<?>> renewal = attempt(grant, seen);
    Runnable renew = () -> renewal.ifPresent(request -> attempt(request, seen));
    long start = System.nanoTime();
    for (long i = 1; i <= warmUp.plus(length).toNanos() / INTERVAL_NANOS; i++) {
      long due = start + i * INTERVAL_NANOS;
      while (System.nanoTime() - due < 0) {
        LockSupport.parkNanos(due - System.nanoTime());
      }
      boolean counts = due - start > warmUp.toNanos();
      threads.execute(() -> time(put, due, counts ? seen.puts() : discarded, seen));
      threads.execute(() -> time(get, due, counts ? seen.gets() : discarded, seen));
      if (i % PER_SECOND == 0) {
        threads.execute(renew);
      }
    }
    threads.shutdown();
    if (!threads.awaitTermination(Await.PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
      throw new IllegalStateException("a request of the quiet tenant does not end");
    }
    return seen;
  }

  private static void time(Callable<?> request, long due, Histogram latencies, Observed seen) {
    attempt(request, seen);
    latencies.recordValue(System.nanoTime() - due);
  }

  private static <T> Optional<T> attempt(Callable<T> request, Observed seen) {
    try {
      return Optional.of(request.call());
    } catch (Exception e) {
      seen.failures().add(e);
      return Optional.empty();
    }
  }

  @Override
  public void close() {
    disconnect.run();
  }
}
