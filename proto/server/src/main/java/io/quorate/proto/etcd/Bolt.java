package io.quorate.proto.etcd;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * The layout of a bbolt file. Numbers are little-endian.
 *
 * <pre>
 * page           = number:8 kind:2 elements:2 overflowPages:4, elements, their keys and values
 * leaf element   = flags:4 offset:4 keyBytes:4 valueBytes:4
 * branch element = offset:4 keyBytes:4 page:8
 * bucket         = rootPage:8 sequence:8
 * meta           = magic:4 version:4 pageBytes:4 flags:4 bucket freelist:8 pages:8 txn:8 checksum:8
 * </pre>
 */
final class Bolt {
  static final int MAGIC = 0xED0CDAED;
  static final int PAGE_HEAD_BYTES = 16;
  static final int META_BYTES = 64;
  static final int ELEMENT_BYTES = 16;
  static final int BUCKET_HEAD_BYTES = 16;
  static final int DIGEST_BYTES = 32;

  static final short BRANCH = 1;
  static final short LEAF = 2;
  static final short META = 4;

  /** The flag of a leaf element whose value is a bucket. */
  static final int SUBBUCKET = 1;

  private Bolt() {}

  static ByteBuffer allocate(int bytes) {
    return ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  /** FNV-1a over the bytes that precede a meta record's checksum. */
  static long checksum(ByteBuffer meta) {
    long hash = 0xcbf29ce484222325L;
    for (int i = 0; i < META_BYTES - Long.BYTES; i++) {
      hash = (hash ^ (meta.get(i) & 0xff)) * 0x100000001b3L;
    }
    return hash;
  }
}
