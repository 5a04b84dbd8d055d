package io.quorate.proto.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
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
  static final String AUTH = "auth";
  static final String ROLES = "authRoles";
  static final String USERS = "authUsers";

  /** The user that etcd's authentication requires, and the role that has all rights. */
  static final String ROOT = "root";

  /** Buckets that etcd's tools expect, and for which a tenant has no records. */
  static final List<String> EMPTY = List.of("alarm", "cluster", "members", "members_removed");

  static final int REVISION_BYTES = 17;

  private EtcdSchema() {}

  static byte[] revision(long main, long sub) {
    return ByteBuffer.allocate(REVISION_BYTES).putLong(main).put((byte) '_').putLong(sub).array();
  }

  static byte[] tombstone(long main) {
    return ByteBuffer.allocate(REVISION_BYTES + 1).put(revision(main, 0)).put((byte) 't').array();
  }

  /** etcd's message {@code authpb.Role}, without permissions. */
  static byte[] role(String name) {
    return UnknownFieldSet.newBuilder().addField(1, text(name)).build().toByteArray();
  }

  /** etcd's message {@code authpb.User}. It has no password's hash, so no password is valid. */
  static byte[] user(String name, String role) {
    return UnknownFieldSet.newBuilder()
        .addField(1, text(name))
        .addField(3, text(role))
        .build()
        .toByteArray();
  }

  private static UnknownFieldSet.Field text(String text) {
    return UnknownFieldSet.Field.newBuilder()
        .addLengthDelimited(ByteString.copyFromUtf8(text))
        .build();
  }

  static byte[] number(long value) {
    return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
  }
}
