package io.quorate.system.fault.damage;

import java.io.FileNotFoundException;
import java.io.IOException;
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
      case TREE -> named(files.store(groupId), "tree-");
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
