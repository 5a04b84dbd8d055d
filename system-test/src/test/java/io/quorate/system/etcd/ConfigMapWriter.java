package io.quorate.system.etcd;

import io.quorate.system.harness.Await;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/** Creates config maps at an API server one after the other, and repeats a request that fails. */
final class ConfigMapWriter {
  private static final int SOME = 20;

  private final ApiServer server;
  private final AtomicInteger created = new AtomicInteger();
  private final AtomicInteger errors = new AtomicInteger();
  private final AtomicLong longestNanos = new AtomicLong();
  private long lastNanos = System.nanoTime();

  ConfigMapWriter(ApiServer server) {
    this.server = server;
  }

  /** Sends one request, on the writer's thread; false if it has failed. */
  boolean next() {
    try {
      if (!server.create("map-" + created.get())) {
        errors.incrementAndGet();
        return false;
      }
    } catch (IOException | InterruptedException e) {
      throw new IllegalStateException("curl can't be run", e);
    }
    long now = System.nanoTime();
    if (created.getAndIncrement() > 0) {
      longestNanos.accumulateAndGet(now - lastNanos, Math::max);
    }
    lastNanos = now;
    return true;
  }

  void awaitMore() throws InterruptedException {
    int wanted = created.get() + SOME;
    var _ = Await.until("config maps are created", created::get, count -> count >= wanted);
  }

  void awaitAllCached() throws InterruptedException {
    List<String> all = IntStream.range(0, created.get()).mapToObj(i -> "map-" + i).toList();
    Await.untilTrue(
        "the watch cache has all config maps",
        () -> Set.copyOf(server.cachedNames()).containsAll(all));
  }

  int errors() {
    return errors.get();
  }

  @Override
  public String toString() {
    return "%s config maps, %s errors, longest pause %s ms"
        .formatted(created, errors, TimeUnit.NANOSECONDS.toMillis(longestNanos.get()));
  }
}
