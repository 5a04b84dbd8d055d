package io.quorate.system.fault.recovery;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What a successful operation asserts: the tenant had this state at one instant of a period.
 *
 * @param what the operation, for the report
 * @param histories any of which may have had the state; several if a clone shares the store
 * @param ignoredKeys keys that the result does not take from that state
 */
record Claim(
    String what,
    List<TenantHistory> histories,
    Map<String, String> state,
    long fromMs,
    long toMs,
    Set<String> ignoredKeys) {
  /** Processes share the machine's clock, but each rounds it to milliseconds. */
  static final long ROUNDING_MS = 2;

  Claim {
    histories = List.copyOf(histories);
    state = Map.copyOf(state);
    ignoredKeys = Set.copyOf(ignoredKeys);
  }

  /** A claim about one stated instant. */
  static Claim at(String what, List<TenantHistory> histories, Map<String, String> state, long ms) {
    return new Claim(what, histories, state, ms, ms, Set.of());
  }

  boolean holdsIn(TenantHistory history) {
    return history.had(state, fromMs - ROUNDING_MS, toMs + ROUNDING_MS, ignoredKeys);
  }

  Optional<String> violation() {
    return histories.stream().anyMatch(this::holdsIn)
        ? Optional.empty()
        : Optional.of(
            "%s is not the state of %s: %s"
                .formatted(
                    what,
                    Instant.ofEpochMilli(fromMs),
                    histories.get(0).explain(state, fromMs, ignoredKeys)));
  }
}
