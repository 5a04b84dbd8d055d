package io.quorate.storage.control.controller;

import io.quorate.model.catalog.CatalogAge;
import io.quorate.storage.data.raft.RaftReplica;
import java.util.OptionalLong;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Regular ReadIndex rounds of this node's replica of {@code meta}. After a round, the replica has
 * all changes from before the round began. {@link #tick} is for the reconciler thread, and rounds
 * end on any thread.
 */
final class QuorumConfirmations {
  private static final Logger LOG = LoggerFactory.getLogger(QuorumConfirmations.class);
  private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(CatalogAge.CONFIRM_MS);

  /** Rounds overlap, so that one that waits for a lost leader delays no other. */
  private static final int MAX_IN_FLIGHT = 32;

  private final Semaphore slots = new Semaphore(MAX_IN_FLIGHT);
  private long dueAtNanos = System.nanoTime();
  private volatile OptionalLong confirmedAt = OptionalLong.empty();
  private OptionalLong returned = OptionalLong.empty();

  /** Begins a round if one is due, and returns when the last successful one began. */
  OptionalLong tick(RaftReplica meta) {
    long nowNanos = System.nanoTime();
    if (nowNanos - dueAtNanos >= 0 && meta.leaderId() != null && slots.tryAcquire()) {
      dueAtNanos = nowNanos + INTERVAL_NANOS;
      meta.readIndexAtAnyMember(
          new RaftReplica.ReadCallback() {
            @Override
            public void ready() {
              confirmedAt = OptionalLong.of(nowNanos);
              slots.release();
            }

            @Override
            public void failed(RaftReplica.Rejection reason, String detail) {
              LOG.debug("catalog not confirmed reason={} error={}", reason, detail);
              slots.release();
            }
          });
    }
    returned = confirmedAt;
    return returned;
  }

  /** Whether a round has succeeded since the last tick. */
  boolean hasNewResult() {
    return !confirmedAt.equals(returned);
  }
}
