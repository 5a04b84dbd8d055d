package io.quorate.cli.bulk;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import io.quorate.cli.CliException;
import io.quorate.proto.bytes.Sha256;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * Reads an etcd snapshot, as {@code etcdctl snapshot save} writes it: a bbolt file followed by its
 * SHA-256. The bucket {@code key} holds every version of every key by revision; an 18-byte revision
 * marks a tombstone. Pages are read one at a time in reverse order, so the first version seen of a
 * key is its latest. Not thread-safe.
 */
record EtcdSnapshot(FileChannel file, int pageBytes, long root) {
  private static final int MAGIC = 0xED0CDAED;
  private static final int PAGE_HEAD_BYTES = 16;
  private static final int META_BYTES = 64;
  private static final int ELEMENT_BYTES = 16;
  private static final int BUCKET_HEAD_BYTES = 16;
  private static final int BRANCH = 1;
  private static final int LEAF = 2;
  private static final int SUBBUCKET = 1;
  private static final int DIGEST_BYTES = 32;
  private static final int TOMBSTONE_KEY_BYTES = 18;
  private static final int BUFFER_BYTES = 1 << 20;

  /**
   * A page is read into the heap. It holds a few values, and etcd's usual limit is 1.5 MiB each.
   */
  private static final int MAX_PAGE_BYTES = 64 << 20;

  /** No tree is deeper, unless its pages form a cycle. */
  private static final int MAX_DEPTH = 32;

  /** Whether a file that begins with these bytes is a bbolt database. */
  static boolean isOne(byte[] head) {
    return head.length >= PAGE_HEAD_BYTES + Integer.BYTES
        && ByteBuffer.wrap(head).order(ByteOrder.LITTLE_ENDIAN).getInt(PAGE_HEAD_BYTES) == MAGIC;
  }

  /** Verifies a snapshot's size and checksum. The caller closes the file. */
  static EtcdSnapshot open(FileChannel file) throws IOException {
    ByteBuffer first = read(file, PAGE_HEAD_BYTES, META_BYTES);
    int pageBytes = first.getInt(8);
    if (pageBytes < 512 || pageBytes > 1 << 16) {
      throw damaged("pages of " + pageBytes + " bytes");
    }
    if (file.size() % pageBytes == DIGEST_BYTES) {
      requireDigest(file);
    } else if (file.size() % pageBytes != 0) {
      throw damaged("it is truncated, or has extra bytes at its end");
    }
    // bbolt alternates between two meta pages; use the newer valid one.
    ByteBuffer second = read(file, pageBytes + PAGE_HEAD_BYTES, META_BYTES);
    boolean isSecond =
        !isValid(first) || (isValid(second) && second.getLong(48) > first.getLong(48));
    ByteBuffer meta = isSecond ? second : first;
    if (!isValid(meta)) {
      throw damaged("it has no valid meta page");
    }
    if (meta.getLong(40) > file.size() / pageBytes) {
      throw damaged("it is truncated");
    }
    return new EtcdSnapshot(file, pageBytes, meta.getLong(16));
  }

  private static CliException damaged(String what) {
    return CliException.error("the etcd snapshot is damaged: " + what);
  }

  private static void requireDigest(FileChannel file) throws IOException {
    MessageDigest digest = Sha256.digest();
    long end = file.size() - DIGEST_BYTES;
    for (long at = 0; at < end; at += BUFFER_BYTES) {
      digest.update(read(file, at, (int) Math.min(BUFFER_BYTES, end - at)));
    }
    if (!Arrays.equals(digest.digest(), read(file, end, DIGEST_BYTES).array())) {
      throw damaged("it fails its checksum");
    }
  }

  /** Checks a meta page's magic number and its checksum, FNV-1a over the preceding bytes. */
  private static boolean isValid(ByteBuffer meta) {
    long hash = 0xcbf29ce484222325L;
    for (int i = 0; i < 56; i++) {
      hash = (hash ^ (meta.get(i) & 0xff)) * 0x100000001b3L;
    }
    return meta.getInt(0) == MAGIC && hash == meta.getLong(56);
  }

