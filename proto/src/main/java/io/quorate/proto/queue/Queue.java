package io.quorate.proto.queue;

import io.quorate.proto.op.Entry;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The holder of a lock and its waiters in FIFO order, as of one revision. Each waiter waits for its
 * predecessor to leave, so a release wakes only one. Immutable.
 *
 * @param places in that order
 */
public record Queue(List<Candidate> places) {
  public Queue {
    places = places.stream().sorted(Candidate.BY_AGE).toList();
  }

  /** Builds the queue from its keys, ignoring those that are not places. */
  public static Queue of(QueueName name, Collection<Entry> entries) {
    return new Queue(
        entries.stream().flatMap(entry -> Candidate.of(name, entry).stream()).toList());
  }

  /** The status of a lease in the queue. */
  public sealed interface Standing {
    record Holds(Candidate own) implements Standing {}

    /**
     * The lease is waiting.
     *
     * @param before the predecessor to wait for; when it leaves, others may still be ahead
     * @param ahead the number of places ahead of this one
     */
    record Waits(Candidate own, Candidate before, Candidate holder, int ahead)
        implements Standing {}

    record Absent() implements Standing {}
  }

  /** The lock's holder; null if the lock is free. */
  public @Nullable Candidate holder() {
    return places.isEmpty() ? null : places.get(0);
  }

  public Standing standing(long leaseId) {
    for (int i = 0; i < places.size(); i++) {
      Candidate own = places.get(i);
      if (own.leaseId() == leaseId) {
        return i == 0
            ? new Standing.Holds(own)
            : new Standing.Waits(own, places.get(i - 1), places.get(0), i);
      }
    }
    return new Standing.Absent();
  }
}
