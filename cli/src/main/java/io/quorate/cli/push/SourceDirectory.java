package io.quorate.cli.push;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.cli.CliException;
import io.quorate.cli.output.RecordFormatter;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystemLoopException;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.text.Normalizer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Lists the files of a directory. It follows symbolic links only within the directory, so that a
 * commit can't publish other files of the machine that pushes it.
 */
final class SourceDirectory extends SimpleFileVisitor<Path> {
  private static final int MAX_ENTRIES = 2 * DesiredKeys.MAX_KEYS;

  /** These directories can have the credentials of a checkout. */
  private static final NamePatterns REPOSITORY = new NamePatterns(List.of(".git", ".hg", ".svn"));

  private final Path root;
  private final Path realRoot;
  private final NamePatterns excluded;
  private final Map<String, Path> files = new TreeMap<>();
  private final GitIgnore git;
  private final Set<String> ignored = new TreeSet<>();
  private int entries;

  private SourceDirectory(Path root, NamePatterns excluded) throws IOException {
    this.root = root;
    this.realRoot = root.toRealPath();
    this.excluded = excluded;
    this.git = new GitIgnore(realRoot);
  }

  static SourceDirectory list(Path root, NamePatterns excluded) throws IOException {
    SourceDirectory directory = new SourceDirectory(root, excluded);
    Files.walkFileTree(root, Set.of(FileVisitOption.FOLLOW_LINKS), Integer.MAX_VALUE, directory);
    return directory;
  }

  /** The files by their relative names, in Unicode's form NFC. */
  Map<String, Path> files() {
    return files;
  }

  /** The names of the further files, which git ignores. */
  Set<String> ignored() {
    return ignored;
  }

  /** Whether a name is excluded, or is that of an ignored file or below an ignored directory. */
  boolean leavesOut(String name) {
    int slash = name.lastIndexOf('/');
    return excluded.matches(name)
        || ignored.contains(name)
        || (slash > 0 && leavesOut(name.substring(0, slash)));
  }

  private boolean skips(Path entry) throws IOException {
    if (excluded.matches(name(entry))) {
      return true;
    }
    boolean isIgnored = git.ignores(entry);
    if (isIgnored) {
      ignored.add(name(entry));
    }
    return isIgnored;
  }

  @Override
  public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes)
      throws IOException {
    if (!directory.equals(root)) {
      if (skips(directory)) {
        return FileVisitResult.SKIP_SUBTREE;
      }
      check(directory);
    }
    return FileVisitResult.CONTINUE;
  }

  @Override
  public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
    String name = name(file);
    if (skips(file)) {
      return FileVisitResult.CONTINUE;
    }
    if (!attributes.isRegularFile()) {
      throw rejected(
          file, attributes.isSymbolicLink() ? "is a broken link" : "is not a regular file");
    }
    check(file);
    if (name.chars().anyMatch(c -> c == '\ufffd' || Character.isISOControl(c))) {
      throw rejected(file, "has a name that is not UTF-8, or has a control character");
    }
    if (files.put(name, file) != null) {
      throw rejected(file, "has the name of another file, in a different Unicode form");
    }
    return FileVisitResult.CONTINUE;
  }

  @Override
  public FileVisitResult visitFileFailed(Path file, IOException error) throws IOException {
    if (!file.equals(root) && skips(file)) {
      return FileVisitResult.CONTINUE;
    }
    if (error instanceof FileSystemLoopException) {
      throw rejected(file, "is a link to a directory that contains it");
    }
    throw error;
  }

  private void check(Path entry) throws IOException {
    if (++entries > MAX_ENTRIES) {
      throw DesiredKeys.tooMany();
    }
    if (Files.isSymbolicLink(entry)) {
      Path target = entry.toRealPath();
      if (!target.startsWith(realRoot)
          || REPOSITORY.matches(realRoot.relativize(target).toString())) {
        throw rejected(entry, "is a link that leaves the pushed files");
      }
    }
  }

  private String name(Path entry) {
    return Normalizer.normalize(
        root.relativize(entry).toString().replace(File.separatorChar, '/'), Normalizer.Form.NFC);
  }

  private static CliException rejected(Path entry, String reason) {
    return CliException.error(
        RecordFormatter.text(entry.toString().getBytes(UTF_8))
            + " "
            + reason
            + "; replace it, or skip it with --exclude");
  }
}
