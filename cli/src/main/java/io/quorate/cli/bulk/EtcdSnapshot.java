package io.quorate.cli.bulk;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.proto.bytes.Sha256;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;

/**
 * Reads an etcd snapshot, as {@code etcdctl snapshot save} writes it: a bbolt file followed by its
 * SHA-256. The bucket {@code key} holds every version of every key by revision; an 18-byte revision
 * marks a tombstone. Pages are read one at a time in reverse order, so the first version seen of a
 * key is its latest. Not thread-safe.
 */
record EtcdSnapshot(FileChannel file, int pageBytes, long root) implements AutoCloseable {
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
  private static final int MAX_PAGE_BYTES = 1 << 30;

  /** No tree is deeper, unless its pages form a cycle. */
  private static final int MAX_DEPTH = 32;

  /** Receives a key with its value; the lease is 0 for none. */
  interface Sink {
    void accept(byte[] key, byte[] value, long leaseId) throws IOException;
  }

  static boolean isOne(Path path) throws IOException {
    try (FileChannel file = FileChannel.open(path)) {
      return file.size() > PAGE_HEAD_BYTES + META_BYTES
          && read(file, PAGE_HEAD_BYTES, Integer.BYTES).getInt(0) == MAGIC;
    }
  }

  static EtcdSnapshot open(Path path) throws IOException {
    FileChannel file = FileChannel.open(path);
    try {
      ByteBuffer first = read(file, PAGE_HEAD_BYTES, META_BYTES);
      int pageBytes = first.getInt(8);
      if (pageBytes < 512 || pageBytes > 1 << 16) {
        throw damaged("pages of " + pageBytes + " bytes");
      }
      if (file.size() % pageBytes == DIGEST_BYTES) {
        requireDigest(file);
      }
      // bbolt alternates between two meta pages; use the newer valid one.
      ByteBuffer second = read(file, pageBytes + PAGE_HEAD_BYTES, META_BYTES);
      boolean isSecond =
          !isValid(first) || (isValid(second) && second.getLong(48) > first.getLong(48));
      ByteBuffer meta = isSecond ? second : first;
      if (!isValid(meta)) {
        throw damaged("it has no valid meta page");
      }
      return new EtcdSnapshot(file, pageBytes, meta.getLong(16));
    } catch (Throwable e) {
      file.close();
      throw e;
    }
  }

  private static CliException damaged(String what) {
    return new CliException(ExitCode.ERROR, "the etcd snapshot is damaged: " + what);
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
  void forEach(Sink sink) throws IOException {
    Set<ByteString> seen = new HashSet<>();
    Visitor versions =
        (flags, revision, value) -> {
          CodedInputStream record = CodedInputStream.newInstance(value);
          ByteString key = ByteString.EMPTY;
          byte[] content = new byte[0];
          long leaseId = 0;
          for (int tag = record.readTag(); tag != 0; tag = record.readTag()) {
            switch (WireFormat.getTagFieldNumber(tag)) {
              case 1 -> key = record.readBytes();
              case 5 -> content = record.readByteArray();
              case 6 -> leaseId = record.readInt64();
              default -> {
                boolean unused = record.skipField(tag);
              }
            }
          }
          if (seen.add(key) && revision.length < TOMBSTONE_KEY_BYTES) {
            sink.accept(key.toByteArray(), content, leaseId);
          }
        };
    byte[] bucket = "key".getBytes(StandardCharsets.US_ASCII);
    visit(
        page(root),
        0,
        (flags, name, value) -> {
          if ((flags & SUBBUCKET) != 0 && Arrays.equals(name, bucket)) {
            ByteBuffer head = ByteBuffer.wrap(value).order(ByteOrder.LITTLE_ENDIAN);
            long page = head.getLong(0);
            // A small bucket is inline: its only page follows its header.
            visit(
                page == 0
                    ? head.position(BUCKET_HEAD_BYTES).slice().order(ByteOrder.LITTLE_ENDIAN)
                    : page(page),
                0,
                versions);
          }
        });
  }

  private interface Visitor {
    void accept(int flags, byte[] key, byte[] value) throws IOException;
  }

  /** Visits the elements of a page and its descendants, in reverse order. */
  private void visit(ByteBuffer page, int depth, Visitor visitor) throws IOException {
    if (depth > MAX_DEPTH) {
      throw damaged("its pages form a cycle");
    }
    int kind = page.getShort(8);
    int count = page.getShort(10) & 0xffff;
    if (kind != BRANCH && kind != LEAF) {
      throw damaged("a page of kind " + kind);
    }
    try {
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
    long overflow = read(file, number * pageBytes, PAGE_HEAD_BYTES).getInt(12) & 0xffffffffL;
    if ((overflow + 1) * pageBytes > MAX_PAGE_BYTES) {
      throw damaged("a page has " + overflow + " overflow pages");
    }
    return read(file, number * pageBytes, (int) (overflow + 1) * pageBytes);
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
