package io.quorate.cli.bulk;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.IntFunction;

/** Writes a bbolt database with one bucket of etcd's records: a branch page above leaf pages. */
final class BoltFile {
  private static final int PAGE_BYTES = 4096;
  private static final int LEAF_RECORDS = 200;

  private final FileChannel file;
  private long nextPage = 2;

  private BoltFile(FileChannel file) {
    this.file = file;
  }

  /** Writes versions of keys, oldest first. The value of a version is its number. */
  static Path write(Path path, String bucket, int versions, IntFunction<String> key)
      throws IOException {
    try (FileChannel file =
        FileChannel.open(path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      new BoltFile(file).database(bucket, versions, key);
    }
    return path;
  }

  private void database(String bucket, int versions, IntFunction<String> key) throws IOException {
    int leaves = versions / LEAF_RECORDS + 1;
    ByteBuffer branch = page(1, leaves, 0);
    for (int i = 0; i < leaves; i++) {
      int first = i * LEAF_RECORDS;
      int count = Math.min(LEAF_RECORDS, versions - first);
      branch.putLong(
          24 + 16 * i, leaf(count, 0, new byte[17], j -> record(key.apply(first + j), first + j)));
    }
    byte[] head = bytes(16).putLong(append(branch)).array();
    long root = leaf(1, 1, bucket.getBytes(StandardCharsets.US_ASCII), _ -> head);
    ByteBuffer meta = bytes(PAGE_BYTES);
    meta.putInt(16, 0xED0CDAED)
        .putInt(20, 2)
        .putInt(24, PAGE_BYTES)
        .putLong(32, root)
        .putLong(56, nextPage);
    long hash = 0xcbf29ce484222325L;
    for (int i = 16; i < 72; i++) {
      hash = (hash ^ (meta.get(i) & 0xff)) * 0x100000001b3L;
    }
    file.write(meta.putLong(72, hash), 0);
  }

  private static byte[] record(String key, int version) {
    ByteString.Output bytes = ByteString.newOutput();
    try {
      CodedOutputStream out = CodedOutputStream.newInstance(bytes, 128);
      out.writeString(1, key);
      out.writeString(5, Integer.toString(version));
      out.flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteString().toByteArray();
  }

  private long leaf(int count, int flags, byte[] name, IntFunction<byte[]> values)
      throws IOException {
    ByteBuffer page = page(2, count, 128 * count);
    for (int i = 0; i < count; i++) {
      byte[] value = values.apply(i);
      int element = 16 + 16 * i;
      page.putInt(element, flags).putInt(element + 4, page.position() - element);
      page.putInt(element + 8, name.length).putInt(element + 12, value.length);
      page.put(name).put(value);
    }
    return append(page);
  }

  private static ByteBuffer page(int kind, int count, int dataBytes) {
    int dataAt = 16 + 16 * count;
    ByteBuffer page = bytes(((dataAt + dataBytes) / PAGE_BYTES + 1) * PAGE_BYTES);
    return page.putShort(8, (short) kind).putShort(10, (short) count).position(dataAt);
  }

  private long append(ByteBuffer page) throws IOException {
    long number = nextPage;
    int pages = (page.position() + PAGE_BYTES - 1) / PAGE_BYTES;
    page.putLong(0, number).putInt(12, pages - 1).position(0).limit(pages * PAGE_BYTES);
    file.write(page, number * PAGE_BYTES);
    nextPage += pages;
    return number;
  }

  private static ByteBuffer bytes(int count) {
    return ByteBuffer.allocate(count).order(ByteOrder.LITTLE_ENDIAN);
  }
}
