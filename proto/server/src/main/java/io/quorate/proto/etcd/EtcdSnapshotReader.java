package io.quorate.proto.etcd;

import static io.quorate.proto.etcd.InvalidSnapshotException.damaged;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.quorate.etcd.v3.KeyValue;
import io.quorate.etcd.v3.StoredLease;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;

/**
 * Reads a snapshot, as {@code etcdctl snapshot save} writes it. Its methods throw {@link
 * InvalidSnapshotException} if the file is damaged. Not thread-safe.
 */
public final class EtcdSnapshotReader {
  private final BoltReader bolt;
  private long versions;
  private long revision;

  /** Receives the versions of keys. A deletion has only its key. */
  public interface Versions {
    void accept(KeyValue version, boolean isDeletion) throws IOException;
  }

  /** Receives leases. */
  public interface Leases {
    void accept(StoredLease lease) throws IOException;
  }

  private EtcdSnapshotReader(BoltReader bolt) {
    this.bolt = bolt;
  }

  /** Whether a file that begins with these bytes is a bbolt database. */
  public static boolean isOne(byte[] head) {
    return head.length >= Bolt.PAGE_HEAD_BYTES + Integer.BYTES
        && ByteBuffer.wrap(head).order(ByteOrder.LITTLE_ENDIAN).getInt(Bolt.PAGE_HEAD_BYTES)
            == Bolt.MAGIC;
  }

  /**
   * Verifies a snapshot's size and checksum, and counts its versions. The caller closes the file.
   */
  public static EtcdSnapshotReader open(FileChannel file) throws IOException {
    EtcdSnapshotReader reader = new EtcdSnapshotReader(BoltReader.open(file));
    if (!reader.bolt.visit(EtcdSchema.KEY, (flags, key, value) -> reader.count(key))) {
      throw new InvalidSnapshotException(
          "the file is a Bolt database without etcd's keys, such as Consul's raft.db; use the"
              + " output of `etcdctl snapshot save` or `consul kv export`");
    }
    if (reader.versions == 0) {
      throw new InvalidSnapshotException(
          "the etcd snapshot has no keys; a snapshot lacks the keys of etcd's v2 API, so copy"
              + " those to v3 first");
    }
    return reader;
  }

  private void count(byte[] key) throws IOException {
    if (key.length < EtcdSchema.REVISION_BYTES) {
      throw damaged("a record has no revision");
    }
    versions++;
    revision = Math.max(revision, ByteBuffer.wrap(key).getLong());
  }

  /** The number of versions, which no number of keys exceeds. */
  public long versions() {
    return versions;
  }

  /** The revision of the last change. */
  public long revision() {
    return revision;
  }

  /** Passes all versions on, newest first, so the first version of a key is its latest. */
  public void forEachVersion(Versions sink) throws IOException {
    boolean _ =
        bolt.visit(
            EtcdSchema.KEY,
            (flags, key, value) -> {
              // An empty record only raises the revision, as after etcdutl's --bump-revision.
              if (value.length == 0) {
                return;
              }
              KeyValue version = parse(KeyValue.parser(), value);
              if (version.getKey().isEmpty()) {
                throw damaged("a record has no key");
              }
              sink.accept(version, key.length > EtcdSchema.REVISION_BYTES);
            });
  }

  public void forEachLease(Leases sink) throws IOException {
    boolean _ =
        bolt.visit(
            EtcdSchema.LEASE,
            (flags, id, value) -> sink.accept(parse(StoredLease.parser(), value)));
  }

  private static <T> T parse(Parser<T> parser, byte[] bytes) throws IOException {
    try {
      return parser.parseFrom(bytes);
    } catch (InvalidProtocolBufferException e) {
      throw damaged("a record is malformed");
    }
  }
}
