package io.quorate.gateway.upstream;

import io.quorate.proto.config.HostPort;
import org.jspecify.annotations.Nullable;

/** Resolves a node's current address. */
@FunctionalInterface
public interface NodeDirectory {
  /** Returns the address; null for a node that is not in the catalog. */
  @Nullable HostPort addressOf(String nodeId);
}
