package io.quorate.system.bench.neighbours;

import static com.google.protobuf.ByteString.copyFromUtf8;

import io.quorate.etcd.v3.DeleteRangeRequest;
import io.quorate.etcd.v3.DeleteRangeResponse;
import io.quorate.etcd.v3.LeaseGrantRequest;
import io.quorate.etcd.v3.LeaseRequest;
import io.quorate.etcd.v3.LeaseResponse;
import io.quorate.etcd.v3.PutRequest;
import io.quorate.etcd.v3.PutResponse;
import io.quorate.etcd.v3.RangeRequest;
import io.quorate.etcd.v3.RangeResponse;
import io.quorate.etcd.v3.RequestOp;
import io.quorate.etcd.v3.TxnCompare;
import io.quorate.etcd.v3.TxnRequest;
import io.quorate.etcd.v3.TxnResponse;
import io.quorate.system.bench.etcd.EtcdConnection;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;

/** The loads of etcd's API, for either system. Thread-safe. */
record EtcdLoads(EtcdConnection connection) {
  private static final String KV = "etcdserverpb.KV";
  private static final String LEASE = "etcdserverpb.Lease";

  /** With the transactions that hold them, they are just below the limit of 4,096 operations. */
  private static final int NESTED_PUTS = 4_000;

  private static final int PUTS_PER_NESTED = 64;

  /** The loads for Quorate's etcd port. */
  static List<BusyLoad> all() {
    return List.of(
        load("etcd-ranges", "etcd's ranges of 100,000 keys"),
        load("etcd-sorts", "etcd's sorts of 100,000 keys by value"),
        load(
            "etcd-deletions", "Keys in etcd's transactions of 4,000 puts, deleted 24,000 at once"));
  }

  private static BusyLoad load(String name, String title) {
    return new BusyLoad(
        name,
        title,
        BusyLoad.Layout.ONE_SHARD,
        4,
        tenant -> {
          tenant.fill();
          return new EtcdLoads(tenant.etcd()).comparableTo(name).orElseThrow();
        });
  }

  /** The closest form of a load in etcd's API; empty if it has none. */
  Optional<BusyLoad.Clients> comparableTo(String name) {
    BusyLoad.Clients clients =
        switch (name) {
          case "puts" -> number -> () -> put("w/" + number, 256);
          case "large-puts" -> number -> () -> put("big/" + number, WriteLoads.LARGE_BYTES);
          case "large-gets" -> number -> () -> get("large");
          case "scans" -> number -> () -> 10_000 * range(allKeys().setLimit(10_000), 10_000);
          case "counts" -> ranges(allKeys().setCountOnly(true), 0);
          case "guarded-puts" -> number -> this::guardedPut;
          case "batches" -> number -> () -> putAll(1_000, i -> "b/" + i);
          case "etcd-ranges" -> ranges(allKeys(), BenchTenant.KEYS);
          case "etcd-sorts" ->
              ranges(
                  allKeys()
                      .setSortTarget(RangeRequest.SortTarget.VALUE)
                      .setSortOrder(RangeRequest.SortOrder.DESCEND)
                      .setLimit(500),
                  500);
          case "etcd-deletions" -> number -> () -> writeAndDelete("d/" + number);
          default -> null;
        };
    return Optional.ofNullable(clients);
  }

  /** Writes the keys that the loads read. */
  void fill() throws IOException {
    putMany(BenchTenant.KEYS, BenchTenant::key);
    put("large", WriteLoads.LARGE_BYTES);
  }

  long put(String key, int bytes) {
    connection.call(KV, "Put", putOf(key, "v".repeat(bytes)), PutResponse.getDefaultInstance());
    return 1;
  }

  long get(String key) throws IOException {
    return range(RangeRequest.newBuilder().setKey(copyFromUtf8(key)), 1);
  }

  long grantLease(int seconds) {
    return connection
        .call(
            LEASE,
            "LeaseGrant",
            LeaseGrantRequest.newBuilder().setTTL(seconds),
            LeaseResponse.getDefaultInstance())
        .getID();
  }

  long renewLease(long id) throws IOException {
    var request = LeaseRequest.newBuilder().setID(id);
    if (connection
            .call(LEASE, "LeaseKeepAlive", request, LeaseResponse.getDefaultInstance())
            .getTTL()
        <= 0) {
      throw new FailedRequest("lease_not_found", 0);
    }
    return 1;
  }

  private static RangeRequest.Builder allKeys() {
    return RangeRequest.newBuilder().setKey(copyFromUtf8("k/")).setRangeEnd(copyFromUtf8("k0"));
  }

  private BusyLoad.Clients ranges(RangeRequest.Builder builder, int rows) {
    RangeRequest request = builder.build();
    return number -> () -> range(request.toBuilder(), rows);
  }

  private long range(RangeRequest.Builder request, int rows) throws IOException {
    RangeResponse response =
        connection.call(KV, "Range", request, RangeResponse.getDefaultInstance());
    return FailedRequest.require(response.getCount() > 0 && response.getKvsCount() == rows);
  }

  /** etcd can't compare a count, so this compares the version of each key in the range. */
  private long guardedPut() throws IOException {
    var compare =
        TxnCompare.newBuilder()
            .setKey(copyFromUtf8("k/000"))
            .setRangeEnd(copyFromUtf8("k/020"))
            .setResult(TxnCompare.Result.GREATER)
            .setVersion(0);
    return commit(
        TxnRequest.newBuilder()
            .addCompare(compare)
            .addSuccess(RequestOp.newBuilder().setRequestPut(putOf("x", "1"))));
  }

  private long writeAndDelete(String folder) throws IOException {
    putMany(24_000, i -> folder + "/" + i);
    var request =
        DeleteRangeRequest.newBuilder()
            .setKey(copyFromUtf8(folder + "/"))
            .setRangeEnd(copyFromUtf8(folder + "0"));
    return connection
        .call(KV, "DeleteRange", request, DeleteRangeResponse.getDefaultInstance())
        .getDeleted();
  }

  private void putMany(int count, IntFunction<String> keys) throws IOException {
    for (int from = 0; from < count; from += NESTED_PUTS) {
      int first = from;
      putAll(Math.min(NESTED_PUTS, count - from), i -> keys.apply(first + i));
    }
  }

  /** One transaction. It nests the puts, because a branch has at most 128 operations. */
  private long putAll(int count, IntFunction<String> keys) throws IOException {
    TxnRequest.Builder outer = TxnRequest.newBuilder();
    for (int from = 0; from < count; from += PUTS_PER_NESTED) {
      TxnRequest.Builder inner = outer.addSuccessBuilder().getRequestTxnBuilder();
      for (int i = from; i < Math.min(count, from + PUTS_PER_NESTED); i++) {
        inner.addSuccess(
            RequestOp.newBuilder().setRequestPut(putOf(keys.apply(i), BenchTenant.VALUE)));
      }
    }
    return count * commit(outer);
  }

  private long commit(TxnRequest.Builder request) throws IOException {
    return FailedRequest.require(
        connection.call(KV, "Txn", request, TxnResponse.getDefaultInstance()).getSucceeded());
  }

  private static PutRequest.Builder putOf(String key, String value) {
    return PutRequest.newBuilder().setKey(copyFromUtf8(key)).setValue(copyFromUtf8(value));
  }
}
