package io.quorate.runtime.discovery;

import io.quorate.proto.config.HostPort;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** One {@code host:port} of a list. */
public record FixedAddress(HostPort address) implements NodeSource {
  public static List<NodeSource> all(Collection<HostPort> addresses) {
    return addresses.stream().<NodeSource>map(FixedAddress::new).toList();
  }

  @Override
  public Future<List<HostPort>> lookUp(Vertx vertx) {
    return Future.succeededFuture(List.of(address));
  }

  @Override
  public Optional<HostPort> fixed() {
    return Optional.of(address);
  }

  @Override
  public String toString() {
    return address.toString();
  }
}
