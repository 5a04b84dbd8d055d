package io.quorate.proto.time;

import java.time.LocalDate;
import org.jspecify.annotations.Nullable;

/** Formats Unix milliseconds as the API's timestamps: RFC 3339 in UTC. */
public final class Timestamps {
  private static final int DAY_MS = 86_400_000;

  private Timestamps() {}

  /** As {@link java.time.Instant#toString}, which is too slow for each row of a scan. */
  public static String of(long ms) {
    int ofDay = Math.floorMod(ms, DAY_MS);
    StringBuilder text =
        new StringBuilder(24).append(LocalDate.ofEpochDay(Math.floorDiv(ms, DAY_MS)));
    digits(text.append('T'), ofDay / 3_600_000, 10);
    digits(text.append(':'), ofDay / 60_000 % 60, 10);
    digits(text.append(':'), ofDay / 1_000 % 60, 10);
    if (ofDay % 1_000 != 0) {
      digits(text.append('.'), ofDay % 1_000, 100);
    }
    return text.append('Z').toString();
  }

  private static void digits(StringBuilder text, int number, int highestPlace) {
    for (int place = highestPlace; place > 0; place /= 10) {
      text.append((char) ('0' + number / place % 10));
    }
  }

  /** Null for 0, which records store for a time that is not set. */
  public static @Nullable String orNull(long ms) {
    return ms == 0 ? null : of(ms);
  }
}
