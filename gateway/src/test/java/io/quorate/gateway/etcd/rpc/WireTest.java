package io.quorate.gateway.etcd.rpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.quorate.etcd.v3.PutRequest;
import io.quorate.etcd.v3.RequestOp;
import io.quorate.etcd.v3.TxnRequest;
import io.quorate.gateway.grpc.GrpcWire;
import io.quorate.gateway.grpc.Wire;
import io.vertx.core.buffer.Buffer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;

class WireTest {
  private static List<Object> json(String text) {
    return WireFuzzTest.read(new JsonWire(false), text.getBytes(UTF_8), 64 << 10);
  }

  private static List<Object> grpc(Message message) {
    return WireFuzzTest.read(new EtcdWire(null), GrpcWire.firstPart(message, 0), 64 << 10);
  }

  private static TxnRequest put(int valueBytes) {
    PutRequest.Builder put =
        PutRequest.newBuilder().setValue(ByteString.copyFrom(new byte[valueBytes]));
    return TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestPut(put)).build();
  }

  @Test
  void jsonMayBeCamelCaseAndHaveUnknownMembers() {
    assertThat(json("{\"success\":[{\"requestPut\":{\"value\":\"AA==\",\"x\":\"}\\\"\"}}]}\n{}"))
        .containsExactly(put(1), TxnRequest.getDefaultInstance());
  }

  @Test
  void anEmptyBodyIsAnEmptyRequest() {
    assertThat(json(" ")).containsExactly(TxnRequest.getDefaultInstance());
  }

  @Test
  void aHugeNumberIsRejectedWithoutBeingComputed() {
    for (String number :
        List.of("1e100000000", "\"1e100000000\"", "\"" + "9".repeat(2 << 20) + "\"")) {
      assertThat(json("{\"compare\":[{\"version\":" + number + "}]}"))
          .containsExactly("invalid value for version");
    }
  }

  @Test
  void anUnquotedNameCanNotHideElements() {
    assertThat(json("{a\":[{},{}],b\":1}"))
        .singleElement()
        .asString()
        .startsWith("Unexpected character");
  }

  @Test
  void aStreamCanResumeAfterATemporaryError() {
    EtcdException noLeader = EtcdError.NO_LEADER.exception();

    assertThat(EtcdError.resumable(noLeader, true)).isSameAs(noLeader);
    assertThat(EtcdError.resumable(noLeader, false).text()).isNotEqualTo(noLeader.text());
    assertThat(EtcdError.resumable(EtcdError.TOO_MANY_REQUESTS.exception(), true).status())
        .isEqualTo(noLeader.status());
  }

  @Test
  void deepNestingIsRejected() {
    TxnRequest nested = TxnRequest.getDefaultInstance();
    for (int depth = 0; depth < 200; depth++) {
      nested =
          TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestTxn(nested)).build();
    }

    assertThat(grpc(nested)).containsExactly("etcdserver: too many operations in txn request");
    assertThat(json("{\"x\":" + "[".repeat(1 << 20)))
        .containsExactly("etcdserver: too many operations in txn request");
  }

  @Test
  void aLargeRequestIsRejectedAsInEtcd() {
    assertThat(grpc(put(1_400 << 10))).containsExactly(put(1_400 << 10));
    assertThat(grpc(put(1_800 << 10))).containsExactly("etcdserver: request is too large");
    assertThat(json("{\"x\":\"" + "a".repeat(4 << 20)))
        .containsExactly("etcdserver: request is too large");
  }

  @Test
  void anAnnouncedLengthIsRejectedBeforeItsBytesArrive() {
    Wire wire = new EtcdWire(null);
    wire.append(Buffer.buffer(new byte[] {0, -1, -1, -1, -1}));

    assertThatThrownBy(() -> wire.next(TxnRequest.getDefaultInstance(), false))
        .hasMessageStartingWith("grpc: received message larger than max (4294967295");
  }

  @Test
  void aCompressedRequestIsLimitedByItsRealSize() throws IOException {
    ByteArrayOutputStream compressed = new ByteArrayOutputStream();
    try (var gzip = new GZIPOutputStream(compressed)) {
      put(8 << 20).writeTo(gzip);
    }
    byte[] frame =
        Buffer.buffer(new byte[] {1})
            .appendInt(compressed.size())
            .appendBytes(compressed.toByteArray())
            .getBytes();

    assertThat(WireFuzzTest.read(new EtcdWire("gzip"), frame, 100))
        .containsExactly("etcdserver: request is too large");
    assertThat(WireFuzzTest.read(new EtcdWire("zstd"), frame, 100))
        .containsExactly("quorate: the only supported compression is gzip");
  }
}
