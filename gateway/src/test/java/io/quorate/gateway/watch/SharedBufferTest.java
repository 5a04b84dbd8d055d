package io.quorate.gateway.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.vertx.NettyBuffers;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SharedBufferTest {
  private final SharedBuffer shared = new SharedBuffer();
  private final List<Buffer> made = new ArrayList<>();

  private Buffer get() {
    return shared.get(() -> {
      made.add(Buffer.buffer("some bytes"));
      return made.get(0);
    });
  }

  @Test
  void areMadeOnceAndTheSameForAll() {
    assertThat(List.of(get(), get(), get()))
        .allSatisfy(bytes -> assertThat(bytes.toString()).isEqualTo("some bytes"));
    assertThat(made).hasSize(1);
  }

  @Test
  void standWhereSocketsTakeThemFromSecondClientOn() {
    assertThat(isDirect(get())).isFalse();
    Buffer second = get();
    assertThat(isDirect(second)).isTrue();
    assertThat(get()).isSameAs(second);
  }

  @Test
  void areNotUsedUpBySending() {
    var _ = get();
    Buffer second = get();
    NettyBuffers.unwrap(second).skipBytes(4).release();
    assertThat(get().toString()).isEqualTo("some bytes");
  }

  private static boolean isDirect(Buffer bytes) {
    return NettyBuffers.unwrap(bytes).isDirect();
  }
}
