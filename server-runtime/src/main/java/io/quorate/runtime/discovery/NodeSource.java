package io.quorate.runtime.discovery;

import io.quorate.proto.config.HostPort;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Optional;

/**
 * A source of storage nodes' addresses: one element of a list in the configuration. Its answer may
 * be partial, stale or wrong, so it only says where to call, and never who is a member. A source is
 * an immutable value, and its {@code toString} is its text in the configuration.
 */
public interface NodeSource {
  /** Makes one lookup, which has a timeout. Must be called on an event loop. */
  Future<List<HostPort>> lookUp(Vertx vertx);

  /** The address, if it is known without a lookup. */
  default Optional<HostPort> fixed() {
    return Optional.empty();
  }
}
