package io.quorate.storage.data.raft.jraft;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.codec.LogEntryDecoder;
import com.alipay.sofa.jraft.entity.codec.LogEntryEncoder;
import com.alipay.sofa.jraft.entity.codec.v2.LogEntryV2CodecFactory;
import com.alipay.sofa.jraft.entity.codec.v2.LogOutter.PBLogEntry;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.key.XxHash64;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import net.jpountz.xxhash.StreamingXXHash64;
import org.jspecify.annotations.Nullable;

/**
 * The stored format of log entries: JRaft's own encoding with a checksum.
 *
 * <pre>
 *   entry = 0x51  version:u8 = 1  JRaft's encoding V2  XXH64 of all before:i64      (big endian)
 * </pre>
 *
 * <p>JRaft's own checksum costs a table look-up per byte, three times per entry: 6% of a node's CPU
 * under small writes. This one costs a tenth of that and covers more: every bit of an entry's
 * members, term, index and data. Older entries with JRaft's checksum are still read.
 */
final class SealedEntries {
  private static final byte MAGIC = 0x51;
  private static final byte VERSION = 1;
  private static final int HEADER_BYTES = 2;
  private static final int CHECKSUM_BYTES = 8;

  /** The header of encoding V2: its magic number, version and reserved bytes. */
  private static final byte[] JRAFT_HEADER = {(byte) 0xbb, (byte) 0xd2, 1, 0, 0, 0};

  private static final int DATA_AT = HEADER_BYTES + JRAFT_HEADER.length;

  private static final LogEntryEncoder ENCODER = LogEntryV2CodecFactory.getInstance().encoder();
  private static final LogEntryDecoder DECODER = LogEntryV2CodecFactory.getInstance().decoder();

  private SealedEntries() {}

  /** Encodes an entry as several arrays, so that its data, which may be large, is not copied. */
  static List<byte[]> seal(LogEntry entry) {
    ByteWriter head = new ByteWriter(48).u8(MAGIC).u8(VERSION);
    byte[] body;
    if (entry.getType() == EntryType.ENTRY_TYPE_DATA) {
      // The same bytes as JRaft's encoder writes.
      body = entry.getData() == null ? new byte[0] : CommittedRun.bytes(entry.getData());
      head.raw(JRAFT_HEADER);
      head.u8(PBLogEntry.TYPE_FIELD_NUMBER << 3).varint(EntryType.ENTRY_TYPE_DATA_VALUE);
      head.u8(PBLogEntry.TERM_FIELD_NUMBER << 3).varint(entry.getId().getTerm());
      head.u8(PBLogEntry.INDEX_FIELD_NUMBER << 3).varint(entry.getId().getIndex());
      head.u8(PBLogEntry.DATA_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED);
      head.varint(body.length);
    } else {
      body = ENCODER.encode(entry);
    }
    try (StreamingXXHash64 hash = XxHash64.streaming()) {
      hash.update(head.array(), 0, head.size());
      hash.update(body, 0, body.length);
      byte[] checksum = ByteBuffer.allocate(CHECKSUM_BYTES).putLong(hash.getValue()).array();
      return List.of(head.finish(), body, checksum);
    }
  }

  /** Decodes an entry; null when it is malformed or damaged. */
  static @Nullable LogEntry open(byte[] stored) {
    if (stored.length == 0 || stored[0] != MAGIC) {
      LogEntry entry = DECODER.decode(stored);
      return entry == null || entry.isCorrupted() ? null : entry;
    }
    int end = stored.length - CHECKSUM_BYTES;
    if (end < HEADER_BYTES
        || stored[1] != VERSION
        || ByteBuffer.wrap(stored).getLong(end) != XxHash64.hash(stored, 0, end)) {
      return null;
    }
    try {
      LogEntry data = data(stored, end);
      return data != null ? data : DECODER.decode(Arrays.copyOfRange(stored, HEADER_BYTES, end));
    } catch (IOException malformed) {
      return null;
    }
  }

  /** Decodes a data entry without copying its data. Null for any other entry. */
  private static @Nullable LogEntry data(byte[] stored, int end) throws IOException {
    CodedInputStream in = CodedInputStream.newInstance(stored, DATA_AT, end - DATA_AT);
    LogEntry entry = new LogEntry(EntryType.ENTRY_TYPE_DATA);
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (WireFormat.getTagFieldNumber(tag)) {
        case PBLogEntry.TYPE_FIELD_NUMBER -> {
          if (in.readEnum() != EntryType.ENTRY_TYPE_DATA_VALUE) {
            return null;
          }
        }
        case PBLogEntry.TERM_FIELD_NUMBER -> entry.getId().setTerm(in.readInt64());
        case PBLogEntry.INDEX_FIELD_NUMBER -> entry.getId().setIndex(in.readInt64());
        case PBLogEntry.DATA_FIELD_NUMBER -> {
          int length = in.readRawVarint32();
          int at = DATA_AT + in.getTotalBytesRead();
          in.skipRawBytes(length);
          entry.setData(ByteBuffer.wrap(stored, at, length).slice());
        }
        default -> {
          return null;
        }
      }
    }
    return entry;
  }
}
