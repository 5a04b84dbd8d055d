package io.quorate.proto.time;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses a time as users give it anywhere in the product: an age such as {@code 5m}, an RFC 3339
 * timestamp, or a time as the web UI shows it, such as {@code 2026-12-31 15:05:00 +01:00}. Pure.
 */
public final class TimeText {
  /** The accepted forms, for help texts and errors. */
  public static final String FORMS =
      "an age such as 5m, or a time such as 2026-12-31T14:05:00Z or 2026-12-31 15:05:00 +01:00";

  // A form encoder turns each space into a plus sign, which the API does not decode.
  private static final Pattern TIME =
      Pattern.compile(
          "(\\d{4}-\\d\\d-\\d\\d)[T +](\\d\\d:\\d\\d(?::\\d\\d(?:\\.\\d{1,9})?)?)"
              + "(?:[ +]?(Z|UTC|[+-]\\d\\d(?::?\\d\\d){0,2}))?");

  private TimeText() {}

  /**
   * As {@link #parse(String, String, long, ZoneId)} for a server, which does not know the user's
   * zone.
   */
  public static Instant parse(String name, String text, long nowMs) {
    return parse(name, text, nowMs, null);
  }

  /**
   * Returns the instant that a text means.
   *
   * @param name of the parameter, for errors
   * @param userZone for a time without a zone; null rejects such a time
   * @throws QuorateException INVALID_ARGUMENT
   */
  public static Instant parse(String name, String text, long nowMs, @Nullable ZoneId userZone) {
    OptionalLong ageMs = TimeSpan.parseMs(text.strip());
    if (ageMs.isPresent()) {
      return Instant.ofEpochMilli(nowMs - ageMs.getAsLong());
    }
    Matcher parts = TIME.matcher(text.strip().toUpperCase(Locale.ROOT));
    if (!parts.matches()) {
      throw QuorateException.invalid(name, "invalid " + name + ": it must be " + FORMS);
    }
    try {
      // Unlike LocalDateTime, Instant also reads 24:00:00 and leap seconds.
      String clock = parts.group(2) + (parts.group(2).length() == "hh:mm".length() ? ":00" : "");
      LocalDateTime local =
          LocalDateTime.ofInstant(
              Instant.parse(parts.group(1) + "T" + clock + "Z"), ZoneOffset.UTC);
      ZoneId zone = parts.group(3) == null ? userZone : ZoneId.of(parts.group(3));
      List<ZoneOffset> offsets = zone == null ? List.of() : zone.getRules().getValidOffsets(local);
      if (offsets.size() != 1) {
        throw QuorateException.invalid(
            name,
            "invalid %s: %s; add UTC or an offset such as +01:00"
                .formatted(
                    name,
                    zone == null
                        ? "it has no time zone"
                        : "the clocks of " + zone + " were changed at that time"));
      }
      return local.toInstant(offsets.get(0));
    } catch (DateTimeException e) {
      throw ErrorCode.INVALID_ARGUMENT
          .error("invalid " + name + ": there is no such date, time or offset", e)
          .withField(name);
    }
  }
}
