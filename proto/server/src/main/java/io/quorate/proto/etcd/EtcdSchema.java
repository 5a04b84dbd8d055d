package io.quorate.proto.etcd;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * etcd's buckets. The bucket {@code key} holds the versions of keys by revision, and the bucket
 * {@code lease} holds the leases by id.
 *
 * <pre>
 * revision = main:8 '_' sub:8, and then 't' for a tombstone        (big-endian)
 * </pre>
 */
final class EtcdSchema {
  static final String KEY = "key";
  static final String LEASE = "lease";
  static final String META = "meta";

  /** Buckets that etcd's tools expect, and for which a tenant has no records. */
  static final List<String> EMPTY =
      List.of("alarm", "auth", "authRoles", "authUsers", "cluster", "members", "members_removed");

  static final int REVISION_BYTES = 17;

  private EtcdSchema() {}

  static byte[] revision(long main, long sub) {
    return ByteBuffer.allocate(REVISION_BYTES).putLong(main).put((byte) '_').putLong(sub).array();
  }

  static byte[] tombstone(long main) {
    return ByteBuffer.allocate(REVISION_BYTES + 1).put(revision(main, 0)).put((byte) 't').array();
  }

  static byte[] number(long value) {
    return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
  }
}
