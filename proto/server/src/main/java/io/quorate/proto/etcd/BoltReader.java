package io.quorate.proto.etcd;

import static io.quorate.proto.etcd.Bolt.BRANCH;
import static io.quorate.proto.etcd.Bolt.BUCKET_HEAD_BYTES;
import static io.quorate.proto.etcd.Bolt.DIGEST_BYTES;
import static io.quorate.proto.etcd.Bolt.ELEMENT_BYTES;
import static io.quorate.proto.etcd.Bolt.LEAF;
import static io.quorate.proto.etcd.Bolt.MAGIC;
import static io.quorate.proto.etcd.Bolt.META_BYTES;
import static io.quorate.proto.etcd.Bolt.PAGE_HEAD_BYTES;
import static io.quorate.proto.etcd.Bolt.SUBBUCKET;
import static io.quorate.proto.etcd.InvalidSnapshotException.damaged;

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

/** Reads the buckets of a bbolt file, one page at a time. Not thread-safe. */
record BoltReader(FileChannel file, int pageBytes, long root) {
  private static final int BUFFER_BYTES = 1 << 20;

  /**
   * A page is read into the heap. It holds a few values, and etcd's usual limit is 1.5 MiB each.
   */
  private static final int MAX_PAGE_BYTES = 64 << 20;

  /** No tree is deeper, unless its pages form a cycle. */
  private static final int MAX_DEPTH = 32;

  /** Receives the elements of a bucket. */
  interface Visitor {
    void accept(int flags, byte[] key, byte[] value) throws IOException;
  }

  /** Verifies a snapshot's size and checksum. The caller closes the file. */
  static BoltReader open(FileChannel file) throws IOException {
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
    return new BoltReader(file, pageBytes, meta.getLong(16));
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

  private static boolean isValid(ByteBuffer meta) {
    return meta.getInt(0) == MAGIC && Bolt.checksum(meta) == meta.getLong(56);
  }

  private static ByteBuffer read(FileChannel file, long at, int length) throws IOException {
    ByteBuffer bytes = Bolt.allocate(length);
    while (bytes.hasRemaining()) {
      if (file.read(bytes, at + bytes.position()) < 0) {
        throw damaged("it is truncated");
      }
    }
    return bytes.flip().order(ByteOrder.LITTLE_ENDIAN);
  }

  /** Visits the elements of a bucket in reverse order, and returns whether the bucket exists. */
  boolean visit(String bucket, Visitor visitor) throws IOException {
    byte[] wanted = bucket.getBytes(StandardCharsets.US_ASCII);
    List<ByteBuffer> found = new ArrayList<>();
    visit(
        page(root),
        0,
        bounded((flags, name, value) -> {
          if ((flags & SUBBUCKET) != 0 && Arrays.equals(name, wanted)) {
            ByteBuffer head = ByteBuffer.wrap(value).order(ByteOrder.LITTLE_ENDIAN);
            long page = head.getLong(0);
            // A small bucket is inline: its only page follows its header.
            found.add(
                page == 0
                    ? head.position(BUCKET_HEAD_BYTES).slice().order(ByteOrder.LITTLE_ENDIAN)
                    : page(page));
          }
        }));
    if (!found.isEmpty()) {
      visit(found.get(0), 0, bounded(visitor));
    }
    return !found.isEmpty();
  }

  /** Fails at more elements than the file can hold. */
  private Visitor bounded(Visitor visitor) throws IOException {
    long[] left = {file.size() / ELEMENT_BYTES};
    return (flags, key, value) -> {
      if (--left[0] < 0) {
        throw damaged("its pages form a cycle");
      }
      visitor.accept(flags, key, value);
    };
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
