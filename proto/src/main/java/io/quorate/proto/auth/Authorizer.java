package io.quorate.proto.auth;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.key.KeyPrefix;
import io.quorate.proto.op.Compare;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Txn;
import io.quorate.proto.op.TxnStep;
import io.quorate.proto.queue.QueueName;
import java.util.List;

/**
 * Decides which keys of his tenant a caller may read and write: the one place that does, for HTTP,
 * for the gateway's gRPC and for the storage nodes'. Pure.
 *
 * <p>Reading is to learn a value, or that a key exists, without writing it. Whoever writes a key is
 * told its revisions, and so whether it was there: writing needs no right to read, but counting
 * does, which answers with the value. A range is granted whole or refused: leaving out what
 * somebody may not see would make answers that look complete and are not.
 *
 * <p>All methods throw PERMISSION_DENIED, before anything is looked up: so the answer does not tell
 * what there is.
 */
public final class Authorizer {
  private Authorizer() {}

  public static void requireRead(Principal caller, byte[] key) {
    if (!caller.data().read().contains(key)) {
      throw refusal("read this key");
    }
  }

  public static void requireWrite(Principal caller, byte[] key) {
    if (!caller.data().write().contains(key)) {
      throw refusal("write this key");
    }
  }

  /**
   * For scans and watches.
   *
   * @param end exclusive; empty: no end
   */
  public static void requireRead(Principal caller, byte[] start, byte[] end) {
    if (!caller.data().read().covers(start, end)) {
      throw refusal("read all keys of this range");
    }
  }

  /**
   * For the deletion of ranges.
   *
   * @param end exclusive; empty: no end
   */
  public static void requireWrite(Principal caller, byte[] start, byte[] end) {
    if (!caller.data().write().covers(start, end)) {
      throw refusal("write all keys of this range");
    }
  }

  /** Both branches count, whichever it will be; a comparison reads its key. */
  public static void require(Principal caller, Txn txn) {
    if (caller.data().read().isAll() && caller.data().write().isAll()) {
      return;
    }
    for (Compare compare : txn.compares()) {
      requireRead(caller, compare.key());
    }
    txn.steps().forEach(step -> require(caller, step));
  }

  private static void require(Principal caller, TxnStep step) {
    switch (step.kind()) {
      case GET -> requireRead(caller, ((TxnStep.Get) step).key());
      case PUT, DELETE, APPEND -> requireWrite(caller, ((TxnStep.OnKey) step).key());
      case DELETE_RANGE -> {
        TxnStep.DeleteRange range = (TxnStep.DeleteRange) step;
        requireWrite(caller, range.start(), range.end());
      }
      case INCREMENT -> {
        byte[] key = ((TxnStep.Increment) step).key();
        requireWrite(caller, key);
        requireRead(caller, key);
      }
    }
  }

  /** To see who holds a lock or leads: the keys of its queue are read. */
  public static void requireRead(Principal caller, QueueName queue) {
    byte[] prefix = queue.prefix();
    requireRead(caller, prefix, KeyPrefix.end(prefix));
  }

  /** To take a place in a queue, which tells who is before it, and to give one up. */
  public static void requireTurn(Principal caller, QueueName queue) {
    requireRead(caller, queue);
    byte[] prefix = queue.prefix();
    requireWrite(caller, prefix, KeyPrefix.end(prefix));
  }

  /** Whether somebody may use any lease, whatever keys it has. */
  public static boolean mayUseAllLeases(Principal caller) {
    return caller.data().write().isAll();
  }

  /**
   * To keep a lease alive, to end it, and to give it keys: whoever can do that decides when all its
   * keys end. Who gave a lease a key that its owner may not write would take it away from him.
   *
   * @param keys of the lease
   * @param hasMore whether it has others
   */
  public static void requireLease(Principal caller, List<byte[]> keys, boolean hasMore) {
    if (mayUseAllLeases(caller)) {
      return;
    }
    if (hasMore || !keys.stream().allMatch(caller.data().write()::contains)) {
      throw refusal("write all keys of this lease");
    }
  }

  /**
   * For storage nodes, which see one group's part of a lease only: who may write some keys only has
   * leases at gateways.
   */
  public static void requireAllLeases(Principal caller) {
    if (!mayUseAllLeases(caller)) {
      throw refusal("write all keys; lease calls to a storage node require that, so use a gateway");
    }
  }

  /** As {@link #requireAllLeases}, for a write that may have no lease. */
  public static void requireAllLeases(Principal caller, Lifetime lifetime) {
    if (lifetime.leaseId() != 0) {
      requireAllLeases(caller);
    }
  }

  private static QuorateException refusal(String what) {
    return ErrorCode.PERMISSION_DENIED.error("your roles do not allow you to " + what);
  }
}
