package io.quorate.spring;

/** Takes a change into the environment, and into the beans that follow it. */
interface ChangeApplier {
  /**
   * Commits the change.
   *
   * @throws RejectedChangeException if the application keeps its previous properties
   */
  void apply(ConfigChange change);
}
