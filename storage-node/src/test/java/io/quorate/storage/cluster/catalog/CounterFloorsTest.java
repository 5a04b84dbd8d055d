package io.quorate.storage.cluster.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.proto.op.RevisionLimits;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class CounterFloorsTest {
  private static final long NOW_MS = Instant.parse("2027-01-01T00:00:00Z").toEpochMilli();

  @Test
  void aLaterFloorIsAboveAnEarlierOneThatItDoesNotKnow() {
    long later = NOW_MS + 10_000;

    assertThat(CounterFloors.revision(5, later))
        .isGreaterThan(CounterFloors.revision(900, NOW_MS) + 900_000);
    assertThat(CounterFloors.epochOrJobId(5, later))
        .isGreaterThan(CounterFloors.epochOrJobId(900, NOW_MS) + 9_000);
    assertThat(CounterFloors.tenantId(5, later))
        .isGreaterThan(CounterFloors.tenantId(900, NOW_MS) + 9);
  }

  @Test
  void aClockThatIsBehindFallsBackToAMargin() {
    long known = CounterFloors.revision(0, NOW_MS);

    assertThat(CounterFloors.revision(known, NOW_MS - 1)).isEqualTo(known + (1L << 32));
    assertThat(CounterFloors.revision(100, 60_000)).isGreaterThan(RevisionLimits.IMPORT_FLOOR);
    assertThat(CounterFloors.epochOrJobId(7, 0)).isEqualTo(1_007);
    assertThat(CounterFloors.tenantId(7, 0)).isEqualTo(1_007);
  }

  @Test
  void aRevisionThatJsonCannotHoldIsRefused() {
    long wrongMs = Instant.parse("2300-01-01T00:00:00Z").toEpochMilli();

    assertThatThrownBy(() -> CounterFloors.revision(1, wrongMs))
        .hasMessageContaining("check the clock");
    assertThatThrownBy(() -> CounterFloors.revision(Long.MAX_VALUE, NOW_MS))
        .hasMessageContaining("2^53");
  }

  @Test
  void revisionsKeepFourteenDigitsForThirtyYears() {
    assertThat(CounterFloors.revision(5, Instant.parse("2057-01-01T00:00:00Z").toEpochMilli()))
        .isLessThan(RevisionLimits.SHORT);
  }

  @Test
  void aGroupThatCountsMicrosecondsKeepsCountingThem() {
    assertThat(CounterFloors.revision((NOW_MS - 86_400_000) * 1_000, NOW_MS))
        .isEqualTo(NOW_MS * 1_000);
  }
}
