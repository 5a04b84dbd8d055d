package io.quorate.proto.time;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Formats Unix milliseconds as the API's timestamps: RFC 3339 in UTC. */
public final class Timestamps {
  private static final int DAY_MS = 86_400_000;
  private static final byte[] PATTERN =
      "0000-00-00T00:00:00.000Z".getBytes(StandardCharsets.US_ASCII);

  private Timestamps() {}

  /** As {@link Instant#toString}, which is too slow for each row of a scan. */
  public static String of(long ms) {
    return new String(ascii(ms), StandardCharsets.US_ASCII);
  }

  /** The characters of {@link #of} as bytes. */
  public static byte[] ascii(long ms) {
    LocalDate date = LocalDate.ofEpochDay(Math.floorDiv(ms, DAY_MS));
    int year = date.getYear();
    if (year < 0 || year > 9_999) {
      return Instant.ofEpochMilli(ms).toString().getBytes(StandardCharsets.US_ASCII);
    }
    int ofDay = Math.floorMod(ms, DAY_MS);
    int fraction = ofDay % 1_000;
    byte[] text = Arrays.copyOf(PATTERN, fraction == 0 ? 20 : 24);
    twoDigits(text, 0, year / 100);
    twoDigits(text, 2, year % 100);
    twoDigits(text, 5, date.getMonthValue());
    twoDigits(text, 8, date.getDayOfMonth());
    twoDigits(text, 11, ofDay / 3_600_000);
    twoDigits(text, 14, ofDay / 60_000 % 60);
    twoDigits(text, 17, ofDay / 1_000 % 60);
    if (fraction == 0) {
      text[19] = 'Z';
    } else {
      text[20] = (byte) ('0' + fraction / 100);
      twoDigits(text, 21, fraction % 100);
    }
    return text;
  }

  private static void twoDigits(byte[] text, int offset, int number) {
    text[offset] = (byte) ('0' + number / 10);
    text[offset + 1] = (byte) ('0' + number % 10);
  }

  /** Null for 0, which records store for a time that is not set. */
  public static @Nullable String orNull(long ms) {
    return ms == 0 ? null : of(ms);
  }
}
