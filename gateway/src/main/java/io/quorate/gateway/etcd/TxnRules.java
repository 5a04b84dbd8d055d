package io.quorate.gateway.etcd;

import com.google.protobuf.ByteString;
import io.quorate.etcd.v3.DeleteRangeRequest;
import io.quorate.etcd.v3.PutRequest;
import io.quorate.etcd.v3.RequestOp;
import io.quorate.etcd.v3.TxnRequest;
import io.quorate.gateway.etcd.rpc.EtcdError;
import io.quorate.proto.op.Limits;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/** The rules that a transaction must meet before it runs, whichever branches it takes. Pure. */
final class TxnRules {
  private TxnRules() {}

  /**
   * Checks a request.
   *
   * @throws EtcdException for the first rule that it breaks
   */
  static void check(TxnRequest request) {
    if (checkOperations(request, Limits.MAX_TXN_OPERATIONS) > Limits.MAX_NESTED_OPERATIONS) {
      throw EtcdError.TOO_MANY_OPERATIONS.exception();
    }
    var _ = writesOf(request.getSuccessList());
    var _ = writesOf(request.getFailureList());
  }

  /**
   * Checks each operation by itself.
   *
   * @param most the longest list allowed; a nested transaction has what its parent leaves
   * @return the number of comparisons and steps that the transaction becomes
   */
  private static int checkOperations(TxnRequest txn, int most) {
    int longest =
        Math.max(txn.getCompareCount(), Math.max(txn.getSuccessCount(), txn.getFailureCount()));
    if (longest > most) {
      throw EtcdError.TOO_MANY_OPERATIONS.exception();
    }
    txn.getCompareList().forEach(compare -> Messages.requireKey(compare.getKey()));
    int size = txn.getCompareCount();
    for (List<RequestOp> branch : List.of(txn.getSuccessList(), txn.getFailureList())) {
      for (RequestOp operation : branch) {
        size += check(operation, most - longest);
      }
    }
    return size;
  }

  private static int check(RequestOp operation, int most) {
    switch (operation.getRequestCase()) {
      case REQUEST_RANGE -> Messages.check(operation.getRequestRange());
      case REQUEST_PUT -> check(operation.getRequestPut());
      case REQUEST_DELETE_RANGE -> Messages.requireKey(operation.getRequestDeleteRange().getKey());
      case REQUEST_TXN -> {
        return 1 + checkOperations(operation.getRequestTxn(), most);
      }
      case REQUEST_NOT_SET -> throw EtcdError.KEY_NOT_FOUND.exception();
    }
    return operation.getRequestPut().getPrevKv() || operation.getRequestDeleteRange().getPrevKv()
        ? 3
        : 1;
  }

  static void check(PutRequest put) {
    Messages.requireKey(put.getKey());
    if (put.getIgnoreValue() && !put.getValue().isEmpty()) {
      throw EtcdError.VALUE_PROVIDED.exception();
    } else if (put.getIgnoreLease() && put.getLease() != 0) {
      throw EtcdError.LEASE_PROVIDED.exception();
    }
  }

  /** The keys that some operations may put, and the ranges that they may delete. */
  private record Writes(NavigableSet<ByteString> puts, List<DeleteRangeRequest> deletions) {
    Writes() {
      this(new TreeSet<>(ByteString.unsignedLexicographicalComparator()), new ArrayList<>());
    }

    void add(Writes other) {
      puts.addAll(other.puts);
      deletions.addAll(other.deletions);
    }

    boolean deletesPutOf(Writes other) {
      return deletions.stream().anyMatch(deletion -> other.putsInto(deletion));
    }

    /** As in etcd, a deletion without an end conflicts with nothing: a put may follow it. */
    private boolean putsInto(DeleteRangeRequest range) {
      ByteString first = puts.ceiling(range.getKey());
      if (first == null) {
        return false;
      }
      return range.getRangeEnd().isEmpty()
          ? first.equals(range.getKey())
          : ByteString.unsignedLexicographicalComparator().compare(first, range.getRangeEnd()) < 0;
    }
  }

  /** Collects a branch's writes. No key may be put twice, or be put and deleted. */
  private static Writes writesOf(List<RequestOp> branch) {
    Writes all = new Writes();
    for (RequestOp operation : branch) {
      if (operation.hasRequestRange()) {
        continue;
      }
      Writes own = writesOf(operation);
      if (own.puts().stream().anyMatch(all.puts()::contains)
          || own.deletesPutOf(all)
          || all.deletesPutOf(own)) {
        throw EtcdError.DUPLICATE_KEY.exception();
      }
      all.add(own);
    }
    return all;
  }

  private static Writes writesOf(RequestOp operation) {
    Writes writes = new Writes();
    if (operation.hasRequestPut()) {
      writes.puts().add(operation.getRequestPut().getKey());
    } else if (operation.hasRequestDeleteRange()) {
      writes.deletions().add(operation.getRequestDeleteRange());
    } else {
      // Only one of the two branches runs, so they don't conflict with each other.
      writes.add(writesOf(operation.getRequestTxn().getSuccessList()));
      writes.add(writesOf(operation.getRequestTxn().getFailureList()));
    }
    return writes;
  }
}
