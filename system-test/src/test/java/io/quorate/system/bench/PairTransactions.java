package io.quorate.system.bench;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.quorate.cli.bench.grpc.GrpcProtocol;
import io.quorate.cli.bench.grpc.GrpcSummary;
import io.quorate.cli.bench.grpc.GrpcTarget;
import io.quorate.cli.bench.load.CallSlot;
import io.quorate.cli.bench.load.Protocol;
import io.quorate.cli.bench.target.QuorateGrpc;
import io.quorate.cli.bench.wire.Server;
import io.quorate.cli.bench.workload.KeySpace;
import io.quorate.cli.bench.workload.LoadOperation;
import io.quorate.cli.bench.workload.OperationKind;
import io.quorate.cli.bench.workload.ValuePool;
import io.quorate.cli.bench.workload.Workload;
import io.quorate.etcd.v3.PutRequest;
import io.quorate.etcd.v3.RequestOp;
import io.quorate.etcd.v3.TxnRequest;
import io.quorate.proto.key.Shards;
import io.quorate.system.bench.etcd.EtcdGrpc;
import io.quorate.system.workload.LoadSpec;
import io.quorate.v1.TxnOperation;
import io.quorate.v1.TxnPut;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.IntUnaryOperator;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Turns each put of a workload into a transaction that puts its key and a second one.
 *
 * @param puts the target of single puts, which authorizes and judges the calls
 * @param partner the number of the second key, by that of the first
 * @param request builds a transaction from its keys and their value
 */
record PairTransactions(
    String method,
    GrpcTarget puts,
    KeySpace keys,
    ValuePool values,
    IntUnaryOperator partner,
    BiFunction<List<ByteString>, ByteString, Message> request)
    implements GrpcTarget {

  static Protocol ofEtcd(Server server, LoadSpec load) {
    Workload workload = load.workload();
    ValuePool values = workload.values();
    IntUnaryOperator next = key -> (int) ((key + 1) % workload.keys());
    return new GrpcProtocol(
        server,
        load.streams(),
        () ->
            new PairTransactions(
                "/etcdserverpb.KV/Txn",
                new EtcdGrpc(workload, values),
                workload.keySpace(),
                values,
                next,
                PairTransactions::etcdRequest));
  }

  /** For a tenant whose shards are in these groups. */
  static Protocol ofQuorate(
      Server server, LoadSpec load, List<String> groups, Supplier<String> authorization) {
    Workload workload = load.workload();
    ValuePool values = workload.values();
    int[] partners = partners(workload, groups, load.wire() == LoadSpec.Wire.PAIR_IN_ONE_GROUP);
    return new GrpcProtocol(
        server,
        load.streams(),
        () ->
            new PairTransactions(
                "/quorate.v1.Kv/Txn",
                new QuorateGrpc(workload, values, authorization),
                workload.keySpace(),
                values,
                key -> partners[key],
                PairTransactions::quorateRequest));
  }

  /** For each key, the next one that is in another shard of the same group, or in another group. */
  private static int[] partners(Workload workload, List<String> groups, boolean isInOneGroup) {
    int count = Math.toIntExact(workload.keys());
    int[] shards =
        IntStream.range(0, count)
            .map(key -> Shards.shardOf(workload.keySpace().key(key), groups.size()))
            .toArray();
    return IntStream.range(0, count)
        .map(key ->
            IntStream.range(key, key + count)
                .map(other -> other % count)
                .filter(other ->
                    shards[other] != shards[key]
                        && groups.get(shards[other]).equals(groups.get(shards[key]))
                            == isInOneGroup)
                .findFirst()
                .orElseThrow(() ->
                    new IllegalStateException(
                        "this load needs two groups with two shards each, but the shards are in "
                            + groups)))
        .toArray();
  }

  private static Message etcdRequest(List<ByteString> keys, ByteString value) {
    TxnRequest.Builder request = TxnRequest.newBuilder();
    keys.forEach(key ->
        request.addSuccess(
            RequestOp.newBuilder()
                .setRequestPut(PutRequest.newBuilder().setKey(key).setValue(value))));
    return request.build();
  }

  private static Message quorateRequest(List<ByteString> keys, ByteString value) {
    var request = io.quorate.v1.TxnRequest.newBuilder();
    keys.forEach(key ->
        request.addSuccess(
            TxnOperation.newBuilder().setPut(TxnPut.newBuilder().setKey(key).setValue(value))));
    return request.build();
  }

  @Override
  public String path(OperationKind kind) {
    return method;
  }

  @Override
  public String authorization() {
    return puts.authorization();
  }

  @Override
  public void encode(LoadOperation operation, ByteBuf out) {
    int key = Math.toIntExact(operation.key());
    ByteBuf value = Unpooled.buffer(values.size());
    values.write(operation.valueAt(), value);
    List<ByteString> pair =
        List.of(
            ByteString.copyFrom(keys.key(key)),
            ByteString.copyFrom(keys.key(partner.applyAsInt(key))));
    out.writeBytes(request.apply(pair, ByteString.copyFrom(value.nioBuffer())).toByteArray());
  }

  @Override
  public @Nullable String judge(CallSlot call, GrpcSummary answer) {
    return puts.judge(call, answer);
  }
}
