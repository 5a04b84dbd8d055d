package io.quorate.system.bench.neighbours;

import static io.quorate.system.harness.ResultTable.cell;

import io.quorate.proto.error.QuorateException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/**
 * A closed loop: each client sends its next request when it has a response, and pauses after a
 * failure as Retry-After says. A turn lasts until its last response, so that a short turn of slow
 * requests has an exact rate too. For one thread.
 */
final class BusyClients implements AutoCloseable {
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<BusyLoad.Client> clients = new ArrayList<>();
  private final Runnable disconnect;
  private final LongAdder operations = new LongAdder();
  private FailureCounts failures = new FailureCounts();
  private long nanos;

  BusyClients(BusyLoad.Clients factory, int count, Runnable disconnect) throws Exception {
    this.disconnect = disconnect;
    for (int i = 0; i < count; i++) {
      clients.add(factory.create(i));
    }
  }

  /** Runs a turn, and discards all figures so far. */
  void warmUp(Duration length) throws Exception {
    run(length);
    operations.reset();
    failures = new FailureCounts();
    nanos = 0;
  }

  void run(Duration length) throws Exception {
    during(() -> {
      Thread.sleep(length.toMillis());
      return length;
    });
  }

  /** Runs a turn for as long as the action takes, and returns the action's result. */
  <T> T during(Callable<T> action) throws Exception {
    CountDownLatch stop = new CountDownLatch(1);
    long start = System.nanoTime();
    List<Future<?>> running = new ArrayList<>();
    for (BusyLoad.Client client : clients) {
      running.add(
          threads.submit(() -> {
            loop(client, stop);
            return client;
          }));
    }
    T result;
    try {
      result = action.call();
    } finally {
      stop.countDown();
    }
    for (Future<?> client : running) {
      client.get();
    }
    nanos += System.nanoTime() - start;
    return result;
  }

  private void loop(BusyLoad.Client client, CountDownLatch stop) throws InterruptedException {
    int pauseSeconds = 0;
    while (!stop.await(pauseSeconds, TimeUnit.SECONDS)) {
      try {
        operations.add(client.next());
        pauseSeconds = 0;
      } catch (FailedRequest e) {
        operations.add(e.succeededOperations);
        failures.add(e);
        pauseSeconds = e.pauseSeconds;
      } catch (IOException | QuorateException | CompletionException e) {
        failures.add(e);
        pauseSeconds = FailedRequest.DEFAULT_PAUSE_SECONDS;
      }
    }
  }

  /** Successful operations a second, over all turns. */
  double perSecond() {
    return operations.sum() * 1e9 / nanos;
  }

  /** The rate and the failed requests, for a table. */
  String summary() {
    String rate = perSecond() < 100 ? cell("%.1f", perSecond()) : cell("%,.0f", perSecond());
    return failures.isEmpty() ? rate : rate + " (" + failures + ")";
  }

  @Override
  public void close() {
    threads.shutdownNow();
    disconnect.run();
  }
}
