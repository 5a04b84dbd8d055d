package io.quorate.gateway.kv;

import static io.quorate.proto.error.QuorateException.invalid;

import io.quorate.gateway.json.StrictJson;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.time.TimeSpan;
import java.io.IOException;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses lease ids, and TTLs such as {@code 30s}, {@code 5m}, {@code 1h30m} or {@code 1d}. */
public final class Lifetimes {
  /** Without capitals, because 5M could mean months. */
  private static final Pattern TTL = Pattern.compile("[0-9.a-z]+");

  private static final Pattern ID = Pattern.compile("[0-9]{1,19}");

  /** Longest wait of one call: about the idle timeout of proxies. */
  private static final long MAX_WAIT_MS = 60_000;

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

  static QuorateException missingTtl() {
    return ErrorCode.TTL_INVALID.error(
        "expire needs a 'ttl', such as 30s; to remove a time to live, use persist");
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
          "wait",
          "invalid wait: use a duration such as 500ms or 20s, at most " + TimeSpan.text(maxMs));
    }
    return ms.getAsLong();
  }

  /** Returns the longest wait of one call at a gateway with this idle timeout. */
  public static long maxWaitMs(long idleMs) {
    return Math.min(MAX_WAIT_MS, idleMs / 5 * 4);
  }

  private static OptionalLong spanMs(String text) {
    return TTL.matcher(text).matches()
        ? TimeSpan.parseMs(ID.matcher(text).matches() ? text + "s" : text)
        : OptionalLong.empty();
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
