package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.bytes.MalformedException;
import io.quorate.proto.key.XxHash64;
import io.quorate.storage.data.mvcc.Position;
import java.util.BitSet;
import java.util.List;

/**
 * The file that defines a store's last checkpoint. All files that it lists are synced, and never
 * change.
 *
 * <pre>
 *   i64 magic with the format version | 7 × i64 position | bytes attachment
 *   varint segments | per segment: varint number, varint slotBytes, varint records, i32 listChecksum
 *   varint history files | per file: varint number, varint bytes
 *   bytes ids of the tree's records, as a little-endian bitmap
 *   i64 XXH64 of all this
 * </pre>
 *
 * @param attachment what the store's owner has saved with the checkpoint
 * @param segments by ascending number
 */
@SuppressWarnings("ArrayRecordComponent") // Manifests are compared by their bytes.
record StoreManifest(
    Position position,
    byte[] attachment,
    List<Segment.Listing> segments,
    List<HistoryFile> history,
    BitSet recordIds) {
  static final String NAME = "checkpoint";

  /** "QSTORE" and the version of the format. */
  private static final long MAGIC = 0x5153_544F_5245_0001L;

  private static final int MAX_RECORDS =
      SegmentPolicy.DEFAULT.segmentBytes() / SlotTable.capacity(1);

  record HistoryFile(long number, long bytes) {}

  byte[] toBytes() {
    ByteWriter out = new ByteWriter(256).i64(MAGIC);
    position.write(out);
    out.bytes(attachment);
    out.list(
        segments,
        (one, to) ->
            to.varint(one.number())
                .varint(one.slotBytes())
                .varint(one.records())
                .i32(one.listChecksum()));
    out.list(history, (one, to) -> to.varint(one.number()).varint(one.bytes()));
    out.bytes(recordIds.toByteArray());
    return out.i64(XxHash64.hash(out.array(), 0, out.size())).toByteArray();
  }

  /**
   * Parses a manifest.
   *
   * @throws MalformedException if it is damaged, or of another format
   */
  static StoreManifest parse(byte[] bytes) {
    int hashed = bytes.length - Long.BYTES;
    if (hashed < 0
        || new ByteReader(bytes, hashed, Long.BYTES).i64() != XxHash64.hash(bytes, 0, hashed)) {
      throw new MalformedException("its manifest fails its checksum");
    }
    ByteReader in = new ByteReader(bytes, 0, hashed);
    if (in.i64() != MAGIC) {
      throw new MalformedException("its manifest is of another format");
    }
    StoreManifest manifest =
        new StoreManifest(
            Position.read(in),
            in.bytes("attachment", hashed),
            in.list("segments", hashed, StoreManifest::segment),
            in.list("history files", hashed, one -> new HistoryFile(one.varint(), one.varint())),
            BitSet.valueOf(in.bytes("record ids", hashed)));
    in.end();
    return manifest;
  }

  private static Segment.Listing segment(ByteReader in) {
    return new Segment.Listing(
        in.varint(),
        in.boundedVarint("slot bytes", SegmentPolicy.DEFAULT.segmentBytes()),
        in.boundedVarint("records", MAX_RECORDS),
        in.i32());
  }
}
