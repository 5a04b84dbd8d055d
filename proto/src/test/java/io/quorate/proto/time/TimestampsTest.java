package io.quorate.proto.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TimestampsTest {
  @ParameterizedTest
  @ValueSource(
      longs = {
        0,
        1,
        10,
        999,
        1_000,
        60_000,
        86_399_999,
        86_400_000,
        1_700_000_000_123L,
        1_709_164_800_000L,
        -1,
        // Both ends of the years with four digits.
        -62_167_219_200_001L,
        -62_167_219_200_000L,
        253_402_300_799_999L,
        253_402_300_800_000L,
        Long.MAX_VALUE
      })
  void aTimestampIsThatOfTheJdk(long ms) {
    assertThat(Timestamps.of(ms)).isEqualTo(Instant.ofEpochMilli(ms).toString());
  }
}
