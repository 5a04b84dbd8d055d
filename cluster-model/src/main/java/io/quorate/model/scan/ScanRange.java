package io.quorate.model.scan;

import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.key.KeyPrefix;
import io.quorate.proto.key.XxHash64;
import io.quorate.proto.op.Keys;
import io.quorate.proto.op.Limits;
import java.util.Arrays;

/**
 * The key range and options of a scan.
 *
 * @param start inclusive
 * @param end exclusive; empty: no end
 * @param reverse from the end downwards
 * @param listsPurged see {@link io.quorate.proto.op.ReadOperation.Scan}
 */
public record ScanRange(
    byte[] start, byte[] end, boolean keysOnly, boolean reverse, boolean listsPurged) {
  public ScanRange(byte[] start, byte[] end, boolean keysOnly, boolean reverse) {
    this(start, end, keysOnly, reverse, false);
  }

  public ScanRange {
    // A page may resume at the successor of the longest key, which is one byte longer.
    if (start.length > Limits.MAX_KEY_BYTES + 1 || end.length > Limits.MAX_KEY_BYTES) {
      throw ErrorCode.KEY_TOO_LONG.error(
          "a range's bound has more than " + Limits.MAX_KEY_BYTES + " bytes");
    }
  }

  public static ScanRange ofPrefix(byte[] prefix, boolean keysOnly, boolean reverse) {
    return new ScanRange(prefix, KeyPrefix.end(prefix), keysOnly, reverse);
  }

  /** Returns the rest of the range after a key, in scan direction. */
  public ScanRange after(byte[] key) {
    return reverse
        ? new ScanRange(start, key, keysOnly, true, listsPurged)
        : new ScanRange(Keys.successor(key), end, keysOnly, false, listsPurged);
  }

  /** Returns the part of the range that can hold no key but its start. */
  public ScanRange onlyStart() {
    return empty()
        ? this
        : new ScanRange(start, Keys.endAfter(start), keysOnly, reverse, listsPurged);
  }

  public boolean contains(byte[] key) {
    return Arrays.compareUnsigned(key, start) >= 0
        && (end.length == 0 || Arrays.compareUnsigned(key, end) < 0);
  }

  public boolean empty() {
    return end.length > 0 && Arrays.compareUnsigned(start, end) >= 0;
  }

  /** A hash that identifies the range in page tokens. */
  public long fingerprint() {
    ByteWriter bytes = new ByteWriter(start.length + end.length + 16);
    bytes.u8((keysOnly ? 1 : 0) | (reverse ? 2 : 0)).bytes(start).bytes(end);
    return XxHash64.hash(bytes.array(), 0, bytes.size());
  }
}
