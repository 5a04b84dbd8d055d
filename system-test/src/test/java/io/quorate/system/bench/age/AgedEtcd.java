package io.quorate.system.bench.age;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static io.quorate.system.bench.age.AgeLoad.expect;

import com.google.protobuf.ByteString;
import io.quorate.etcd.v3.CompactionRequest;
import io.quorate.etcd.v3.DeleteRangeRequest;
import io.quorate.etcd.v3.HeaderResponse;
import io.quorate.etcd.v3.LeaseGrantRequest;
import io.quorate.etcd.v3.LeaseRequest;
import io.quorate.etcd.v3.LeaseResponse;
import io.quorate.etcd.v3.LockRequest;
import io.quorate.etcd.v3.LockResponse;
import io.quorate.etcd.v3.PutRequest;
import io.quorate.etcd.v3.RangeRequest;
import io.quorate.etcd.v3.RangeResponse;
import io.quorate.etcd.v3.RequestOp;
import io.quorate.etcd.v3.TxnCompare;
import io.quorate.etcd.v3.TxnRequest;
import io.quorate.etcd.v3.TxnResponse;
import io.quorate.system.bench.etcd.EtcdConnection;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/** A server of etcd's API. Transactions take the place of batches. */
record AgedEtcd(EtcdConnection connection) implements AgedStore {
  /** etcd allows 128 operations in a transaction. */
  private static final int BATCH = 125;

  private static final String KV = "etcdserverpb.KV";
  private static final String LEASE = "etcdserverpb.Lease";
  private static final String LOCK = "v3lockpb.Lock";

  @Override
  public void create(List<String> keys) {
    send(keys, (txn, key) -> txn.addCompare(hasRevision(key, 0)).addSuccess(put(key, 0)));
  }

  @Override
  public void delete(List<String> keys) {
    send(
        keys,
        (txn, key) ->
            txn.addCompare(hasRevision(key, 0).setResult(TxnCompare.Result.GREATER))
                .addSuccess(deletion(key)));
  }

  /** Revokes the lease instead of waiting, because etcd's shortest TTL is two seconds. */
  @Override
  public void createExpiring(List<String> keys) {
    long lease = grant();
    send(keys, (txn, key) -> txn.addSuccess(put(key, lease)));
    revoke(lease);
  }

  @Override
  public Optional<String> firstKey(String prefix) {
    return list(prefix, 1).getKvsList().stream()
        .findFirst()
        .map(row -> row.getKey().toStringUtf8());
  }

  @Override
  public long count(String prefix) {
    return list(prefix, 1).getCount();
  }

  @Override
  public long lockOnce(String name) {
    long lease = grant();
    LockResponse lock =
        connection.call(
            LOCK,
            "Lock",
            LockRequest.newBuilder().setName(copyFromUtf8(name)).setLease(lease),
            LockResponse.getDefaultInstance());
    revoke(lease);
    return lock.getHeader().getRevision();
  }

  @Override
  public void putAtomically(List<String> keys) {
    send(keys, (txn, key) -> txn.addSuccess(put(key, 0)));
  }

  RangeResponse list(String prefix, int limit) {
    return connection.call(
        KV,
        "Range",
        RangeRequest.newBuilder()
            .setKey(copyFromUtf8(prefix))
            .setRangeEnd(end(prefix))
            .setLimit(limit),
        RangeResponse.getDefaultInstance());
  }

  /** Changes a key that must have this mod revision, and returns the new revision. */
  long change(String key, long revision, RequestOp.Builder change) {
    return commit(
        TxnRequest.newBuilder().addCompare(hasRevision(key, revision)).addSuccess(change));
  }

  void compact(long revision) {
    connection.call(
        KV,
        "Compact",
        CompactionRequest.newBuilder().setRevision(revision).setPhysical(true),
        HeaderResponse.getDefaultInstance());
  }

  private void send(List<String> keys, BiConsumer<TxnRequest.Builder, String> operation) {
    for (int from = 0; from < keys.size(); from += BATCH) {
      TxnRequest.Builder txn = TxnRequest.newBuilder();
      keys.subList(from, Math.min(keys.size(), from + BATCH))
          .forEach(key -> operation.accept(txn, key));
      commit(txn);
    }
  }

  private long commit(TxnRequest.Builder txn) {
    TxnResponse response = connection.call(KV, "Txn", txn, TxnResponse.getDefaultInstance());
    expect("success of a transaction", response.getSucceeded(), true);
    return response.getHeader().getRevision();
  }

  private long grant() {
    return connection
        .call(
            LEASE,
            "LeaseGrant",
            LeaseGrantRequest.newBuilder().setTTL(60),
            LeaseResponse.getDefaultInstance())
        .getID();
  }

  private void revoke(long lease) {
    connection.call(
        LEASE,
        "LeaseRevoke",
        LeaseRequest.newBuilder().setID(lease),
        HeaderResponse.getDefaultInstance());
  }

  /** The end of the range of a prefix that ends with a slash. */
  static ByteString end(String prefix) {
    return copyFromUtf8(prefix.substring(0, prefix.length() - 1) + "0");
  }

  static RequestOp.Builder put(String key, long lease) {
    return RequestOp.newBuilder()
        .setRequestPut(
            PutRequest.newBuilder()
                .setKey(copyFromUtf8(key))
                .setValue(copyFromUtf8(VALUE))
                .setLease(lease));
  }

  static RequestOp.Builder deletion(String key) {
    return RequestOp.newBuilder()
        .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(copyFromUtf8(key)));
  }

  private static TxnCompare.Builder hasRevision(String key, long revision) {
    return TxnCompare.newBuilder()
        .setKey(copyFromUtf8(key))
        .setTarget(TxnCompare.Target.MOD)
        .setModRevision(revision);
  }
}
