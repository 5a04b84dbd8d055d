package io.quorate.gateway.etcd.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import com.google.protobuf.Message;
import io.quorate.etcd.v3.TxnRequest;
import io.quorate.gateway.grpc.Wire;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;

/** Both framings give the same requests and the same error however their bytes are split. */
class WireFuzzTest {
  @FuzzTest
  void requestsDoNotDependOnChunks(byte[] bytes) {
    assertThat(read(new EtcdWire(null), bytes, 1))
        .isEqualTo(read(new EtcdWire(null), bytes, Integer.MAX_VALUE));
    assertThat(read(new JsonWire(true), bytes, 3))
        .isEqualTo(read(new JsonWire(true), bytes, Integer.MAX_VALUE));
  }

  /** The requests, and then the text of an error if there is one. */
  static List<Object> read(Wire wire, byte[] bytes, int chunkBytes) {
    List<Object> results = new ArrayList<>();
    try {
      int at = 0;
      do {
        int length = Math.min(chunkBytes, bytes.length - at);
        wire.append(Buffer.buffer().appendBytes(bytes, at, length));
        at += length;
        for (Message next;
            (next = wire.next(TxnRequest.getDefaultInstance(), at == bytes.length)) != null; ) {
          results.add(next);
        }
      } while (at < bytes.length);
    } catch (EtcdException e) {
      results.add(e.text());
    }
    return results;
  }
}
