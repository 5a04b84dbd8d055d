package io.quorate.system.workload.watch;

import io.quorate.system.harness.AdminApi;
import io.quorate.system.workload.ClientThreads;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/**
 * Repeatedly compacts the history up to what the watcher of all keys received a second ago. That
 * watcher never has a gap, but a watcher that was disconnected for longer does.
 */
public final class Compactions implements AutoCloseable {
  private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(1_000);
  private static final int TIMEOUT_MS = 10_000;

  private final WatchLoad watchers;
  private final List<AdminApi> gateways;
  private final Random random;
  private final ClientThreads clients = new ClientThreads("compactions");
  private final Map<String, Long> givenUp = new HashMap<>();
  private Map<String, Long> next = Map.of();
  private long nextNanos = System.nanoTime();

  public Compactions(WatchLoad watchers, List<AdminApi> gateways, long seed) {
    this.watchers = watchers;
    this.gateways = List.copyOf(gateways);
    this.random = new Random(seed * 47);
    clients.start(TIMEOUT_MS * 4, () -> this, Compactions::next, compactions -> {});
  }

  private boolean next() {
    if (System.nanoTime() - nextNanos < 0) {
      return false;
    }
    next.forEach(this::compact);
    next = watchers.toldOfEverything();
    nextNanos = System.nanoTime() + PERIOD_NANOS;
    return true;
  }

  private void compact(String group, long revision) {
    synchronized (givenUp) {
      givenUp.merge(group, revision, Math::max);
    }
    try {
      gateways.get(random.nextInt(gateways.size())).compact(group, revision);
    } catch (IOException e) {
      // Under a fault it may fail, or take effect without an answer; the next one is as good.
      return;
    }
  }

  /** By group the highest revision below which history may be gone. */
  public Map<String, Long> givenUp() {
    synchronized (givenUp) {
      return Map.copyOf(givenUp);
    }
  }

  @Override
  public void close() {
    clients.close();
  }
}
