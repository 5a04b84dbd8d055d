package io.quorate.client;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Compare;
import io.quorate.proto.queue.QueueName;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A lock or a leadership. It is held until it is closed or its lease is lost; the lease is renewed
 * in the meantime. Thread-safe.
 */
public abstract sealed class Held implements AutoCloseable permits Lock, Leadership {
  private static final Set<ErrorCode> LOSSES =
      Set.of(ErrorCode.LEASE_NOT_FOUND, ErrorCode.LOCK_NOT_HELD, ErrorCode.NOT_A_CANDIDATE);

  final QueueCalls calls;
  final QueueName queue;
  private final Lease lease;
  private final boolean ownsLease;
  private final long fencingToken;
  private final AtomicBoolean isClosed = new AtomicBoolean();

  Held(QueueCalls calls, QueueName queue, Lease lease, boolean ownsLease, long fencingToken) {
    this.calls = calls;
    this.queue = queue;
    this.lease = lease;
    this.ownsLease = ownsLease;
    this.fencingToken = fencingToken;
  }

  /** Returns the key that represents this holder. It has the tag {@code {name}}. */
  public byte[] key() {
    return queue.key(lease.id());
  }

  /**
   * Returns the fencing token, which is higher than that of every earlier holder. Pass it to the
   * protected resource.
   */
  public long fencingToken() {
    return fencingToken;
  }

  /**
   * Starts a transaction that succeeds only while this is held. It can use any keys, and is fastest
   * if they have the tag {@code {name}}.
   */
  public Comparisons whileHeld() {
    return Transaction.when().createRevision(key(), Compare.Relation.EQUAL, fencingToken);
  }

  public Lease lease() {
    return lease;
  }

  /**
   * Completes with the cause if the lease is lost, and with it the lock or leadership; never
   * otherwise.
   */
  public CompletionStage<QuorateException> onLost() {
    return lease.onLost();
  }

  public boolean isLost() {
    return lease.isLost();
  }

  /**
   * Releases the lock or leadership, and revokes its lease unless the caller supplied that. Only
   * the first call reports a loss.
   *
   * @throws QuorateException with {@link ErrorCode#LEASE_NOT_FOUND}, {@link
   *     ErrorCode#LOCK_NOT_HELD} or {@link ErrorCode#NOT_A_CANDIDATE} if it was lost, so that the
   *     guarded block does not succeed; with another code if the server did not confirm the
   *     release, which then happens when the lease expires
   */
  @Override
  public void close() {
    boolean isFirst = !isClosed.getAndSet(true);
    // A revocation alone would not show that another client has deleted the key.
    try (Lease _ = ownsLease ? lease : null) {
      lease.requireAlive();
      calls.leave(queue, lease);
    } catch (QuorateException e) {
      if (isFirst || !isLoss(e)) {
        throw e;
      }
    }
  }

  /** Whether a failure of {@link #close} means that the lock or leadership was lost. */
  public static boolean isLoss(QuorateException failure) {
    return LOSSES.contains(failure.code());
  }
}
