package io.quorate.gateway.scan;

import static io.quorate.proto.error.QuorateException.invalid;

import io.quorate.gateway.http.RawQuery;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.key.KeyPrefix;
import io.quorate.proto.key.XxHash64;
import io.quorate.proto.op.Limits;
import java.util.Arrays;

/**
 * The key range and options of a scan.
 *
 * @param start inclusive
 * @param end exclusive; empty: no end
 * @param reverse from the end downwards
 */
public record ScanRange(byte[] start, byte[] end, boolean keysOnly, boolean reverse) {
  private static final byte[] NO_BOUND = {};

  public ScanRange {
    // A page may resume at the successor of the longest key, which is one byte longer.
    if (start.length > Limits.MAX_KEY_BYTES + 1 || end.length > Limits.MAX_KEY_BYTES) {
      throw ErrorCode.KEY_TOO_LONG.error(
          "a range's bound has more than " + Limits.MAX_KEY_BYTES + " bytes");
    }
  }

  /**
   * Parses {@code prefix}, or {@code start} and {@code end}; without them the range is all keys.
   */
  public static ScanRange of(RawQuery query, boolean keysOnly, boolean reverse) {
    byte[] prefix = query.bytes("prefix");
    byte[] start = query.bytes("start");
    byte[] end = query.bytes("end");
    if (prefix == null) {
      return new ScanRange(
          start == null ? NO_BOUND : start, end == null ? NO_BOUND : end, keysOnly, reverse);
    }
    if (start != null || end != null) {
      throw invalid("'prefix' excludes 'start' and 'end'");
    }
    return ofPrefix(prefix, keysOnly, reverse);
  }

  public static ScanRange ofPrefix(byte[] prefix, boolean keysOnly, boolean reverse) {
    return new ScanRange(prefix, KeyPrefix.end(prefix), keysOnly, reverse);
  }

  /** Returns the rest of the range after a key, in scan direction. */
  ScanRange after(byte[] key) {
    return reverse
        ? new ScanRange(start, key, keysOnly, true)
        : new ScanRange(Arrays.copyOf(key, key.length + 1), end, keysOnly, false);
  }

  boolean contains(byte[] key) {
    return Arrays.compareUnsigned(key, start) >= 0
        && (end.length == 0 || Arrays.compareUnsigned(key, end) < 0);
  }

  boolean empty() {
    return end.length > 0 && Arrays.compareUnsigned(start, end) >= 0;
  }

  /** A hash that identifies the range in page tokens. */
  long fingerprint() {
    ByteWriter bytes = new ByteWriter(start.length + end.length + 16);
    bytes.u8((keysOnly ? 1 : 0) | (reverse ? 2 : 0)).bytes(start).bytes(end);
    return XxHash64.hash(bytes.array(), 0, bytes.size());
  }
}
