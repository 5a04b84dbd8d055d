package io.quorate.cli.kubernetes;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The pods of a StatefulSet at one moment, and the rule for which of them may be restarted: an
 * outdated pod, while all other pods are ready.
 *
 * @param pods one for each ordinal
 */
record RolloutState(List<Pod> pods) {
  /**
   * A pod of the StatefulSet.
   *
   * @param uid empty if the pod does not exist
   * @param isReady false for a pod that is terminating or does not exist
   * @param isOutdated whether it was created from an earlier pod template
   * @param createdAt {@link Instant#MAX} if the pod does not exist yet
   */
  record Pod(
      int ordinal,
      String name,
      String uid,
      boolean isReady,
      boolean isOutdated,
      Instant createdAt) {}

  /** The pod to restart now. If one pod is not ready, only that pod qualifies. */
  Optional<Pod> next() {
    List<String> unready = unready();
    return pods.stream()
        .filter(Pod::isOutdated)
        .filter(pod -> unready.stream().allMatch(pod.name()::equals))
        .max(Comparator.comparingInt(Pod::ordinal));
  }

  /**
   * Whether all pods are up to date, and those created since the upgrade began are ready. Older
   * pods need not be ready, because an upgrade that restarts no pod may be a step of their repair.
   */
  boolean isComplete(Instant begun) {
    return outdated().isEmpty()
        && pods.stream().allMatch(pod -> pod.isReady() || !pod.createdAt().isAfter(begun));
  }

  List<String> unready() {
    return pods.stream().filter(pod -> !pod.isReady()).map(Pod::name).toList();
  }

  List<String> outdated() {
    return pods.stream().filter(Pod::isOutdated).map(Pod::name).toList();
  }
}
