package io.quorate.proto.frame;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.op.ChangeCursor;
import io.quorate.proto.op.ChangeMark;
import io.quorate.proto.op.ChangeQuery;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;

/**
 * Encoding of the search for a prefix's changes, within {@link ReadFrames}.
 *
 * <pre>
 * operation = tenant:varint count:varint shard:varint{count} epoch:varint prefix:bytes
 *             onlyDeletions:u8 sinceMs:varint mark limit:varint cursor
 * result    = count:varint entry{count} cursor resumeAt:varint windowStartMs:varint work:varint
 * mark      = timeMs:varint key:bytes revision:varint
 * cursor    = 0 (at the end) | 1 upTo:varint span:varint | 2 start:bytes
 * </pre>
 */
final class ChangeSearchFrames {
  /** The name of a kept version can be twice as long as its key, and has numbers too. */
  private static final int MAX_STORE_KEY_BYTES = 3 * Limits.MAX_KEY_BYTES;

  private ChangeSearchFrames() {}

  static void write(ReadOperation.FindChanges find, ByteWriter out) {
    ChangeQuery query = find.query();
    ReadFrames.writeShards(find.shards(), out.varint(find.tenantId()));
    out.varint(find.epoch())
        .bytes(query.prefix())
        .u8(query.onlyDeletions() ? 1 : 0)
        .varint(query.sinceMs());
    writeCursor(find.cursor(), query.after().write(out).varint(query.limit()));
  }

  static ReadOperation find(ByteReader in) {
    return new ReadOperation.FindChanges(
        TenantFrames.tenant(in),
        ReadFrames.readShards(in),
        in.varint(),
        new ChangeQuery(
            in.bytes("prefix", Limits.MAX_KEY_BYTES + 1),
            in.flag(),
            in.varint(),
            ChangeMark.read(in),
            in.boundedVarint("limit", ChangeQuery.MAX_LIMIT)),
        cursor(in));
  }

  static void write(ReadResult.FoundChanges found, ByteWriter out) {
    out.list(found.entries(), (entry, to) -> RecordFrames.writeEntry(entry, true, to));
    writeCursor(found.next(), out);
    out.varint(found.resumeAt()).varint(found.windowStartMs()).varint(found.work());
  }

  static ReadResult found(ByteReader in) {
    return new ReadResult.FoundChanges(
        in.list("changes", ChangeQuery.MAX_LIMIT + 1, RecordFrames::readEntry),
        cursor(in),
        in.varint(),
        in.varint(),
        in.varint());
  }

  private static void writeCursor(ChangeCursor cursor, ByteWriter out) {
    if (cursor instanceof ChangeCursor.InWindow window) {
      out.u8(1).varint(window.upTo()).varint(window.span());
    } else if (cursor instanceof ChangeCursor.InRows rows) {
      out.u8(2).bytes(rows.start());
    } else {
      out.u8(0);
    }
  }

  private static ChangeCursor cursor(ByteReader in) {
    return switch (in.boundedVarint("cursor", 2)) {
      case 1 -> new ChangeCursor.InWindow(in.varint(), in.varint());
      case 2 -> new ChangeCursor.InRows(in.bytes("start", MAX_STORE_KEY_BYTES));
      default -> new ChangeCursor.AtEnd();
    };
  }
}
