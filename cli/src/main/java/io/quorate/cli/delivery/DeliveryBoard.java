package io.quorate.cli.delivery;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.cli.prefix.FollowOptions;
import io.quorate.cli.prefix.FollowedPrefix;
import io.quorate.client.KeyValue;
import io.quorate.client.Lease;
import io.quorate.client.PutOptions;
import io.quorate.client.QuorateClient;
import io.quorate.proto.admin.ApiJson;
import io.quorate.proto.error.QuorateException;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Follows and changes the delivery keys of a prefix. For one thread. */
final class DeliveryBoard implements AutoCloseable {
  static final Duration LEASE_TTL = Duration.ofSeconds(15);

  /** An instance can't watch its program during a request. */
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

  final DeliveryKeys keys;
  private final FollowedPrefix states;
  private @Nullable DeliveryView view;
  private @Nullable Lease lease;

  DeliveryBoard(FollowOptions of, Supplier<QuorateClient> clients, Consumer<String> log)
      throws InterruptedException {
    keys = new DeliveryKeys(of.folder());
    try {
      states =
          new FollowedPrefix(
              FollowOptions.immediate(keys.folder(), of.watch, of.maxOutage),
              clients,
              line -> log.accept(line.replace("the keys", "the delivery's keys")));
    } catch (QuorateException e) {
      throw keys.explained(e);
    }
  }

  /** Waits for a moment, and returns whether the keys are being followed. */
  boolean poll() throws InterruptedException {
    if (states.awaitChange()) {
      view = null;
    }
    return states.isCurrent();
  }

  /** The view can lag, also behind this process's own writes. */
  DeliveryView view() {
    if (view == null) {
      view = keys.view(states.latest());
    }
    return view;
  }

  QuorateClient client() {
    return states.client().withTimeout(REQUEST_TIMEOUT);
  }

  DeliveryRecord read() {
    return keys.decodeRecord(client().kv().get(keys.record()).map(KeyValue::requireValue));
  }

  /** Writes a decision, unless the record has changed since the view that it was made from. */
  void replace(DeliveryRecord seen, DeliveryRecord next) {
    update(current -> current.equals(seen) ? next : current);
  }

  void update(UnaryOperator<DeliveryRecord> change) {
    var _ =
        client()
            .kv()
            .transact(transaction -> {
              DeliveryRecord current =
                  keys.decodeRecord(transaction.get(keys.record()).map(KeyValue::requireValue));
              DeliveryRecord next = change.apply(current);
              if (!next.equals(current)) {
                transaction.put(keys.record(), ApiJson.encode(next).toByteArray());
              }
              return next;
            });
  }

  /** Publishes a report unless the view has it. This also replaces a lease that has expired. */
  void publish(String id, InstanceReport report) {
    if (lease == null || lease.isLost()) {
      lease = client().leases().hold(LEASE_TTL, keys.record().getBytes(UTF_8));
    } else if (report.equals(view().instances().get(id))) {
      return;
    }
    client()
        .kv()
        .put(
            keys.instance(id),
            ApiJson.encode(report).toByteArray(),
            PutOptions.DEFAULT.endsWith(lease));
  }

  boolean isListed() {
    return lease != null;
  }

  /** Withdraws the report. If that fails, it expires. */
  void withdraw() {
    Lease held = lease;
    lease = null;
    if (held != null) {
      held.close();
    }
  }

  @Override
  public void close() {
    states.close();
  }
}
