package io.quorate.proto.op;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Objects;

/**
 * Identifies a write or deletion, and orders it in a list of changes: newest first, and then by
 * key. A move changes no mark, and neither does a rule that keeps the version.
 */
public record ChangeMark(long timeMs, byte[] key, long revision) {
  /** Precedes all changes. */
  public static final ChangeMark START = new ChangeMark(Long.MAX_VALUE, new byte[0], 0);

  public static final Comparator<ChangeMark> ORDER =
      Comparator.comparingLong(ChangeMark::timeMs)
          .reversed()
          .thenComparing(ChangeMark::key, Arrays::compareUnsigned)
          .thenComparingLong(mark -> -mark.revision());

  /** The mark of an entry that has a modification. */
  public static ChangeMark of(Entry entry) {
    return new ChangeMark(
        Objects.requireNonNull(entry.modified()).timeMs(), entry.key(), entry.modRevision());
  }

  public ByteWriter write(ByteWriter out) {
    return out.varint(timeMs).bytes(key).varint(revision);
  }

  public static ChangeMark read(ByteReader in) {
    return new ChangeMark(in.varint(), in.bytes("key", Limits.MAX_KEY_BYTES), in.varint());
  }
}
