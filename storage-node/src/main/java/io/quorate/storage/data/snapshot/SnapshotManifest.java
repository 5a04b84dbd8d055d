package io.quorate.storage.data.snapshot;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.bytes.MalformedException;
import io.quorate.proto.key.XxHash64;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.platform.file.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The list of the files that together hold a state, oldest first. The first part is a full snapshot
 * or an increment of the empty state, and each further part is an increment of the one before.
 *
 * <pre>
 *   manifest := magic:i64 parts:varint part* xxh64(all before it)
 *   part     := name:string bytes:varint rawBytes:varint position:7×i64
 * </pre>
 */
public record SnapshotManifest(List<Part> parts) {
  static final String FILE = "manifest";
  static final SnapshotManifest EMPTY = new SnapshotManifest(List.of());

  /** "QSMAN" and the format. */
  private static final long MAGIC = 0x5153_4D41_4E00_0001L;

  private static final int MAX_PARTS = 1_000;
  private static final int MAX_NAME_BYTES = 64;
  private static final int MAX_BYTES = 256 << 10;
  private static final Pattern NAME = Pattern.compile("part-\\d{1,19}-\\d{1,19}\\.qsnap");

  /**
   * One file.
   *
   * @param rawBytes the size of its rows before compression; for a full snapshot, its file size
   * @param position the state after this part
   */
  public record Part(String name, long bytes, long rawBytes, Position position) {
    /** The name of the part that leads from one log index to another. */
    static String name(long fromIndex, long toIndex) {
      return "part-" + fromIndex + "-" + toIndex + ".qsnap";
    }
  }

  public SnapshotManifest {
    parts = List.copyOf(parts);
  }

  /** The state after all parts. */
  public Position position() {
    return parts.isEmpty() ? Position.EMPTY : parts.get(parts.size() - 1).position();
  }

  /** The size of all parts before compression. */
  public long rawBytes() {
    return parts.stream().mapToLong(Part::rawBytes).sum();
  }

  /** The manifest with only the first parts. */
  SnapshotManifest first(int count) {
    return new SnapshotManifest(parts.subList(0, count));
  }

  SnapshotManifest plus(Part part) {
    return new SnapshotManifest(Stream.concat(parts.stream(), Stream.of(part)).toList());
  }

  byte[] encode() {
    ByteWriter out = new ByteWriter(256).i64(MAGIC).varint(parts.size());
    for (Part part : parts) {
      part.position().write(out.string(part.name()).varint(part.bytes()).varint(part.rawBytes()));
    }
    return out.i64(XxHash64.hash(out.array(), 0, out.size())).finish();
  }

  /** Creates or replaces a directory's manifest, atomically and durably. */
  void write(Path directory) throws IOException {
    DurableFiles.replace(directory.resolve(FILE), ByteBuffer.wrap(encode()));
  }

  /** Reads a directory's manifest; throws {@link SnapshotDamagedException}. */
  static SnapshotManifest read(Path directory) throws IOException {
    try (InputStream in = Files.newInputStream(directory.resolve(FILE))) {
      return decode(in.readNBytes(MAX_BYTES));
    }
  }

  static SnapshotManifest decode(byte[] bytes) {
    int hashed = bytes.length - Long.BYTES;
    if (hashed < 0 || ByteBuffer.wrap(bytes).getLong(hashed) != XxHash64.hash(bytes, 0, hashed)) {
      throw new SnapshotDamagedException("the manifest fails its checksum");
    }
    try {
      ByteReader in = new ByteReader(bytes, 0, hashed);
      if (in.i64() != MAGIC) {
        throw new SnapshotDamagedException("not a manifest of format 1");
      }
      List<Part> parts = in.list("parts", MAX_PARTS, SnapshotManifest::readPart);
      in.end();
      return new SnapshotManifest(parts);
    } catch (MalformedException | IllegalArgumentException e) {
      throw new SnapshotDamagedException("the manifest is damaged: " + e.getMessage(), e);
    }
  }

  private static Part readPart(ByteReader in) {
    String name = in.string("name", MAX_NAME_BYTES);
    if (!NAME.matcher(name).matches()) {
      throw new SnapshotDamagedException("the manifest names the file " + name);
    }
    return new Part(name, in.varint(), in.varint(), Position.read(in));
  }
}
