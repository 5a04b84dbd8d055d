package io.quorate.proto.op;

import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.key.XxHash64;
import java.util.HexFormat;
import java.util.List;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/**
 * The digest of a range, which changes when one of its keys is written, added or deleted. It is the
 * sum, modulo 2^64, of {@code XXH64(key modRevision:i64, seed 0)} over the keys, with the revision
 * big-endian. So it depends neither on the keys' order nor on their groups, and is 0 for no keys.
 */
public final class RangeDigest {
  private static final Pattern TEXT = Pattern.compile("[0-9a-fA-F]{16}");

  private RangeDigest() {}

  /** What one key adds to the digest. */
  public static long of(byte[] key, long modRevision) {
    return XxHash64.hash(
        new ByteWriter(key.length + Long.BYTES).raw(key).i64(modRevision).finish());
  }

  /** The digest of a range, given all its records. */
  public static long of(List<Entry> entries) {
    return entries.stream().mapToLong(entry -> of(entry.key(), entry.modRevision())).sum();
  }

  /** The digest of a range that a transaction has read; empty unless it returned all keys. */
  public static OptionalLong of(StepResult.Rows rows) {
    return rows.entries().size() == rows.count()
        ? OptionalLong.of(of(rows.entries()))
        : OptionalLong.empty();
  }

  /** A digest as JSON and the CLI write it: 16 hexadecimal digits. */
  public static String text(long digest) {
    return HexFormat.of().toHexDigits(digest);
  }

  /**
   * Parses what {@link #text} has written.
   *
   * @throws QuorateException COMPARE_INVALID for any other text
   */
  public static long parse(String text) {
    if (!TEXT.matcher(text).matches()) {
      throw ErrorCode.COMPARE_INVALID.error(
          "invalid digest: it must be 16 hexadecimal digits, as in the result of a range");
    }
    return HexFormat.fromHexDigitsToLong(text);
  }
}
