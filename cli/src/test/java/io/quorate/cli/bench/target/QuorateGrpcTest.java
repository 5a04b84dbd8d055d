package io.quorate.cli.bench.target;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.quorate.cli.bench.workload.Distribution;
import io.quorate.cli.bench.workload.KeySpace;
import io.quorate.cli.bench.workload.LoadOperation;
import io.quorate.cli.bench.workload.Mix;
import io.quorate.cli.bench.workload.Workload;
import io.quorate.v1.PutRequest;
import org.junit.jupiter.api.Test;

/** What is written by hand is what the generated messages read. */
class QuorateGrpcTest {
  private static PutRequest put(QuorateGrpc target, Workload workload)
      throws InvalidProtocolBufferException {
    LoadOperation operation = new LoadOperation();
    workload.stream(0, 1).next(operation);
    ByteBuf out = Unpooled.buffer();
    target.encode(operation, out);
    return PutRequest.parseFrom(ByteBufUtil.getBytes(out));
  }

  @Test
  void aPutHasAnIdOfItsOwnWhenWanted() throws InvalidProtocolBufferException {
    Workload plain = new Workload(Mix.PUTS, Distribution.UNIFORM, 100, new KeySpace("b/", 0), 8, 1);
    QuorateGrpc unnamed = new QuorateGrpc(plain, plain.values(), () -> "");
    assertThat(put(unnamed, plain).getRequestId()).isEmpty();
    Workload named = plain.withRequestIds(true);
    QuorateGrpc target = new QuorateGrpc(named, named.values(), () -> "");
    PutRequest first = put(target, named);
    assertThat(first.getKey().toStringUtf8()).startsWith("b/key");
    assertThat(first.getValue().size()).isEqualTo(8);
    assertThat(first.getRequestId()).matches("[0-9a-f]{32}");
    assertThat(put(target, named).getRequestId()).isNotEqualTo(first.getRequestId());
  }
}
