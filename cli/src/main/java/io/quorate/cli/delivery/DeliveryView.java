package io.quorate.cli.delivery;

import io.quorate.cli.delivery.DeliveryRecord.Turn;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The delivery keys of a prefix at one moment, and the rules that follow from them. Pure.
 *
 * @param instances those with a lease, by their ids
 */
record DeliveryView(DeliveryRecord record, Map<String, InstanceReport> instances) {
  static final String LOST = "it has stopped or lost its connection during its turn";

  /** Whether a turn has failed, or its instance is gone, which the new values may have caused. */
  boolean halts(Turn turn) {
    return !turn.failure().isEmpty() || !instances.containsKey(turn.instance());
  }

  List<Turn> haltsOf(String state) {
    return record.turns().stream()
        .filter(turn -> turn.state().equals(state) && halts(turn))
        .map(turn -> turn.failure().isEmpty() ? turn.failed(LOST) : turn)
        .toList();
  }

  /** One instance tries a state alone, and those that don't serve go first. */
  boolean mayTry(String instance, String state, int maxParallel) {
    InstanceReport own = instances.get(instance);
    if (own == null || !haltsOf(state).isEmpty()) {
      return false;
    }
    long trying = record.turns().stream().filter(turn -> !halts(turn)).count();
    return trying < (record.isProven(state) ? maxParallel : 1)
        && (!own.problem().isEmpty()
            || instances.values().stream()
                .allMatch(other -> other.problem().isEmpty() || other.state().equals(state)));
  }

  /**
   * Whether a starting instance can use a state at once: all others have taken it, or it is the
   * prefix's first.
   */
  boolean needsNoTurn(String state) {
    return haltsOf(state).isEmpty()
        && (record.isProven(state) || record.equals(DeliveryRecord.EMPTY))
        && instances.values().stream()
            .allMatch(other -> other.state().isEmpty() || other.state().equals(state));
  }

  boolean isKnownGood(String state) {
    return record.passed().contains(state) && haltsOf(state).isEmpty();
  }

  /**
   * The other states that have passed. The record lacks one that was replaced during its first
   * check.
   */
  List<String> goodStatesBefore(String state) {
    return Stream.concat(
            record.passed().stream(),
            instances.values().stream()
                .filter(report -> report.problem().isEmpty())
                .map(InstanceReport::state))
        .filter(other -> !other.equals(state))
        .distinct()
        .toList();
  }

  /** The record without the halts of states that the current one has replaced. */
  DeliveryRecord withoutOldHalts(String current) {
    return record.without(turn -> halts(turn) && !turn.state().equals(current));
  }

  long countServing(String state) {
    return instances.values().stream().filter(report -> report.serves(state)).count();
  }

  boolean hasDelivered(String state) {
    return !instances.isEmpty()
        && haltsOf(state).isEmpty()
        && record.turns().stream().allMatch(this::halts)
        && instances.values().stream().allMatch(instance -> instance.serves(state));
  }
}
