package io.quorate.cli.follow;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.quorate.cli.CliException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The differences between a directory and a state. Planning finds all obstacles before a file is
 * changed, and follows no symbolic link.
 */
final class PullPlan {
  final Map<String, byte[]> writes = new LinkedHashMap<>();
  final Set<String> deletions = new HashSet<>();

  /** Files whose key is gone, but whose content is not from a pull. */
  final List<String> abandoned = new ArrayList<>();

  /** The directories of earlier pulls that no key needs, each before its parent. */
  final Set<String> unusedDirectories = new TreeSet<>(Comparator.reverseOrder());

  private final Path root;
  private final PullManifest before;
  private final FileOptions options;
  private final Map<String, Set<String>> files = new HashMap<>();
  private final Set<String> directories = new HashSet<>();

  PullPlan(Path root, PullManifest before, FileOptions options, Map<String, byte[]> values)
      throws IOException {
    this.root = root;
    this.before = before;
    this.options = options;
    FileNames.check(root, values.keySet());
    for (String name : before.files().keySet()) {
      if (!values.containsKey(name)) {
        planDeletion(name);
      }
    }
    Set<String> needed = new TreeSet<>();
    values.keySet().forEach(name -> needed.addAll(FileNames.parents(name)));
    for (String name : needed) {
      planDirectory(name);
    }
    before.directories().stream()
        .filter(name -> !needed.contains(name) && hasRealParents(name + "/"))
        .forEach(unusedDirectories::add);
    for (Map.Entry<String, byte[]> value : values.entrySet()) {
      planFile(value.getKey(), value.getValue());
    }
  }

  boolean changesFiles() {
    return !writes.isEmpty() || !deletions.isEmpty();
  }

  PullManifest after(boolean hasCommand) {
    return new PullManifest(
        before.prefix(),
        files,
        directories,
        before.commandPending() || (hasCommand && changesFiles()));
  }

  private void planDeletion(String name) throws IOException {
    Path file = root.resolve(name);
    if (!hasRealParents(name) || !Files.isRegularFile(file, NOFOLLOW_LINKS)) {
      return;
    }
    if (before.hasPulledContent(root, name)) {
      deletions.add(name);
    } else {
      abandoned.add(name);
    }
  }

  private void planDirectory(String name) {
    Path directory = root.resolve(name);
    boolean exists = Files.exists(directory, NOFOLLOW_LINKS) && !deletions.contains(name);
    if (exists && !Files.isDirectory(directory, NOFOLLOW_LINKS)) {
      throw CliException.conflict(
          directory + " must be a directory, but is a file or a symbolic link; move it away");
    }
    if (!exists || before.directories().contains(name)) {
      directories.add(name);
    }
  }

  private void planFile(String name, byte[] value) throws IOException {
    Path file = root.resolve(name);
    String digest = PullManifest.digest(value);
    boolean isRegular = Files.isRegularFile(file, NOFOLLOW_LINKS);
    if (isRegular
        && Files.size(file) == value.length
        && Arrays.equals(Files.readAllBytes(file), value)) {
      // A change of the mode does not make the content a pull's own, which it may delete.
      files.put(name, digests(name).isEmpty() ? Set.of() : Set.of(digest));
      if (options.mode != null && !options.mode.equals(Files.getPosixFilePermissions(file))) {
        writes.put(name, value);
      }
      return;
    } else if (Files.isDirectory(file, NOFOLLOW_LINKS)) {
      requireRemoved(file);
    } else if (Files.exists(file, NOFOLLOW_LINKS)
        && !options.overwrites
        && !(isRegular && before.files().containsKey(name))) {
      throw CliException.conflict(
          file + " was not written by a pull; move it away, or add --overwrite");
    }
    files.put(name, Set.of(digest));
    writes.put(name, value);
  }

  private void requireRemoved(Path directory) throws IOException {
    try (Stream<Path> contents = Files.walk(directory)) {
      if (!contents
          .map(path -> root.relativize(path).toString())
          .allMatch(name -> deletions.contains(name) || unusedDirectories.contains(name))) {
        throw CliException.conflict(
            directory
                + " must be a file, but is a directory that is not only from a pull; move it away");
      }
    }
  }

  private Set<String> digests(String name) {
    return before.files().getOrDefault(name, Set.of());
  }

  private boolean hasRealParents(String name) {
    return FileNames.parents(name).stream()
        .allMatch(parent -> Files.isDirectory(root.resolve(parent), NOFOLLOW_LINKS));
  }
}
