package io.quorate.model.access;

import io.quorate.proto.auth.Permission;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.key.KeyPrefix;
import io.quorate.proto.key.KeyRange;
import io.quorate.proto.op.Compare;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.RangeQuery;
import io.quorate.proto.op.Txn;
import io.quorate.proto.op.TxnStep;
import io.quorate.proto.queue.QueueName;
import java.util.Arrays;
import java.util.List;

/**
 * Authorizes reads and writes of the keys of the caller's tenant. It is the only place that does
 * so, for HTTP and for the gRPC services of gateways and storage nodes. Pure.
 *
 * <p>A read reveals a value, or that a key exists, without writing it. A write returns the key's
 * revisions, and so whether it existed, but needs no read permission. An increment needs it,
 * because it returns the value. A range is allowed or denied as a whole: filtering out keys would
 * produce responses that look complete and are not.
 *
 * <p>All methods throw PERMISSION_DENIED before any lookup, so a denial does not reveal which keys
 * exist.
 */
public final class Authorizer {
  private Authorizer() {}

  /** Checks what a route or method needs before its keys are known. */
  public static void require(Principal caller, Permission permission) {
    if (caller.has(permission)) {
      return;
    }
    String right =
        switch (permission) {
          case DATA_READ -> ": they grant no right to read keys";
          case DATA_WRITE -> ": they grant no right to write keys";
          case DATA_USE -> ": they grant no right to read or write keys";
          case CLUSTER_VIEW, SNAPSHOT_CREATE ->
              caller.isStaff() ? "" : ": it is only for operators";
          default -> "";
        };
    throw ErrorCode.PERMISSION_DENIED.error(
        "your roles do not allow this"
            + right
            + "; it needs a role such as "
            + permission.roleNames());
  }

  public static void requireRead(Principal caller, byte[] key) {
    if (!caller.data().read().contains(key)) {
      throw refusal("read " + DeniedKeys.key(key));
    }
  }

  public static void requireWrite(Principal caller, byte[] key) {
    if (!caller.data().write().contains(key)) {
      throw refusal("write " + DeniedKeys.key(key));
    }
  }

  /**
   * Checks a range read: a scan or a watch.
   *
   * @param end exclusive; empty: no end
   */
  public static void requireRead(Principal caller, byte[] start, byte[] end) {
    if (!caller.data().read().covers(start, end)) {
      throw refusal("read " + DeniedKeys.range(start, end));
    }
  }

  /**
   * Checks a range delete.
   *
   * @param end exclusive; empty: no end
   */
  public static void requireWrite(Principal caller, byte[] start, byte[] end) {
    if (!caller.data().write().covers(start, end)) {
      throw refusal("write " + DeniedKeys.range(start, end));
    }
  }

  /** Checks the right that every purge and compaction needs. */
  public static void requireCompaction(Principal caller) {
    if (!caller.data().write().isAll()) {
      throw refusal(
          "purge or compact: that needs the role owner, or the right to write all keys if the tenant has no version rules");
    }
  }

  /** Checks both branches, whichever will run. A comparison counts as a read of its key. */
  public static void require(Principal caller, Txn txn) {
    if (caller.data().read().isAll() && caller.data().write().isAll()) {
      return;
    }
    txn.allCompares().forEach(compare -> require(caller, compare));
    txn.steps().forEach(step -> require(caller, step));
  }

  private static void require(Principal caller, Compare compare) {
    if (compare instanceof Compare.OfRange range) {
      requireRead(caller, range.key(), range.end());
    } else if (compare instanceof Compare.OfKeys keys) {
      requireRead(caller, keys.key(), keys.end());
    } else {
      requireRead(caller, compare.key());
    }
  }

  private static void require(Principal caller, TxnStep step) {
    switch (step.kind()) {
      case GET -> requireRead(caller, ((TxnStep.Get) step).key());
      case RANGE -> {
        RangeQuery query = ((TxnStep.Range) step).query();
        requireRead(caller, query.start(), query.end());
      }
      // The caller visits the steps of a nested transaction too.
      case NESTED, FAIL -> {}
      case PUT, DELETE, APPEND, UPDATE, EXPIRE ->
          requireWrite(caller, ((TxnStep.OnKey) step).key());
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

  /** Checks a read of a lock's holder or an election's leader, which reads the queue's keys. */
  public static void requireRead(Principal caller, QueueName queue) {
    if (!mayRead(caller, queue)) {
      throw refusal("read " + DeniedKeys.queue(queue));
    }
  }

  /** Whether a list of locks or elections may include a queue. */
  public static boolean mayRead(Principal caller, QueueName queue) {
    byte[] prefix = queue.prefix();
    return caller.data().read().covers(prefix, KeyPrefix.end(prefix));
  }

  /** The parts of a range that a list of locks or elections may scan, in order. */
  public static List<KeyRange> readable(Principal caller, KeyRange range) {
    return caller.data().read().ranges().stream()
        .map(granted ->
            new KeyRange(
                Arrays.compareUnsigned(granted.start(), range.start()) > 0
                    ? granted.start()
                    : range.start(),
                granted.endsBefore(range) ? granted.end() : range.end()))
        .filter(part -> !part.isEmpty())
        .toList();
  }

  /**
   * Checks joining or leaving a queue. It needs read access too: joining reveals earlier entries.
   */
  public static void requireTurn(Principal caller, QueueName queue) {
    byte[] prefix = queue.prefix();
    if (!caller.data().write().covers(prefix, KeyPrefix.end(prefix))) {
      throw refusal(
          (mayRead(caller, queue) ? "write " : "read and write ") + DeniedKeys.queue(queue));
    }
    requireRead(caller, queue);
  }

  /** Whether the caller may use any lease, whatever keys are attached to it. */
  public static boolean mayUseAllLeases(Principal caller) {
    return caller.data().write().isAll();
  }

  /**
   * Checks renewing a lease, revoking it, or attaching keys to it: each controls when all its keys
   * expire. Attaching a key that the lease's owner may not write would lock the owner out.
   *
   * @param keys the keys attached to the lease
   * @param hasMore whether more keys than these are attached
   */
  public static void requireLease(Principal caller, List<byte[]> keys, boolean hasMore) {
    if (mayUseAllLeases(caller)) {
      return;
    }
    if (hasMore || !keys.stream().allMatch(caller.data().write()::contains)) {
      // The keys are not named, because the caller may have no right to know them.
      throw refusal("write all keys of this lease");
    }
  }

  /**
   * Checks lease access on a storage node, which sees only one group's part of a lease. A caller
   * that may write only some keys must use leases through a gateway.
   */
  public static void requireAllLeases(Principal caller) {
    if (!mayUseAllLeases(caller)) {
      throw refusal(
          "write all keys, which lease requests to a storage node require; use a gateway");
    }
  }

  /** Applies {@link #requireAllLeases} if the write attaches its key to a lease. */
  public static void requireAllLeases(Principal caller, Lifetime lifetime) {
    if (lifetime.leaseId() != 0) {
      requireAllLeases(caller);
    }
  }

  private static QuorateException refusal(String what) {
    return ErrorCode.PERMISSION_DENIED.error("your roles do not allow you to " + what);
  }
}
