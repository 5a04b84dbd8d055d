package io.quorate.cli.follow;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * A directory that mirrors a prefix. All new contents are written and synced before the first is
 * renamed into place, so a reader never sees half a file. For one thread.
 */
final class PulledDirectory {
  private final PullWorkspace workspace;
  private final Path root;
  private final FileOptions options;
  private final Consumer<String> log;
  private PullManifest manifest;

  PulledDirectory(PullWorkspace workspace, String prefix, FileOptions options, Consumer<String> log)
      throws IOException {
    this.workspace = workspace;
    this.options = options;
    this.log = log;
    root = workspace.root();
    manifest = workspace.load(prefix);
  }

  PullPlan plan(Map<String, byte[]> values) throws IOException {
    return new PullPlan(root, manifest, options, values);
  }

  void apply(PullPlan plan, boolean hasCommand) throws IOException {
    PullManifest after = plan.after(hasCommand);
    try {
      Map<Path, Path> staged = stage(plan.writes);
      save(manifest.union(after));
      delete(plan);
      for (Map.Entry<Path, Path> file : staged.entrySet()) {
        Files.createDirectories(file.getKey().getParent());
        Files.move(file.getValue(), file.getKey(), StandardCopyOption.ATOMIC_MOVE);
      }
      syncDirectories(plan);
      save(after);
    } finally {
      workspace.clearScratch();
    }
    plan.abandoned.forEach(
        name ->
            log.accept(
                "warning: "
                    + root.resolve(name)
                    + " stays although its key is gone, because no pull wrote its content"));
  }

  boolean isCommandPending() {
    return manifest.commandPending();
  }

  void commandSucceeded() throws IOException {
    save(manifest.withCommandPending(false));
  }

  /** Returns the scratch file for each target. */
  private Map<Path, Path> stage(Map<String, byte[]> writes) throws IOException {
    Path scratch = workspace.clearScratch();
    Map<Path, Path> staged = new LinkedHashMap<>();
    for (Map.Entry<String, byte[]> write : writes.entrySet()) {
      Path target = root.resolve(write.getKey());
      Path file = Files.write(scratch.resolve(Integer.toString(staged.size())), write.getValue());
      if (Files.isRegularFile(target, NOFOLLOW_LINKS)) {
        copyAttributes(target, file);
      }
      if (options.mode != null) {
        Files.setPosixFilePermissions(file, options.mode);
      }
      staged.put(target, file);
    }
    // In a second pass, the files share the commits of the file system's journal.
    for (Path file : staged.values()) {
      PullWorkspace.sync(file);
    }
    return staged;
  }

  private void copyAttributes(Path from, Path to) throws IOException {
    PosixFileAttributes old = Files.readAttributes(from, PosixFileAttributes.class, NOFOLLOW_LINKS);
    PosixFileAttributeView view = Files.getFileAttributeView(to, PosixFileAttributeView.class);
    view.setPermissions(old.permissions());
    try {
      view.setGroup(old.group());
      view.setOwner(old.owner());
    } catch (FileSystemException e) {
      log.accept("warning: can't keep the owner and group of " + from + ": " + e.getReason());
    }
  }

  private void delete(PullPlan plan) throws IOException {
    for (String name : plan.deletions) {
      Files.deleteIfExists(root.resolve(name));
    }
    for (String name : plan.unusedDirectories) {
      try {
        Files.deleteIfExists(root.resolve(name));
      } catch (DirectoryNotEmptyException e) {
        // It has files of others, so it is theirs now.
      }
    }
  }

  private void syncDirectories(PullPlan plan) throws IOException {
    Set<String> changed = new HashSet<>(Set.of(""));
    plan.writes.keySet().forEach(name -> changed.addAll(FileNames.parents(name)));
    plan.deletions.forEach(name -> changed.addAll(FileNames.parents(name)));
    for (String name : changed) {
      if (Files.isDirectory(root.resolve(name))) {
        PullWorkspace.sync(root.resolve(name));
      }
    }
  }

  private void save(PullManifest next) throws IOException {
    if (!next.equals(manifest)) {
      workspace.save(next);
      manifest = next;
    }
  }
}
