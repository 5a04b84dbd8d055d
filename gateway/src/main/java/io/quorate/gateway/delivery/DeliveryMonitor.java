package io.quorate.gateway.delivery;

import io.quorate.gateway.batch.Dispatcher;
import io.quorate.gateway.metrics.GatewayMetrics;
import io.quorate.gateway.scan.Scanner;
import io.quorate.gateway.watch.WatchHub;
import io.quorate.model.watch.Positions;
import io.quorate.model.watch.WatchedKeys;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the halted deliveries among those whose instances are connected to this event loop.
 *
 * <p>Each instance watches its delivery's folder. The monitor reads a folder when such a watch
 * begins or receives a change, so idle deliveries and other tenants cause no reads. It stores
 * nothing: after a restart, the instances resume their watches, and the count returns.
 *
 * <p>On its event loop only.
 */
public final class DeliveryMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(DeliveryMonitor.class);

  private static final int ROUND_MS = 1_000;

  /** A round reads at most one folder of each tenant. */
  private static final int MAX_READS_PER_ROUND = 64;

  /** Each monitored folder costs time in every round, even while it is idle. */
  static final int MAX_FOLDERS_PER_TENANT = 256;

  private static final int MAX_ROWS = 1_000;
  private static final int MAX_BYTES = 256 << 10;
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final Dispatcher dispatcher;
  private final WatchHub watches;
  private final GatewayMetrics metrics;

  /** The last change of each watch for which a read has been queued. */
  private final Map<WatchedKeys, Positions> queuedAt = new HashMap<>();

  /** The watches that need a read, in the order of their arrival. */
  private final Set<WatchedKeys> pending = new LinkedHashSet<>();

  private final Set<WatchedKeys> halted = new HashSet<>();

  public DeliveryMonitor(Dispatcher dispatcher, WatchHub watches, GatewayMetrics metrics) {
    this.dispatcher = dispatcher;
    this.watches = watches;
    this.metrics = metrics;
  }

  public void start() {
    dispatcher.timer().schedule(ROUND_MS, this::round);
  }

  private void round() {
    Map<WatchedKeys, Positions> watched = watches.lastChanges(boundedSelection());
    queuedAt.keySet().retainAll(watched.keySet());
    pending.retainAll(watched.keySet());
    for (WatchedKeys keys : List.copyOf(halted)) {
      count(keys, watched.containsKey(keys));
    }
    watched.forEach((keys, changedAt) -> {
      Positions before = queuedAt.put(keys, changedAt);
      if (before == null || !before.equalTo(changedAt)) {
        pending.add(keys);
      }
    });
    Set<Integer> tenants = new HashSet<>();
    List<Future<?>> reads = new ArrayList<>();
    for (WatchedKeys keys : List.copyOf(pending)) {
      if (reads.size() < MAX_READS_PER_ROUND && tenants.add(keys.tenantId())) {
        pending.remove(keys);
        reads.add(read(keys));
      }
    }
    Future.join(reads).onComplete(ended -> start());
  }

  /** Selects the watches of one round. */
  static Predicate<WatchedKeys> boundedSelection() {
    Map<Integer, Integer> counts = new HashMap<>();
    return keys ->
        DeliveryFolder.isBelowRoot(keys)
            && counts.merge(keys.tenantId(), 1, Integer::sum) <= MAX_FOLDERS_PER_TENANT
            && DeliveryFolder.isWatchedBy(keys);
  }

  /** After a failure, the folder keeps its last result until a later round has read it. */
  private Future<?> read(WatchedKeys keys) {
    DeliveryFolder folder = DeliveryFolder.of(keys);
    long deadlineNanos = dispatcher.timer().nanoTime() + TIMEOUT_NANOS;
    return dispatcher
        .retryStale(
            keys.tenantId(),
            deadlineNanos,
            () ->
                Scanner.begin(dispatcher, keys.tenantId(), folder.range(), false)
                    .next(new Scanner.Budget(MAX_ROWS, MAX_BYTES, deadlineNanos, TIMEOUT_NANOS)))
        .onSuccess(scanned -> count(keys, folder.isHalted(scanned)))
        .onFailure(error -> {
          LOG.debug("delivery not readable, retrying tenant_id={}", keys.tenantId(), error);
          pending.add(keys);
        });
  }

  /** The log leaves out the prefix, because the names of keys belong to the tenant. */
  private void count(WatchedKeys keys, boolean isHalted) {
    if (isHalted && halted.add(keys)) {
      LOG.info("delivery halted tenant_id={}", keys.tenantId());
      metrics.haltedDelivery(DeliveryFolder.of(keys), 1);
    } else if (!isHalted && halted.remove(keys)) {
      LOG.info("delivery no longer halted or watched tenant_id={}", keys.tenantId());
      metrics.haltedDelivery(DeliveryFolder.of(keys), -1);
    }
  }
}
