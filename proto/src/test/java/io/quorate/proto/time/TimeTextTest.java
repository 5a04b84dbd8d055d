package io.quorate.proto.time;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.proto.error.QuorateException;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TimeTextTest {
  private static final Instant TIME = Instant.parse("2026-12-28T04:20:00Z");
  private static final long NOW_MS = TIME.plusSeconds(300).toEpochMilli();
  private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");

  @ParameterizedTest
  @ValueSource(
      strings = {
        "5m",
        "300s",
        "2026-12-28T04:20:00Z",
        "2026-12-28t04:20:00.000z",
        "2026-12-28T05:20+01:00",
        " 2026-12-28 04:20:00 UTC\n",
        "2026-12-28 05:20:00 +01:00",
        "2026-12-28+05:20:00++01:00",
        "2026-12-27 23:20:00 -0500"
      })
  void allFormsMeanTheSameInstant(String text) {
    assertThat(TimeText.parse("at", text, NOW_MS)).isEqualTo(TIME);
    assertThat(TimeText.parse("at", text, NOW_MS, BERLIN)).isEqualTo(TIME);
  }

  @Test
  void aTimeWithoutAZoneIsNeverGuessed() {
    assertThat(TimeText.parse("at", "2026-12-28 05:20:00", NOW_MS, BERLIN)).isEqualTo(TIME);
    assertThatThrownBy(() -> TimeText.parse("at", "2026-12-28 05:20:00", NOW_MS))
        .hasMessageContaining("invalid at: it has no time zone");
    for (String changed : List.of("2026-10-25 02:30", "2026-03-29 02:30")) {
      assertThatThrownBy(() -> TimeText.parse("at", changed, NOW_MS, BERLIN))
          .hasMessageContaining("the clocks of Europe/Berlin were changed");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "-5m",
        "yesterday",
        "04:20",
        "2026-02-30T00:00:00Z",
        "2026-12-28T04:20:00+25:00"
      })
  void otherTextsAreInvalid(String text) {
    assertThatThrownBy(() -> TimeText.parse("at", text, NOW_MS))
        .isInstanceOf(QuorateException.class)
        .hasMessageContaining("invalid at: ");
  }
}
