package io.quorate.proto.op;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import org.jspecify.annotations.Nullable;

/**
 * When a key was written or deleted, and by whom.
 *
 * <pre>
 * modification = timeMs:varint (0 | 1 author)
 * </pre>
 *
 * @param timeMs the Unix time of the group's leader
 * @param author null if a gateway made the change for itself, such as the release of an abandoned
 *     lock
 */
public record Modification(long timeMs, @Nullable Author author) {
  /** An upper bound of its encoded size. */
  public int bytes() {
    return 16 + (author == null ? 0 : author.bytes());
  }

  public ByteWriter write(ByteWriter out) {
    out.varint(timeMs);
    return author == null ? out.u8(0) : author.write(out.u8(1));
  }

  public static Modification read(ByteReader in) {
    return new Modification(in.varint(), in.flag() ? Author.read(in) : null);
  }
}
