package io.quorate.cli.prefix;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class DebouncerTest {
  private final Debouncer debouncer = new Debouncer(Duration.ofNanos(10));

  @Test
  void aBurstIsOneChange() {
    debouncer.changed(0);
    debouncer.changed(5);
    assertThat(LongStream.range(5, 200).filter(debouncer::take)).containsExactly(15L);
  }

  @Test
  void endlessChangesDoNotStarveTheAction() {
    assertThat(LongStream.range(0, 250).peek(debouncer::changed).filter(debouncer::take))
        .containsExactly(100L, 201L);
  }
}
