package io.quorate.proto.queue;

import io.quorate.proto.op.Entry;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A live view of a queue, updated from the changes of its keys, for observers that track who is
 * first. Not thread-safe.
 */
public final class Candidates {
  private final QueueName name;
  private final TreeSet<Candidate> inOrder = new TreeSet<>(Candidate.BY_AGE);
  private final Map<Long, Candidate> byLease = new HashMap<>();

  public Candidates(QueueName name) {
    this.name = name;
  }

  /** Applies a put of a key. */
  public void put(Entry entry) {
    Candidate.of(name, entry)
        .ifPresent(place -> {
          leave(place.leaseId());
          byLease.put(place.leaseId(), place);
          inOrder.add(place);
        });
  }

  /** Applies the deletion of a key. */
  public void delete(byte[] key) {
    name.leaseId(key).ifPresent(this::leave);
  }

  private void leave(long leaseId) {
    Candidate left = byLease.remove(leaseId);
    if (left != null) {
      inOrder.remove(left);
    }
  }

  /** The head of the queue; null if it is empty. */
  public @Nullable Candidate first() {
    return inOrder.isEmpty() ? null : inOrder.first();
  }
}
