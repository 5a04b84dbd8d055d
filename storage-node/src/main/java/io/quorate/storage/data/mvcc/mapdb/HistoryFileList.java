package io.quorate.storage.data.mvcc.mapdb;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.bytes.MalformedException;
import io.quorate.proto.key.XxHash64;
import io.quorate.storage.platform.file.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The files that make up a running store's history. After a kill, the directory may also hold files
 * that were being merged or deleted. The list is rewritten in place and never synced: a torn list
 * fails its checksum, and the store is then rebuilt.
 *
 * <pre>
 *   i64 XXH64 of the content | i32 its length
 *   content: varint number | varint files | per file: name, u8 whether it is sealed, varint recordBytes
 * </pre>
 *
 * The {@link UndoLog} has the version of the format.
 */
final class HistoryFileList {
  static final String NAME = "generations";
  private static final int HEAD_BYTES = 12;
  private static final int MAX_BYTES = 16 << 20;

  /**
   * A file as it was when the list was written.
   *
   * @param recordBytes the end of the records in a file that is not sealed
   */
  record Entry(String name, boolean isSealed, int recordBytes) {}

  private HistoryFileList() {}

  /**
   * Replaces the list.
   *
   * @param number higher than that of the previous list
   */
  static void write(Path directory, long number, List<Entry> entries) throws IOException {
    ByteWriter out = new ByteWriter(64 + 32 * entries.size());
    out.i64(0).i32(0).varint(number).varint(entries.size());
    for (Entry entry : entries) {
      out.string(entry.name).u8(entry.isSealed ? 1 : 0).varint(entry.recordBytes);
    }
    int length = out.size() - HEAD_BYTES;
    ByteBuffer bytes = ByteBuffer.wrap(out.array(), 0, out.size());
    bytes.putLong(0, XxHash64.hash(out.array(), HEAD_BYTES, length)).putInt(Long.BYTES, length);
    try (FileChannel channel = FileChannel.open(directory.resolve(NAME), CREATE, WRITE)) {
      DurableFiles.writeFully(channel, bytes);
    }
  }

  /** Reads the list, which must not be older than the savepoint. */
  static List<Entry> read(Path directory, Savepoint savepoint) throws IOException {
    byte[] bytes;
    try (InputStream file = Files.newInputStream(directory.resolve(NAME))) {
      bytes = file.readNBytes(MAX_BYTES);
    }
    ByteReader head = new ByteReader(bytes);
    long hash = head.i64();
    int length = head.i32();
    if (length < 0
        || length > head.remaining()
        || hash != XxHash64.hash(bytes, HEAD_BYTES, length)) {
      throw new MalformedException("the list of history files fails its checksum");
    }
    ByteReader in = new ByteReader(bytes, HEAD_BYTES, length);
    if (in.varint() < savepoint.listNumber()) {
      throw new MalformedException("the disk has lost a write of the list of history files");
    }
    List<Entry> entries = new ArrayList<>();
    for (int left = in.boundedVarint("files", length); left > 0; left--) {
      entries.add(
          new Entry(
              in.string("name", Savepoint.MAX_NAME_BYTES),
              in.u8() == 1,
              in.boundedVarint("recordBytes", Integer.MAX_VALUE)));
    }
    return entries;
  }
}
