package io.quorate.system.fault.damage;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/** Flips single bits in the files of a running node, mostly in bytes that are in use. */
record BitFlips(NodeFiles files, Random random) {
  /** Where MapDB 3.1 has the number of its records, and the first page of its index. */
  private static final int LAST_RECID_AT = 32;

  private static final int INDEX_AT = 32_880;
  private static final int INDEX_ENTRIES = ((1 << 20) - INDEX_AT) / 8;
  private static final int MAX_RECORD_BYTES = 65_520;

  /** The kinds of files, each with the label under which a node counts their damage. */
  enum Target {
    TREE("store"),
    HISTORY("store"),
    SNAPSHOT("snapshot"),
    LOG("log"),
    WATERMARK("watermark"),
    IDENTITY("identity");

    final String label;

    Target(String label) {
      this.label = label;
    }

    boolean isPerGroup() {
      return this == TREE || this == HISTORY || this == SNAPSHOT;
    }
  }

  /** Describes the flip; empty if there is no such file, or the node has just deleted it. */
  Optional<String> flip(Target target, String groupId) throws IOException {
    try {
      List<Path> candidates = candidates(target, groupId);
      if (candidates.isEmpty()) {
        return Optional.empty();
      }
      Path file = candidates.get(random.nextInt(candidates.size()));
      long at = place(target, file);
      return at < 0 ? Optional.empty() : Optional.of(flip(file, at, random.nextInt(8)));
    } catch (NoSuchFileException | FileNotFoundException deleted) {
      return Optional.empty();
    }
  }

  private List<Path> candidates(Target target, String groupId) throws IOException {
    return switch (target) {
      case TREE -> named(files.store(groupId), "current-");
      case HISTORY -> named(files.store(groupId), "history");
      case SNAPSHOT -> files.savedState(groupId);
      case LOG -> files.segments();
      case WATERMARK -> List.of(files.watermark());
      case IDENTITY ->
          List.of(
              files.data().resolve("node.json"),
              files.data().resolve("node.json.copy"),
              files.data().resolve("format-level"));
    };
  }

  private static List<Path> named(List<Path> paths, String prefix) {
    return paths.stream().filter(path -> path.getFileName().toString().startsWith(prefix)).toList();
  }

  /** The offset of the byte to damage; -1 if the file is empty. */
  private long place(Target target, Path file) throws IOException {
    if (target == Target.LOG) {
      return random.nextLong(LogSegment.usedBytes(file));
    }
    if (target == Target.TREE && random.nextInt(10) > 0) {
      return inTree(file);
    }
    byte[] content = Files.readAllBytes(file);
    int used = 0;
    for (byte next : content) {
      used += next == 0 ? 0 : 1;
    }
    int skipped = used == 0 ? -1 : random.nextInt(used);
    for (int at = 0; at < content.length; at++) {
      if (content[at] != 0 && skipped-- == 0) {
        return at;
      }
    }
    return -1;
  }

  /** A byte of a record that MapDB's index lists, or of its entry in the index. */
  private long inTree(Path file) throws IOException {
    try (RandomAccessFile tree = new RandomAccessFile(file.toFile(), "r")) {
      tree.seek(LAST_RECID_AT);
      long records = Math.min(INDEX_ENTRIES, tree.readLong() >>> 3);
      long entryAt = INDEX_AT + 8 * random.nextLong(Math.max(1, records));
      tree.seek(entryAt);
      long entry = tree.readLong();
      long size = entry >>> 48;
      return size < 6 || size > MAX_RECORD_BYTES || random.nextInt(6) == 0
          ? entryAt + random.nextInt(8)
          : (entry & 0xFFFF_FFFF_FFF0L) + random.nextLong(size);
    }
  }

  private String flip(Path file, long at, int bit) throws IOException {
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      ByteBuffer one = ByteBuffer.allocate(1);
      channel.read(one, at);
      channel.write(one.put(0, (byte) (one.get(0) ^ 1 << bit)).clear(), at);
    }
    return "bit %s of byte %s in %s".formatted(bit, at, files.data().relativize(file));
  }
}
