package io.quorate.storage.cluster.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class WholeMessagesTest {
  private static final int MAX_BYTES = 40;

  private final List<Buffer> received = new ArrayList<>();
  private final Handler<Buffer> chunks = new WholeMessages(MAX_BYTES, received::add);

  @Test
  void messagesArriveWholeHoweverTheyAreCut() {
    Random random = new Random(1);
    List<Buffer> sent = new ArrayList<>();
    Buffer stream = Buffer.buffer();
    for (int i = 0; i < 2_000; i++) {
      byte[] payload = new byte[random.nextInt(MAX_BYTES + 1)];
      random.nextBytes(payload);
      sent.add(prefix(payload.length).appendBytes(payload));
      stream.appendBuffer(sent.get(i));
    }
    for (int at = 0, end; at < stream.length(); at = end) {
      end = Math.min(stream.length(), at + random.nextInt(random.nextBoolean() ? 6 : 100));
      chunks.handle(stream.getBuffer(at, end));
    }
    assertThat(received).isEqualTo(sent);
  }

  @Test
  void thePrefixOfATooLargeMessageIsPassedOnAtOnce() {
    chunks.handle(prefix(-1));
    assertThat(received).containsExactly(prefix(-1));
  }

  private static Buffer prefix(int length) {
    return Buffer.buffer().appendByte((byte) 0).appendInt(length);
  }
}
