package io.quorate.system.workload.transaction;

import java.util.List;

/**
 * One transaction of a history, with the times of its call and return from {@code System.nanoTime}.
 *
 * @param id unique in its history
 * @param steps in order; what a transaction that did not commit has read says nothing
 */
public record Transaction(
    int id, int client, List<Step> steps, long calledNanos, long returnedNanos, Completion fate) {

  /** The outcome as the client saw it. */
  public enum Completion {
    COMMITTED,
    /** Certainly without effect. */
    ABORTED,
    /** Took effect at some time after its call, or never. */
    UNKNOWN
  }

  public Transaction {
    steps = List.copyOf(steps);
    if (returnedNanos < calledNanos) {
      throw new IllegalArgumentException("returned before it was called");
    }
  }

  public boolean isCommitted() {
    return fate == Completion.COMMITTED;
  }

  @Override
  public String toString() {
    return "T"
        + id
        + " (client "
        + client
        + ", "
        + fate
        + ", "
        + calledNanos
        + " to "
        + returnedNanos
        + ") "
        + steps;
  }
}
