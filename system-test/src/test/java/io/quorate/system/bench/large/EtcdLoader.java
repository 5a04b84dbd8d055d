package io.quorate.system.bench.large;

import com.google.protobuf.CodedOutputStream;
import io.netty.buffer.ByteBuf;
import io.quorate.cli.bench.grpc.GrpcProtocol;
import io.quorate.cli.bench.grpc.GrpcSummary;
import io.quorate.cli.bench.grpc.GrpcTarget;
import io.quorate.cli.bench.grpc.ProtoFields;
import io.quorate.cli.bench.load.CallSlot;
import io.quorate.cli.bench.load.LoadGenerator;
import io.quorate.cli.bench.load.LoadResult;
import io.quorate.cli.bench.wire.Server;
import io.quorate.cli.bench.workload.LoadOperation;
import io.quorate.cli.bench.workload.Mix;
import io.quorate.cli.bench.workload.OperationKind;
import io.quorate.cli.bench.workload.Workload;
import io.quorate.system.bench.etcd.EtcdPeer;
import io.quorate.system.workload.LoadPlans;
import io.quorate.system.workload.LoadSpec;
import java.io.IOException;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Loads a dataset into etcd by gRPC transactions, with the field numbers of etcd's rpc.proto. An
 * instance is one pass over the transactions that have not succeeded yet, on one event loop.
 */
final class EtcdLoader implements GrpcTarget {
  /** etcd allows 128 operations in a transaction. */
  private static final int PUTS = 125;

  private static final int CLIENTS = 8;
  private static final int MOST_PASSES = 100;

  private static final int TXN_SUCCESS = 2;
  private static final int REQUEST_PUT = 2;
  private static final int KEY = 1;
  private static final int VALUE = 2;

  private static final int DONE = -1;

  private final Dataset dataset;

  /** The first key of each transaction, or {@link #DONE} once it has succeeded. */
  private final int[] firstKeys;

  private EtcdLoader(Dataset dataset, int[] firstKeys) {
    this.dataset = dataset;
    this.firstKeys = firstKeys;
  }

  static void load(EtcdPeer etcd, Dataset dataset) throws IOException, InterruptedException {
    int[] pending = IntStream.iterate(0, key -> key < dataset.keys(), key -> key + PUTS).toArray();
    for (int pass = 0; pass < MOST_PASSES; pass++) {
      EtcdLoader loader = new EtcdLoader(dataset, pending);
      Workload transactions = LoadSpec.workload(Mix.PUTS, pending.length, LoadSpec.VALUE_BYTES);
      LoadResult result =
          LoadGenerator.run(
              LoadPlans.filling(transactions, CLIENTS),
              new GrpcProtocol(Server.http2(etcd.awaitLeader()), 1, () -> loader));
      pending = Arrays.stream(pending).filter(key -> key != DONE).toArray();
      if (pending.length == 0) {
        return;
      }
      System.out.println("    repeating etcd's failed transactions: " + result.errors());
      Thread.sleep(100);
    }
    throw new IOException("etcd keeps rejecting " + pending.length + " transactions");
  }

  @Override
  public String path(OperationKind kind) {
    return "/etcdserverpb.KV/Txn";
  }

  @Override
  public String authorization() {
    return "";
  }

  @Override
  public void encode(LoadOperation operation, ByteBuf out) {
    int first = firstKeys[(int) operation.key()];
    for (int number = first; number < Math.min(first + PUTS, dataset.keys()); number++) {
      byte[] key = dataset.key(number);
      byte[] value = dataset.value(number);
      int putBytes = fieldBytes(key.length) + fieldBytes(value.length);
      ProtoFields.bytes(TXN_SUCCESS, fieldBytes(putBytes), out);
      ProtoFields.bytes(REQUEST_PUT, putBytes, out);
      ProtoFields.bytes(KEY, key.length, out);
      out.writeBytes(key);
      ProtoFields.bytes(VALUE, value.length, out);
      out.writeBytes(value);
    }
  }

  /** The size of a field with a one-byte tag, a length and so much content. */
  private static int fieldBytes(int contentBytes) {
    return 1 + CodedOutputStream.computeUInt32SizeNoTag(contentBytes) + contentBytes;
  }

  @Override
  public @Nullable String judge(CallSlot call, GrpcSummary answer) {
    if (answer.status() != 0) {
      return answer.statusCode();
    }
    firstKeys[(int) call.operation().key()] = DONE;
    return null;
  }
}
