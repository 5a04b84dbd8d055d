package io.quorate.cli.prefix;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.Shell;
import io.quorate.cli.output.RecordFormatter;
import io.quorate.client.KeyValue;
import io.quorate.client.LiveMap;
import io.quorate.client.QuorateClient;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.file.TextFile;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The states of a live map. The map itself recovers from outages. If its credentials are rejected,
 * this class connects again, so that a new sign-in takes effect without a restart.
 */
public final class FollowedPrefix implements StateSource, AutoCloseable {
  private static final long TICK_MS = 50;
  private static final long RECONNECT_NANOS = TimeUnit.SECONDS.toNanos(3);

  private record Subscription(QuorateClient client, LiveMap map) {}

  private final FollowOptions options;
  private final Supplier<QuorateClient> clients;
  private final Debouncer changes;
  private final OutageReport outage;
  private Subscription subscription;
  private long attemptNanos;

  /** Waits for the first state. */
  public FollowedPrefix(
      FollowOptions options, Supplier<QuorateClient> clients, Consumer<String> log)
      throws InterruptedException {
    this.options = options;
    this.clients = clients;
    changes = new Debouncer(options.debounce);
    outage = new OutageReport(log, options.maxOutage);
    subscription = awaitCluster();
  }

  private Subscription awaitCluster() throws InterruptedException {
    while (true) {
      try {
        return subscribe();
      } catch (QuorateException e) {
        if (!options.watch || !e.code().isTransient() || Thread.currentThread().isInterrupted()) {
          throw e;
        }
        outage.failed(e, System.nanoTime());
        TimeUnit.NANOSECONDS.sleep(RECONNECT_NANOS);
      }
    }
  }

  private Subscription subscribe() {
    QuorateClient client = clients.get();
    try {
      LiveMap map = client.kv().liveMap(options.folder());
      map.addListener(update -> changes.changed(System.nanoTime()));
      attemptNanos = System.nanoTime();
      return new Subscription(client, map);
    } catch (RuntimeException e) {
      client.close();
      throw e;
    }
  }

  @Override
  public boolean awaitChange() throws InterruptedException {
    TimeUnit.MILLISECONDS.sleep(TICK_MS);
    Optional<QuorateException> failure = subscription.map().failure();
    if (failure.isEmpty()) {
      outage.succeeded();
    } else {
      outage.failed(failure.get(), System.nanoTime());
      if (ExitCode.of(failure.get().code()) == ExitCode.NOT_ALLOWED
          && System.nanoTime() - attemptNanos >= RECONNECT_NANOS) {
        reconnect();
      }
    }
    return changes.take(System.nanoTime());
  }

  private void reconnect() {
    try {
      Subscription renewed = subscribe();
      close();
      subscription = renewed;
      changes.changed(System.nanoTime());
    } catch (QuorateException | CliException | UncheckedIOException e) {
      // The old map keeps its failure, which is reported until an attempt succeeds.
      attemptNanos = System.nanoTime();
    }
  }

  @Override
  public Map<String, byte[]> latest() {
    Map<String, byte[]> values = new LinkedHashMap<>();
    for (Map.Entry<String, KeyValue> entry : subscription.map().snapshot().entrySet()) {
      byte[] key = entry.getValue().key();
      byte[] value = entry.getValue().requireValue();
      if (!TextFile.isUtf8(key, 0, key.length)) {
        throw CliException.error(
            "the key " + RecordFormatter.text(key) + " is not UTF-8; rename or delete it");
      }
      if (!isFolder(entry.getValue())) {
        values.put(entry.getKey(), value);
      }
    }
    if (values.isEmpty() && !options.allowsEmpty) {
      throw CliException.notFound(
          "no key has the prefix "
              + Shell.quoted(options.folder())
              + "; check its spelling, or add --allow-empty");
    }
    return values;
  }

  /** Data from Consul has an empty key for each folder, which is no part of a state. */
  public static boolean isFolder(KeyValue row) {
    return row.requireValue().length == 0 && row.key()[row.key().length - 1] == '/';
  }

  public boolean isCurrent() {
    return subscription.map().failure().isEmpty();
  }

  /** The client is replaced after a new sign-in. */
  public QuorateClient client() {
    return subscription.client();
  }

  @Override
  public void close() {
    subscription.map().close();
    subscription.client().close();
  }
}
