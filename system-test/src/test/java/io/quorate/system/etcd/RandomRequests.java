package io.quorate.system.etcd;

import static io.quorate.system.etcd.EtcdClient.bytes;

import com.google.protobuf.ByteString;
import io.quorate.etcd.v3.DeleteRangeRequest;
import io.quorate.etcd.v3.PutRequest;
import io.quorate.etcd.v3.RangeRequest;
import io.quorate.etcd.v3.RequestOp;
import io.quorate.etcd.v3.TxnCompare;
import io.quorate.etcd.v3.TxnRequest;
import io.quorate.etcd.v3.WatchCreateRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.LongSupplier;

/**
 * Seeded requests over a few keys and leases, valid and invalid, in etcd's numbering of revisions.
 * It leaves out the cases that docs/reference/ETCD-DIFFERENCES.md lists as different.
 */
final class RandomRequests {
  private static final ByteString FROM_KEY = ByteString.copyFrom(new byte[1]);
  private static final int LEASES = 6;

  private final Random random;
  private final LongSupplier current;

  /** Creates a source of requests that refer to revisions near the current one. */
  RandomRequests(Random random, LongSupplier current) {
    this.random = random;
    this.current = current;
  }

  private boolean oneIn(int count) {
    return random.nextInt(count) == 0;
  }

  private ByteString key() {
    return oneIn(150)
        ? ByteString.EMPTY
        : bytes("abc{".charAt(random.nextInt(4)) + "/" + random.nextInt(6));
  }

  private ByteString end(boolean mayBeOpen) {
    return switch (random.nextInt(8)) {
      case 0, 1 -> key();
      case 2 -> bytes("b0");
      case 3 -> mayBeOpen ? FROM_KEY : bytes("~");
      default -> ByteString.EMPTY;
    };
  }

  private ByteString value() {
    return bytes(oneIn(10) ? "" : "v" + random.nextInt(5));
  }

  long lease() {
    return 1L + random.nextInt(LEASES);
  }

  /** Mostly a recent revision; sometimes a future or a compacted one. */
  long revision() {
    return Math.max(1, current.getAsLong() + 2 - random.nextInt(oneIn(4) ? 400 : 30));
  }

  RangeRequest range() {
    RangeRequest.Builder range =
        RangeRequest.newBuilder().setKey(oneIn(10) ? FROM_KEY : key()).setRangeEnd(end(true));
    range.setLimit(oneIn(2) ? 0 : random.nextInt(6) - 1).setRevision(oneIn(4) ? revision() : 0);
    range.setKeysOnly(oneIn(6)).setCountOnly(oneIn(8)).setSerializable(oneIn(4));
    if (oneIn(3)) {
      range
          .setSortOrderValue(oneIn(50) ? 7 : 1 + random.nextInt(2))
          .setSortTargetValue(random.nextInt(5));
    }
    if (oneIn(5)) {
      range
          .setMinModRevision(oneIn(2) ? revision() : 0)
          .setMaxModRevision(oneIn(2) ? revision() : 0);
      range
          .setMinCreateRevision(oneIn(3) ? revision() : 0)
          .setMaxCreateRevision(oneIn(3) ? revision() : 0);
    }
    return range.build();
  }

  PutRequest put() {
    boolean ignoresValue = oneIn(10);
    boolean ignoresLease = oneIn(10);
    return PutRequest.newBuilder()
        .setKey(key())
        .setValue(ignoresValue && !oneIn(10) ? ByteString.EMPTY : value())
        .setLease(oneIn(ignoresLease ? 10 : 4) ? (oneIn(30) ? -3 : lease()) : 0)
        .setPrevKv(oneIn(3))
        .setIgnoreValue(ignoresValue)
        .setIgnoreLease(ignoresLease)
        .build();
  }

  DeleteRangeRequest delete(boolean mayBeOpen) {
    return DeleteRangeRequest.newBuilder()
        .setKey(key())
        .setRangeEnd(oneIn(2) ? end(mayBeOpen) : ByteString.EMPTY)
        .setPrevKv(oneIn(2))
        .build();
  }

  TxnRequest txn(int depth) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (int count = oneIn(300) ? 129 : random.nextInt(3); count > 0; count--) {
      txn.addCompare(compare());
    }
    return txn.addAllSuccess(branch(depth)).addAllFailure(branch(depth)).build();
  }

  private List<RequestOp> branch(int depth) {
    List<RequestOp> operations = new ArrayList<>();
    for (int count = random.nextInt(4); count > 0; count--) {
      RequestOp.Builder operation = RequestOp.newBuilder();
      switch (oneIn(400) ? -1 : random.nextInt(6)) {
        case -1 -> operation.clear();
        case 0, 1 -> operation.setRequestRange(range());
        case 2 -> operation.setRequestDeleteRange(delete(false));
        default -> operation.setRequestPut(put());
      }
      operations.add(operation.build());
    }
    if (depth > 0 && oneIn(3)) {
      operations.add(
          random.nextInt(operations.size() + 1),
          RequestOp.newBuilder().setRequestTxn(txn(depth - 1)).build());
    }
    return operations;
  }

  private TxnCompare compare() {
    TxnCompare.Builder compare =
        TxnCompare.newBuilder().setKey(key()).setRangeEnd(oneIn(3) ? end(true) : ByteString.EMPTY);
    compare.setResultValue(random.nextInt(4)).setTargetValue(random.nextInt(5));
    long revision = oneIn(3) ? -random.nextInt(2) : revision();
    // An operand of another target counts as zero.
    switch (oneIn(20) ? random.nextInt(5) : compare.getTargetValue()) {
      case 0 -> compare.setVersion(random.nextInt(5) - 1L);
      case 1 -> compare.setCreateRevision(revision);
      case 2 -> compare.setModRevision(revision);
      case 3 -> compare.setValue(value());
      default -> compare.setLease(oneIn(2) ? 0 : lease());
    }
    return compare.build();
  }

  WatchCreateRequest watch() {
    WatchCreateRequest.Builder watch =
        WatchCreateRequest.newBuilder().setKey(oneIn(3) ? FROM_KEY : key()).setRangeEnd(end(true));
    watch.setStartRevision(
        oneIn(2) ? 0 : oneIn(30) ? -1 : Math.min(revision(), current.getAsLong() + 1));
    watch.setPrevKv(oneIn(2)).setFragment(oneIn(4)).setWatchId(oneIn(2) ? 0 : random.nextInt(9));
    return oneIn(4) ? watch.addFiltersValue(random.nextInt(2)).build() : watch.build();
  }
}
