package io.quorate.cli.follow;

import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * A directory that mirrors a prefix. All new contents are written and synced before the first is
 * renamed into place, so a reader never sees half a file. For one thread.
 */
final class PulledDirectory {
  private final PullWorkspace workspace;
  private final FileOptions options;
  private final Consumer<String> log;
  private Path root;
  private PullManifest manifest;

  /** Whether the manifest is still that of a directory that has been replaced. */
  private boolean isManifestStale;

  PulledDirectory(PullWorkspace workspace, String prefix, FileOptions options, Consumer<String> log)
      throws IOException {
    this.workspace = workspace;
    this.options = options;
    this.log = log;
    root = workspace.root();
    manifest = workspace.load(prefix);
  }

  PullPlan plan(Map<String, byte[]> values) throws IOException {
    followReplacement();
    PullPlan plan = new PullPlan(root, manifest, options, values);
    MountPoints.below(root).check(plan);
    return plan;
  }

  void apply(PullPlan plan, boolean hasCommand) throws IOException {
    PullManifest after = plan.after(hasCommand);
    try {
      StagedFiles staged = new StagedFiles(workspace, plan.writes, options, log);
      save(manifest.union(after));
      delete(plan);
      staged.moveIntoPlace();
      syncDirectories(plan);
      save(after);
    } finally {
      workspace.clearScratch();
    }
    plan.abandoned.forEach(name ->
        log.accept(
            "warning: "
                + root.resolve(name)
                + " stays although its key is gone, because no pull wrote its content"));
  }

  boolean isCommandPending() {
    return manifest.commandPending();
  }

  void commandSucceeded() throws IOException {
    if (workspace.isReplaced()) {
      // The new directory is not locked yet, and may be another pull's.
      manifest = manifest.withCommandPending(false);
    } else {
      save(manifest.withCommandPending(false));
    }
  }

  /** Continues in the directory that now has the path, with the records that it has. */
  private void followReplacement() throws IOException {
    if (workspace.isReplaced()) {
      workspace.reopen();
      root = workspace.root();
      isManifestStale = true;
      log.accept("warning: " + root + " was removed or replaced; pulling into it again");
    }
    if (isManifestStale) {
      PullManifest merged = workspace.load(manifest.prefix()).union(manifest.remainingIn(root));
      workspace.save(merged);
      manifest = merged;
      isManifestStale = false;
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
