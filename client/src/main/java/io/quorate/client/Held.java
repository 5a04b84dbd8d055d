package io.quorate.client;

import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Compare;
import io.quorate.proto.queue.QueueName;
import java.util.concurrent.CompletionStage;

/**
 * A lock or a leadership: held until it is closed, or its lease is lost; the lease is kept alive
 * meanwhile. Safe for many threads.
 */
public abstract sealed class Held implements AutoCloseable permits Lock, Leadership {
  final QueueCalls calls;
  final QueueName queue;
  private final Lease lease;
  private final long fencingToken;

  Held(QueueCalls calls, QueueName queue, Lease lease, long fencingToken) {
    this.calls = calls;
    this.queue = queue;
    this.lease = lease;
    this.fencingToken = fencingToken;
  }

  /** The key that stands for it; of the shard of {@code {name}}. */
  public byte[] key() {
    return queue.key(lease.id());
  }

  /** A number that each holder has higher than all before; to be shown wherever it matters. */
  public long fencingToken() {
    return fencingToken;
  }

  /**
   * Begins a transaction that happens only while this is held; for keys with the tag {@code
   * {name}}, which are of its shard.
   */
  public Comparisons whileHeld() {
    return Transaction.when().createRevision(key(), Compare.Relation.EQUAL, fencingToken);
  }

  public Lease lease() {
    return lease;
  }

  /** Completes with the reason when the lease, and so what it holds, is lost; never otherwise. */
  public CompletionStage<QuorateException> onLost() {
    return lease.onLost();
  }

  public boolean isLost() {
    return lease.isLost();
  }

  /**
   * Releases it; nothing when it was lost. A lease that was granted for it ends.
   *
   * @throws QuorateException when the server did not confirm it; then it ends with its lease
   */
  @Override
  public abstract void close();
}
