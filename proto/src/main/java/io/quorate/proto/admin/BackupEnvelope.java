package io.quorate.proto.admin;

import io.quorate.proto.bytes.Sha256;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;

/**
 * The outer layer of a backup file, which can be checked without a key. Integers are big-endian.
 *
 * <pre>
 *   file := "QBACKUP" version:u8 size:i64 body sha256(all before it)
 * </pre>
 *
 * {@code size} is that of the whole file. As a stream, this class returns the body, and fails at
 * its end unless the size and the checksum are right. Not thread-safe.
 */
public final class BackupEnvelope extends InputStream {
  public static final int HEAD_BYTES = 16;
  public static final int DIGEST_BYTES = 32;

  /** The most that one request of an upload carries. */
  public static final int PIECE_BYTES = 1 << 20;

  private static final long MAGIC = 0x5142_4143_4B55_5000L;
  private static final int VERSION = 1;

  private final InputStream file;
  private final MessageDigest digest = Sha256.digest();
  private final long size;
  private long position = HEAD_BYTES;

  /**
   * Reads the head of a file. Closing this stream leaves the file open.
   *
   * @throws QuorateException as {@link #sizeOf} does
   */
  public BackupEnvelope(InputStream file) throws IOException {
    byte[] head = file.readNBytes(HEAD_BYTES);
    this.file = file;
    this.size = sizeOf(head);
    digest.update(head);
  }

  /** The first bytes of a file of this size. */
  public static byte[] head(long size) {
    return ByteBuffer.allocate(HEAD_BYTES).putLong(MAGIC | VERSION).putLong(size).array();
  }

  /**
   * The size that the first bytes of a file announce.
   *
   * @throws QuorateException BACKUP_DAMAGED or BACKUP_FORMAT_UNKNOWN
   */
  public static long sizeOf(byte[] start) {
    ByteBuffer head = ByteBuffer.wrap(start);
    if (start.length < HEAD_BYTES || (head.getLong(0) & ~0xFFL) != MAGIC) {
      throw ErrorCode.BACKUP_DAMAGED.error(
          "this is not a backup file; `quorate backup download` writes one");
    }
    int version = Byte.toUnsignedInt(start[Long.BYTES - 1]);
    if (version != VERSION) {
      throw ErrorCode.BACKUP_FORMAT_UNKNOWN.error(
          "the backup file has format %s: use the version of Quorate that wrote it, or a later one"
              .formatted(version));
    }
    long size = head.getLong(Long.BYTES);
    if (size < HEAD_BYTES + DIGEST_BYTES) {
      throw damaged("its header is changed");
    }
    return size;
  }

  public static QuorateException damaged(String what) {
    return ErrorCode.BACKUP_DAMAGED.error(
        "the backup file is damaged: " + what + "; download the backup again");
  }

  /** The size of the whole file. */
  public long size() {
    return size;
  }

  /** Fails unless the file has the size that its head announces. */
  public void requireSize(long actual) {
    if (actual != size) {
      throw damaged("it has %s bytes instead of %s".formatted(actual, size));
    }
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
  }

  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    long left = size - DIGEST_BYTES - position;
    if (left <= 0) {
      requireDigest();
      return -1;
    }
    int read = file.read(into, offset, (int) Math.min(length, left));
    if (read < 0) {
      throw damaged("it has %s bytes instead of %s".formatted(position, size));
    }
    digest.update(into, offset, read);
    position += read;
    return read;
  }

  private void requireDigest() throws IOException {
    if (position == size) {
      return;
    }
    byte[] written = file.readNBytes(DIGEST_BYTES);
    requireSize(position + written.length);
    if (!MessageDigest.isEqual(written, digest.digest())) {
      throw damaged("it fails its checksum");
    }
    if (file.read() >= 0) {
      throw damaged("it continues after its end");
    }
    position = size;
  }
}
