package io.quorate.system.fault.damage;

import io.quorate.system.harness.Distribution;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The files of a node, by what they are for. */
public record NodeFiles(Path data) {

  /** Of a group's store: segments, history and checkpoint. */
  public List<Path> store(String groupId) throws IOException {
    return files(path -> isOf(path, groupId) && relative(path).contains("/store-"));
  }

  /** Of a group's snapshots, Raft's own file with them. */
  public List<Path> snapshot(String groupId) throws IOException {
    return files(path -> isOf(path, groupId) && relative(path).contains("/snapshot/"));
  }

  /** Of a group's newest snapshot and its increments. */
  List<Path> savedState(String groupId) throws IOException {
    return files(path ->
        isOf(path, groupId)
            && (relative(path).contains("/snapshot/snapshot_")
                || relative(path).contains("/increments/")));
  }

  List<Path> segments() throws IOException {
    return files(path -> path.toString().endsWith(".wal"));
  }

  /** The segment of the log that is written now. */
  Path newestSegment() throws IOException {
    return segments().stream()
        .max(Comparator.comparing(path -> path.getFileName().toString()))
        .orElseThrow(() -> new IOException("no log under " + data));
  }

  Path logDirectory() throws IOException {
    return newestSegment().getParent();
  }

  public Path watermark() throws IOException {
    List<Path> found = files(path -> path.getFileName().toString().contains("watermark"));
    if (found.size() != 1) {
      throw new IOException("not one watermark under " + data + ": " + found);
    }
    return found.get(0);
  }

  private boolean isOf(Path path, String groupId) {
    return relative(path).contains("/" + groupId + "/");
  }

  private String relative(Path path) {
    return "/" + data.relativize(path);
  }

  private List<Path> files(Predicate<Path> wanted) {
    return files(data).filter(wanted).sorted().toList();
  }

  /** Unlike {@link Files#walk}, it tolerates that a running node deletes files meanwhile. */
  private static Stream<Path> files(Path path) {
    File[] children = path.toFile().listFiles();
    return children == null
        ? Stream.of(path).filter(Files::isRegularFile)
        : Arrays.stream(children).flatMap(child -> files(child.toPath()));
  }

  /** Removes everything in the directory. */
  void wipe() throws IOException {
    Distribution.deleteTree(data);
    Files.createDirectories(data);
  }

  static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> tree = Files.walk(from)) {
      for (Path path : tree.toList()) {
        Path target = to.resolve(from.relativize(path).toString());
        if (Files.isDirectory(path)) {
          Files.createDirectories(target);
        } else {
          Files.copy(
              path,
              target,
              StandardCopyOption.REPLACE_EXISTING,
              StandardCopyOption.COPY_ATTRIBUTES);
        }
      }
    }
  }
}
