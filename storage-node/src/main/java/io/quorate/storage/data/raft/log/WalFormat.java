package io.quorate.storage.data.raft.log;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The on-disk format of the log; all numbers are big-endian. Payloads are {@link LogChange}s; those
 * of version 1 were RocksDB write batches: see {@code RocksDbImport}.
 *
 * <pre>
 *   segment = header:64 record*
 *   header  = magic:u64 crc32c:u32 version:u32 incarnation:u64 number:u64 firstSequence:u64, zeros
 *   record  = crc32c:u32 length:u32 incarnation:u64 sequence:u64 payload, zeros to 8 bytes
 * </pre>
 *
 * <p>A checksum covers what follows it, except a record's padding. Files are recycled without being
 * erased, so valid stale records follow the newest one. They differ in the incarnation, which
 * identifies the opening of the log that wrote them, or in the sequence number, which increases
 * across all segments. Stateless.
 */
public final class WalFormat {
  static final int VERSION = 2;
  public static final int HEADER_BYTES = 64;
  static final int RECORD_HEADER_BYTES = 24;
  static final int ALIGNMENT = 8;

  private static final long MAGIC = 0x51_57_41_4c_53_45_47_31L; // "QWALSEG1"
  private static final int AT_HEADER_CRC = 8;
  private static final int AT_VERSION = 12;

  /** A segment's header. */
  public record Header(int version, long incarnation, long number, long firstSequence) {}

  /**
   * A valid record.
   *
   * @param end the offset of the next record
   */
  public record Entry(long sequence, int payloadAt, int length, int end) {
    public byte[] payload(ByteBuffer segment) {
      byte[] payload = new byte[length];
      segment.get(payloadAt, payload);
      return payload;
    }
  }

  private WalFormat() {}

  static byte[] header(long incarnation, long number, long firstSequence) {
    ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
    header.putLong(MAGIC).putInt(0).putInt(VERSION);
    header.putLong(incarnation).putLong(number).putLong(firstSequence);
    header.putInt(AT_HEADER_CRC, crc(header, AT_VERSION, HEADER_BYTES - AT_VERSION));
    return header.array();
  }

  /** Null when the header is missing or damaged. With an unknown version, only that is valid. */
  public static @Nullable Header header(ByteBuffer segment) {
    if (segment.limit() < HEADER_BYTES
        || segment.getLong(0) != MAGIC
        || segment.getInt(AT_HEADER_CRC) != crc(segment, AT_VERSION, HEADER_BYTES - AT_VERSION)) {
      return null;
    }
    return new Header(
        segment.getInt(AT_VERSION), segment.getLong(16), segment.getLong(24), segment.getLong(32));
  }

  /** The size of a record, including its header and padding. */
  static long recordBytes(int payloadBytes) {
    return (RECORD_HEADER_BYTES + (long) payloadBytes + ALIGNMENT - 1) / ALIGNMENT * ALIGNMENT;
  }

  /** Encodes the record header for a payload. */
  static byte[] recordHeader(long incarnation, long sequence, LogChange payload) {
    ByteBuffer header = ByteBuffer.allocate(RECORD_HEADER_BYTES);
    header.putInt(0).putInt(payload.bytes()).putLong(incarnation).putLong(sequence);
    CRC32C crc = new CRC32C();
    crc.update(header.array(), 4, RECORD_HEADER_BYTES - 4);
    crc.update(payload.head());
    payload.entries().forEach(crc::update);
    header.putInt(0, (int) crc.getValue());
    return header.array();
  }

  /** Reads the sequence number at a possible record offset, without validation. */
  static long sequence(ByteBuffer segment, int at) {
    return segment.getLong(at + 16);
  }

  /** Parses the record at an offset; null unless it is valid and of this incarnation. */
  public static @Nullable Entry record(ByteBuffer segment, int at, long incarnation) {
    if (at + RECORD_HEADER_BYTES > segment.limit() || segment.getLong(at + 8) != incarnation) {
      return null;
    }
    int length = segment.getInt(at + 4);
    if (length < 0 || length > segment.limit() - at - RECORD_HEADER_BYTES) {
      return null;
    }
    if (segment.getInt(at) != crc(segment, at + 4, RECORD_HEADER_BYTES - 4 + length)) {
      return null;
    }
    long end = Math.min(segment.limit(), at + recordBytes(length));
    return new Entry(
        segment.getLong(at + 16), at + RECORD_HEADER_BYTES, length, Math.toIntExact(end));
  }

  static int crc(ByteBuffer bytes, int from, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes.slice(from, length));
    return (int) crc.getValue();
  }
}
