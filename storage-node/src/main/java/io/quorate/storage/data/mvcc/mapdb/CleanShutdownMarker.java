package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.bytes.MalformedException;
import io.quorate.proto.key.XxHash64;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.platform.file.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/**
 * Marks a store directory as cleanly shut down. It holds the position, and the name and size of
 * each file. It is written and synced last, and its removal is synced before any change. The files'
 * content is not hashed: their records are checked when they are read, and by the scrub.
 *
 * <pre>
 *   i64 magic with the format version | 7 × i64 position | varint files
 *   per file: name, varint size | i64 XXH64 of all this
 * </pre>
 */
record CleanShutdownMarker(Position position, List<Entry> files) {
  static final String NAME = "trusted";

  /** "QTRUST" and the version of the format of all files. */
  private static final long MAGIC = 0x5154_5255_5354_0006L;

  private static final int MAX_BYTES = 16 << 20;
  private static final int MAX_FILES = 1 << 17;

  record Entry(String name, long bytes) {}

  CleanShutdownMarker {
    files = List.copyOf(files);
  }

  /** Builds the marker for files that are already synced. */
  static CleanShutdownMarker of(Position position, Path directory, List<String> names)
      throws IOException {
    List<Entry> entries = new ArrayList<>();
    for (String name : names) {
      Path file = directory.resolve(name);
      entries.add(new Entry(name, Files.size(file)));
    }
    return new CleanShutdownMarker(position, entries);
  }

  void write(Path directory) throws IOException {
    ByteWriter out = new ByteWriter(256);
    out.i64(MAGIC);
    position.write(out);
    out.varint(files.size());
    for (Entry entry : files) {
      out.string(entry.name).varint(entry.bytes);
    }
    out.i64(XxHash64.hash(out.array(), 0, out.size()));
    DurableFiles.replace(directory.resolve(NAME), ByteBuffer.wrap(out.array(), 0, out.size()));
  }

  /** Reads a marker that exists. */
  static CleanShutdownMarker read(Path directory) throws IOException {
    Path file = directory.resolve(NAME);
    if (Files.size(file) > MAX_BYTES) {
      throw new MalformedException("marker of " + Files.size(file) + " bytes");
    }
    byte[] bytes = Files.readAllBytes(file);
    int hashed = bytes.length - 8;
    if (hashed < 0 || new ByteReader(bytes, hashed, 8).i64() != XxHash64.hash(bytes, 0, hashed)) {
      throw new MalformedException("marker fails its checksum");
    }
    ByteReader in = new ByteReader(bytes, 0, hashed);
    long magic = in.i64();
    if (magic != MAGIC) {
      throw new MalformedException("marker of another format");
    }
    Position position = readPosition(in);
    int count = in.boundedVarint("files", MAX_FILES);
    List<Entry> entries = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      entries.add(new Entry(in.string("name", 255), in.varint()));
    }
    in.end();
    return new CleanShutdownMarker(position, entries);
  }

  private static Position readPosition(ByteReader in) {
    try {
      return Position.read(in);
    } catch (IllegalArgumentException e) {
      throw new MalformedException(String.valueOf(e.getMessage()));
    }
  }

  /** Checks that every file exists and has its size. */
  void verify(Path directory) throws IOException {
    for (Entry entry : files) {
      Path file = StoreFiles.in(directory, entry.name);
      if (!Files.exists(file)) {
        throw new MalformedException(entry.name + " is missing");
      }
      if (Files.size(file) != entry.bytes) {
        throw new MalformedException(
            entry.name + " has " + Files.size(file) + " bytes, not " + entry.bytes);
      }
    }
  }

  /** Invalidates the marker; call it before changing any file. */
  static void remove(Path directory) throws IOException {
    if (Files.deleteIfExists(directory.resolve(NAME))) {
      DurableFiles.syncDirectory(directory);
    }
  }

  static void syncFile(Path file) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.force(true);
    }
  }
}
