package io.quorate.storage.data.mvcc;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.op.Author;
import io.quorate.proto.op.Modification;
import org.jspecify.annotations.Nullable;

/**
 * The time and the author of a version. A store has the author's id, which only that group can look
 * up. A version that leaves its group, in a move, a backup or the archive, has the author instead.
 *
 * <pre>
 * stamp = timeMs:varint (0 (no author) | 1 author | 1 + authorId:varint)
 * </pre>
 *
 * @param timeMs the leader's Unix time; 0 only in {@link #NONE}
 * @param authorId 0 for none
 */
public record Stamp(long timeMs, int authorId, @Nullable Author author) {
  public static final Stamp NONE = new Stamp(0, 0, null);

  /** The largest encoding of a stamp in a store. */
  public static final int MAX_STORED_BYTES = 15;

  private static final int NAMED = 1;

  /** A stamp that names its author. */
  public static Stamp of(@Nullable Modification modified) {
    return modified == null ? NONE : new Stamp(modified.timeMs(), 0, modified.author());
  }

  public boolean isKnown() {
    return timeMs != 0;
  }

  /** The time, and the author if this stamp names it; null for {@link #NONE}. */
  public @Nullable Modification modification() {
    return isKnown() ? new Modification(timeMs, author) : null;
  }

  public ByteWriter write(ByteWriter out) {
    out.varint(timeMs);
    return author != null
        ? author.write(out.u8(NAMED))
        : out.varint(authorId == 0 ? 0 : NAMED + (long) authorId);
  }

  public static Stamp read(ByteReader in) {
    long timeMs = in.varint();
    int code = in.boundedVarint("author", Integer.MAX_VALUE);
    return code == NAMED
        ? new Stamp(timeMs, 0, Author.read(in))
        : new Stamp(timeMs, Math.max(0, code - NAMED), null);
  }
}
