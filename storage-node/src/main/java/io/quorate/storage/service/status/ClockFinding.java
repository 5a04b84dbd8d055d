package io.quorate.storage.service.status;

import io.quorate.internal.v1.Finding;
import io.quorate.runtime.clock.ClusterClock;
import io.quorate.storage.platform.finding.Findings;
import java.util.Optional;

/** Reports that a step of the cluster time delays deletions by age. */
final class ClockFinding {
  private static final long MIN_STEP_MINUTES = 10;

  private ClockFinding() {}

  static Optional<Finding> of(ClusterClock clock) {
    long stepMs = clock.doubtedStepMs();
    long minutes = Math.round(Math.abs(stepMs) / 60_000.0);
    return minutes < MIN_STEP_MINUTES
        ? Optional.empty()
        : Optional.of(
            Findings.warning(
                "clock_in_doubt",
                "The cluster time has stepped %s by %s minutes, so deletions by age are delayed."
                    .formatted(stepMs < 0 ? "back" : "forward", minutes),
                "If the clocks are wrong, correct them within 24 hours of the step, and restart no node before that. If they are right, as after a machine was suspended, the warning ends by itself."));
  }
}
