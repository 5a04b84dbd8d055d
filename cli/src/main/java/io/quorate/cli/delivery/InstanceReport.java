package io.quorate.cli.delivery;

import java.util.Objects;
import java.util.stream.Stream;

/**
 * What an instance publishes under its lease.
 *
 * @param state the digest of what it runs; empty if it runs nothing
 * @param problem why it has not passed its check with that state; empty if it has
 */
record InstanceReport(int format, String name, String state, String problem) {
  InstanceReport {
    Stream.of(name, state, problem).forEach(Objects::requireNonNull);
  }

  boolean serves(String digest) {
    return state.equals(digest) && problem.isEmpty();
  }
}
