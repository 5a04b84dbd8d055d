package io.quorate.client;

import java.net.URI;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

/** Chooses a client's gateway: all calls use one until it fails, and then the next. Thread-safe. */
final class GatewayFailover {
  private final List<URI> gateways;
  private final AtomicReference<URI> current;

  GatewayFailover(List<URI> gateways) {
    this.gateways = gateways.stream().distinct().toList();
    this.current = new AtomicReference<>(gateways.get(0));
  }

  URI current() {
    return Objects.requireNonNull(current.get());
  }

  int size() {
    return gateways.size();
  }

  boolean canFailOver() {
    return gateways.size() > 1;
  }

  /** Calls that fail together advance by one gateway in all. */
  void failed(URI gateway) {
    current.compareAndSet(gateway, gateways.get((gateways.indexOf(gateway) + 1) % gateways.size()));
  }
}
