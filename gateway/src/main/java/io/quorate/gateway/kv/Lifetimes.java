package io.quorate.gateway.kv;

import static io.quorate.proto.error.QuorateException.invalid;

import io.quorate.gateway.json.StrictJson;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Limits;
import io.quorate.proto.time.TimeSpan;
import java.io.IOException;
import java.util.Map;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses lease ids, and TTLs such as {@code 30s}, {@code 5m}, {@code 2h} or {@code 1d}. */
public final class Lifetimes {
  private static final Pattern TTL = Pattern.compile("([0-9]{1,12})(ms|s|m|h|d)?");
  private static final Map<String, Long> UNITS_MS =
      Map.of("ms", 1L, "s", 1_000L, "m", 60_000L, "h", 3_600_000L, "d", 86_400_000L);
  private static final Pattern ID = Pattern.compile("[0-9]{1,19}");

  private Lifetimes() {}

  /**
   * Parses the query parameters {@code ttl} and {@code lease}.
   *
   * @throws QuorateException TTL_INVALID, LEASE_NOT_FOUND
   */
  static Lifetime of(@Nullable String ttl, @Nullable String lease) {
    if (ttl == null && lease == null) {
      return Lifetime.FOREVER;
    }
    return new Lifetime(ttl == null ? 0 : ttlMs(ttl), lease == null ? 0 : leaseId(lease));
  }

  /**
   * Parses a TTL; a number without a unit means seconds.
   *
   * @throws QuorateException TTL_INVALID
   */
  public static long ttlMs(String text) {
    OptionalLong ms = spanMs(text);
    if (ms.isEmpty()) {
      throw ErrorCode.TTL_INVALID.error(
          "invalid ttl: use a number with a unit, such as 30s, 5m, 2h or 1d");
    }
    return Lifetime.checkTtl(ms.getAsLong());
  }

  /**
   * Parses a wait duration, which has the syntax of a TTL but may be 0.
   *
   * @throws QuorateException INVALID_ARGUMENT
   */
  public static long waitMs(String text, long maxMs) {
    OptionalLong ms = spanMs(text);
    if (ms.isEmpty() || ms.getAsLong() > maxMs) {
      throw invalid(
          "invalid wait: use a duration such as 500ms or 20s, at most " + TimeSpan.text(maxMs));
    }
    return ms.getAsLong();
  }

  private static OptionalLong spanMs(String text) {
    Matcher parts = TTL.matcher(text);
    if (!parts.matches()) {
      return OptionalLong.empty();
    }
    String unit = parts.group(2) == null ? "s" : parts.group(2);
    long number = Long.parseLong(parts.group(1));
    long unitMs = UNITS_MS.getOrDefault(unit, 0L);
    // Beyond the limit the product could overflow.
    return OptionalLong.of(number > Limits.MAX_TTL_MS / unitMs ? Long.MAX_VALUE : number * unitMs);
  }

  /**
   * Parses a lease id; an invalid id is reported as a lease that does not exist.
   *
   * @throws QuorateException LEASE_NOT_FOUND
   */
  public static long leaseId(String text) {
    try {
      if (ID.matcher(text).matches() && Long.parseLong(text) > 0) {
        return Long.parseLong(text);
      }
    } catch (NumberFormatException e) {
      throw ErrorCode.LEASE_NOT_FOUND.error("invalid lease id: it must be less than 2^63", e);
    }
    throw ErrorCode.LEASE_NOT_FOUND.error("invalid lease id: it must be a positive integer");
  }

  /** Reads a TTL from JSON: a string, or a number of seconds. */
  public static long ttlMs(StrictJson json) throws IOException {
    return json.isText()
        ? ttlMs(json.text("a time to live"))
        : ttlMs(Long.toString(Math.max(0, json.number("a time to live"))));
  }

  /** Reads a lease id from JSON: a number, or a string, since some parsers lack 63-bit integers. */
  public static long leaseId(StrictJson json) throws IOException {
    return leaseId(
        json.isText() ? json.text("a lease's id") : Long.toString(json.number("a lease's id")));
  }
}