  private static ByteBuffer read(FileChannel file, long at, int length) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
    while (bytes.hasRemaining()) {
      if (file.read(bytes, at + bytes.position()) < 0) {
        throw damaged("it is truncated");
      }
    }
    return bytes.flip().order(ByteOrder.LITTLE_ENDIAN);
  }

  /** Passes the live keys to the sink, the most recently written first. */
  void forEach(ScratchFiles scratch, ForeignRecord.Sink sink) throws IOException {
    ByteBuffer bucket = keyBucket();
    SeenKeys seen = new SeenKeys(countVersions(bucket), scratch);
    visit(
        bucket,
        0,
        (flags, revision, value) -> {
          ForeignRecord record = parse(value);
          if (seen.add(record.key()) && revision.length < TOMBSTONE_KEY_BYTES) {
            sink.accept(record);
          }
        });
  }

  /** Returns the root page of the bucket {@code key}. */
  private ByteBuffer keyBucket() throws IOException {
    byte[] wanted = "key".getBytes(StandardCharsets.US_ASCII);
    List<ByteBuffer> found = new ArrayList<>();
    visit(
        page(root),
        0,
        (flags, name, value) -> {
          if ((flags & SUBBUCKET) != 0 && Arrays.equals(name, wanted)) {
            ByteBuffer head = ByteBuffer.wrap(value).order(ByteOrder.LITTLE_ENDIAN);
            long page = head.getLong(0);
            // A small bucket is inline: its only page follows its header.
            found.add(
                page == 0
                    ? head.position(BUCKET_HEAD_BYTES).slice().order(ByteOrder.LITTLE_ENDIAN)
                    : page(page));
          }
        });
    if (found.isEmpty()) {
      throw CliException.error(
          "the file is a Bolt database without etcd's keys, such as Consul's raft.db; use the"
              + " output of `etcdctl snapshot save` or `consul kv export`");
    }
    return found.get(0);
  }

  private long countVersions(ByteBuffer bucket) throws IOException {
    long most = file.size() / ELEMENT_BYTES;
    long[] versions = {0};
    visit(
        bucket,
        0,
        (flags, revision, value) -> {
          if (++versions[0] > most) {
            throw damaged("its pages form a cycle");
          }
        });
    if (versions[0] == 0) {
      throw CliException.error(
          "the etcd snapshot has no keys; a snapshot lacks the keys of etcd's v2 API, so copy"
              + " those to v3 first");
    }
    return versions[0];
  }

  /** Parses etcd's {@code mvccpb.KeyValue}. */
  private static ForeignRecord parse(byte[] version) throws IOException {
    CodedInputStream fields = CodedInputStream.newInstance(version);
    byte[] key = {};
    byte[] value = {};
    long leaseId = 0;
    try {
      for (int tag = fields.readTag(); tag != 0; tag = fields.readTag()) {
        switch (WireFormat.getTagFieldNumber(tag)) {
          case 1 -> key = fields.readByteArray();
          case 5 -> value = fields.readByteArray();
          case 6 -> leaseId = fields.readInt64();
          default -> {
            boolean unused = fields.skipField(tag);
          }
        }
      }
    } catch (InvalidProtocolBufferException e) {
      throw damaged("a record is malformed");
    }
    if (key.length == 0) {
      throw damaged("a record has no key");
    }
    return new ForeignRecord(key, value, leaseId, false);
  }

  private interface Visitor {
    void accept(int flags, byte[] key, byte[] value) throws IOException;
  }

  /** Visits the elements of a page and its descendants, in reverse order. */
  private void visit(ByteBuffer page, int depth, Visitor visitor) throws IOException {
    if (depth > MAX_DEPTH) {
      throw damaged("its pages form a cycle");
    }
    try {
      int kind = page.getShort(8);
      int count = page.getShort(10) & 0xffff;
      if (kind != BRANCH && kind != LEAF) {
        throw damaged("a page of kind " + kind);
      }
      for (int i = count - 1; i >= 0; i--) {
        int element = PAGE_HEAD_BYTES + i * ELEMENT_BYTES;
        if (kind == BRANCH) {
          visit(page(page.getLong(element + 8)), depth + 1, visitor);
        } else {
          int key = page.arrayOffset() + element + page.getInt(element + 4);
          int value = key + page.getInt(element + 8);
          int end = value + page.getInt(element + 12);
          Objects.checkFromToIndex(value, end, page.array().length);
          Objects.checkFromToIndex(key, value, end);
          visitor.accept(
              page.getInt(element),
              Arrays.copyOfRange(page.array(), key, value),
              Arrays.copyOfRange(page.array(), value, end));
        }
      }
    } catch (IndexOutOfBoundsException | IllegalArgumentException e) {
      throw damaged("a page points outside of itself");
    }
  }

  private ByteBuffer page(long number) throws IOException {
    if (number < 0 || number >= file.size() / pageBytes) {
      throw damaged("a page is outside of the file");
    }
    ByteBuffer head = read(file, number * pageBytes, PAGE_HEAD_BYTES);
    if (head.getLong(0) != number) {
      throw damaged("page " + number + " has another number");
    }
    long overflow = head.getInt(12) & 0xffffffffL;
    if ((overflow + 1) * pageBytes > MAX_PAGE_BYTES) {
      throw damaged("a page has " + overflow + " overflow pages");
    }
    return read(file, number * pageBytes, (int) (overflow + 1) * pageBytes);
  }
}
