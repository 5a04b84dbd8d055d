package io.quorate.cli.delivery;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The one key through which a prefix's instances take turns. It has no lease, so a halt outlasts
 * the instance that caused it.
 *
 * @param passed the digests of the last states that have passed a check and failed none, newest
 *     first
 */
record DeliveryRecord(int format, List<String> passed, List<Turn> turns) {
  static final int FORMAT = 1;
  static final DeliveryRecord EMPTY = new DeliveryRecord(FORMAT, List.of(), List.of());
  private static final int KEPT_STATES = 4;

  /**
   * An instance's right to try a state.
   *
   * @param failure empty while it tries
   */
  record Turn(String instance, String name, String state, String failure) {
    Turn {
      Stream.of(instance, name, state, failure).forEach(Objects::requireNonNull);
    }

    boolean isOpenFor(String id) {
      return instance.equals(id) && failure.isEmpty();
    }

    Turn failed(String reason) {
      return new Turn(instance, name, state, reason);
    }
  }

  DeliveryRecord {
    passed = List.copyOf(passed);
    turns = List.copyOf(turns);
  }

  boolean isProven(String state) {
    return passed.indexOf(state) == 0;
  }

  Optional<Turn> openTurnOf(String instance) {
    return turns.stream().filter(turn -> turn.isOpenFor(instance)).findFirst();
  }

  DeliveryRecord with(Turn turn) {
    return new DeliveryRecord(
        FORMAT, passed, Stream.concat(turns.stream(), Stream.of(turn)).distinct().toList());
  }

  DeliveryRecord without(Predicate<Turn> isRemoved) {
    return new DeliveryRecord(FORMAT, passed, turns.stream().filter(isRemoved.negate()).toList());
  }

  DeliveryRecord withPassed(String state) {
    boolean hasFailed =
        turns.stream().anyMatch(turn -> turn.state().equals(state) && !turn.failure().isEmpty());
    return hasFailed
        ? this
        : new DeliveryRecord(
            FORMAT,
            Stream.concat(Stream.of(state), passed.stream()).distinct().limit(KEPT_STATES).toList(),
            turns);
  }

  /** Ends a turn with its result. Idempotent. */
  DeliveryRecord ended(Turn result) {
    DeliveryRecord rest = without(result.failed("")::equals);
    if (result.failure().isEmpty()) {
      // A turn that somebody has removed can be for an outdated state.
      return rest.equals(this) ? this : rest.withPassed(result.state());
    }
    return new DeliveryRecord(
            FORMAT,
            passed.stream().filter(state -> !state.equals(result.state())).toList(),
            rest.turns)
        .with(result);
  }
}
