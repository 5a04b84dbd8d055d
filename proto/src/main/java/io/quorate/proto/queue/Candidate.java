package io.quorate.proto.queue;

import io.quorate.proto.op.Entry;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Optional;

/**
 * A lease's entry in a lock or election queue. The earliest has the lowest create revision. A key
 * that is deleted and put again gets a new create revision, so it can't jump the queue.
 *
 * @param entry the entry's key record, with or without its value
 */
public record Candidate(long leaseId, Entry entry) {
  /** Create revisions tie only if a user puts two queue keys by hand in one transaction. */
  public static final Comparator<Candidate> BY_AGE =
      Comparator.comparingLong(Candidate::fencingToken)
          .thenComparing(place -> place.entry().key(), Arrays::compareUnsigned);

  /** The place that a key represents; empty if it is not a key of this queue. */
  public static Optional<Candidate> of(QueueName queue, Entry entry) {
    var leaseId = queue.leaseId(entry.key());
    return leaseId.isPresent()
        ? Optional.of(new Candidate(leaseId.getAsLong(), entry))
        : Optional.empty();
  }

  public byte[] key() {
    return entry.key();
  }

  /** The key's create revision. Each holder's token is higher than those of all earlier holders. */
  public long fencingToken() {
    return entry.createRevision();
  }
}
