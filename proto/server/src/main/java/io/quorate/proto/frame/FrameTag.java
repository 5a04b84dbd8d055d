package io.quorate.proto.frame;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import org.jspecify.annotations.Nullable;

/**
 * The name of a frame of writes, by which a later leader can tell whether it was applied. It needs
 * the format level {@code SAFE_DEFAULTS}.
 *
 * @param id random for each sender; its lowest {@link #SENDER_BITS} bits are the same in all of a
 *     sender's frames
 * @param seen only the leader of its term may log the frame, which therefore follows its index
 */
public record FrameTag(long id, Seen seen) {
  public static final int SENDER_BITS = 10;

  /** Precedes a tag in a request, and a {@link Seen} in its reply. */
  private static final int MARK = 130;

  /** The term of a group's leader, and an index that it has applied. */
  public record Seen(long term, long index) {
    public static final Seen NOTHING = new Seen(0, 0);

    /** The longest encoding. */
    public static final int MAX_BYTES = 21;

    public ByteWriter write(ByteWriter out) {
      return term == 0 ? out : out.u8(MARK).varint(term).varint(index);
    }

    /** Reads what {@link #write} has written. */
    public static Seen read(ByteReader in) {
      return skipMark(in) ? new Seen(in.varint(), in.varint()) : NOTHING;
    }
  }

  public ByteWriter write(ByteWriter out) {
    return out.u8(MARK).i64(id).varint(seen.term).varint(seen.index);
  }

  /** Reads a tag, if one follows. */
  static @Nullable FrameTag read(ByteReader in) {
    return skipMark(in) ? new FrameTag(in.i64(), new Seen(in.varint(), in.varint())) : null;
  }

  private static boolean skipMark(ByteReader in) {
    return in.remaining() > 0 && in.peek() == MARK && in.u8() == MARK;
  }
}
