package io.quorate.proto.frame;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.bytes.MalformedException;
import io.quorate.proto.op.Change;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Modification;

/**
 * Encoding of records and changes, within {@link ReadFrames} and {@link Outcomes}.
 *
 * <pre>
 * entry  = key:bytes record
 * record = value:bytes [0 modification] mod:varint create:varint version:varint end
 * end    = 0 (never) | n:varint [lease:varint when n is odd]
 *          (n = 2 * (1 + expiresInMs, or 0 without a time to live) + 1 with a lease)
 * change = key:bytes revision:varint
 *          flags:u8 (1 put, 2 had a record before, 4 with its value, 8 deletion with a modification)
 *          record{put and before, as flagged} [modification]
 * </pre>
 *
 * Gateways of earlier releases can't read a {@link Modification}, so a caller must ask for them.
 */
final class RecordFrames {
  private RecordFrames() {}

  static void writeChange(Change change, boolean withAuthors, ByteWriter out) {
    Modification deleted = withAuthors ? change.deleted() : null;
    Entry put = change.put();
    Entry previous = change.previous();
    out.bytes(change.key()).varint(change.revision());
    out.u8(
        (put != null ? 1 : 0)
            | (previous != null ? 2 : 0)
            | (change.hasPreviousValue() ? 4 : 0)
            | (deleted != null ? 8 : 0));
    if (put != null) {
      writeRecord(put, withAuthors, out);
    }
    if (previous != null) {
      writeRecord(previous, withAuthors, out);
    }
    if (deleted != null) {
      deleted.write(out);
    }
  }

  static Change readChange(ByteReader in) {
    byte[] key = in.bytes("key", Limits.MAX_KEY_BYTES);
    long revision = in.varint();
    int flags = in.u8();
    boolean hasPrevious = (flags & 2) != 0;
    boolean hasPreviousValue = (flags & 4) != 0;
    if (flags > 15 || (flags & 9) == 9 || (hasPreviousValue && !hasPrevious)) {
      throw new MalformedException("a change with flags " + flags);
    }
    return new Change(
        key,
        revision,
        (flags & 1) != 0 ? readRecord(key, in) : null,
        hasPrevious ? readRecord(key, in) : null,
        hasPreviousValue,
        (flags & 8) != 0 ? Modification.read(in) : null);
  }

  static ByteWriter writeEntry(Entry entry, boolean withAuthors, ByteWriter out) {
    return writeRecord(entry, withAuthors, out.bytes(entry.key()));
  }

  static Entry readEntry(ByteReader in) {
    return readRecord(in.bytes("key", Limits.MAX_KEY_BYTES), in);
  }

  private static ByteWriter writeRecord(Entry entry, boolean withAuthors, ByteWriter out) {
    out.bytes(entry.value());
    Modification modified = entry.modified();
    if (withAuthors && modified != null) {
      // No record has the mod revision 0.
      modified.write(out.u8(0));
    }
    out.varint(entry.modRevision()).varint(entry.createRevision());
    out.varint(entry.version());
    Entry.End end = entry.end();
    out.varint(2 * (1 + end.expiresInMs()) + (end.leaseId() == 0 ? 0 : 1));
    return end.leaseId() == 0 ? out : out.varint(end.leaseId());
  }

  private static Entry readRecord(byte[] key, ByteReader in) {
    byte[] value = in.bytes("value", Limits.MAX_VALUE_BYTES);
    long first = in.varint();
    Modification modified = first == 0 ? Modification.read(in) : null;
    return new Entry(
        key,
        value,
        first == 0 ? in.varint() : first,
        in.varint(),
        in.varint(),
        readEnd(in),
        modified);
  }

  private static Entry.End readEnd(ByteReader in) {
    long number = in.varint();
    if (number == 0) {
      return Entry.End.NEVER;
    }
    long leaseId = (number & 1) == 0 ? 0 : in.varint();
    if (leaseId < 0 || (leaseId == 0 && (number & 1) != 0)) {
      throw new MalformedException("a record of lease " + leaseId);
    }
    return new Entry.End((number >>> 1) - 1, leaseId);
  }
}
