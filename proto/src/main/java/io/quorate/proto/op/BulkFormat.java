package io.quorate.proto.op;

import io.quorate.proto.bytes.ByteWriter;

/**
 * The body of {@code POST /v1/bulk}: records in any order, one after the other.
 *
 * <pre>
 * record = keyLength:varint key valueLength:varint value ttlMs:varint   (0 for no TTL)
 * </pre>
 */
public final class BulkFormat {
  /** The media type, which has the version of the format. */
  public static final String MEDIA_TYPE = "application/vnd.quorate.bulk.v1";

  private BulkFormat() {}

  public static void write(byte[] key, byte[] value, long ttlMs, ByteWriter out) {
    out.bytes(key).bytes(value).varint(ttlMs);
  }

  /** The number of bytes that {@link #write} writes. */
  public static int size(byte[] key, byte[] value, long ttlMs) {
    return ByteWriter.varintBytes(key.length)
        + key.length
        + ByteWriter.varintBytes(value.length)
        + value.length
        + ByteWriter.varintBytes(ttlMs);
  }
}
