package io.quorate.system.workload.transaction;

import io.quorate.system.workload.transaction.Transaction.Completion;
import org.jspecify.annotations.Nullable;

/**
 * One client's adding of 1 to a counter, with the times of call and return by nanoTime.
 *
 * @param value what the counter was after it; null unless it is known to have happened
 */
public record Increment(
    int client,
    String key,
    long calledNanos,
    long returnedNanos,
    Completion fate,
    @Nullable Long value) {

  public Increment {
    if (returnedNanos < calledNanos) {
      throw new IllegalArgumentException("returned before it was called");
    }
    if ((fate == Completion.COMMITTED) != (value != null)) {
      throw new IllegalArgumentException("what happened has a value, and nothing else");
    }
  }
}
