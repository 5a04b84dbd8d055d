package io.quorate.spring;

import java.util.Set;

/** Takes a change into the environment, and into the beans that follow it. */
interface ChangeApplier {
  /**
   * Commits the change.
   *
   * @throws RejectedChangeException if the application keeps its previous properties
   */
  void apply(ConfigChange change);

  /** Describes the beans that failed both with and without a change. Does not block. */
  default Set<String> lastingFailures() {
    return Set.of();
  }
}
