package io.quorate.cli.follow;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.cli.CliException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The files and directories that are mounted below a directory. A rename can neither replace nor
 * enter them. A bind mount can have the device of its parent, so only Linux's table shows it.
 *
 * @param names relative to the root
 */
record MountPoints(Path root, Set<String> names) {
  private static final Path TABLE = Path.of("/proc/self/mountinfo");

  /** A line of the table. Its path ends with a slash. */
  private record Mount(String id, String parentId, String path) {
    static Mount of(String line) {
      String[] fields = line.split(" ", 6);
      return new Mount(fields[0], fields[1], withSlash(fields[4].translateEscapes()));
    }
  }

  /** Finds none on a system without the table. */
  static MountPoints below(Path root) throws IOException {
    return parse(root, Files.isReadable(TABLE) ? new String(Files.readAllBytes(TABLE), UTF_8) : "");
  }

  static MountPoints parse(Path root, String table) {
    String folder = withSlash(root.toString());
    List<Mount> mounts =
        Stream.of(table.split("\n")).filter(line -> !line.isEmpty()).map(Mount::of).toList();
    // The mount that has the root hides those of other parents.
    String own =
        mounts.stream()
            .filter(mount -> folder.startsWith(mount.path()))
            .reduce((first, later) -> later.path().startsWith(first.path()) ? later : first)
            .map(Mount::id)
            .orElse("");
    return new MountPoints(
        root,
        mounts.stream()
            .filter(mount -> mount.parentId().equals(own))
            .map(Mount::path)
            .filter(path -> path.startsWith(folder) && !path.equals(folder))
            .map(path -> path.substring(folder.length(), path.length() - 1))
            .collect(Collectors.toSet()));
  }

  private static String withSlash(String path) {
    return path.endsWith("/") ? path : path + "/";
  }

  /** Fails if a mount would stop the plan halfway. */
  void check(PullPlan plan) {
    for (String name : plan.writes.keySet()) {
      FileNames.parents(name).forEach(this::requireUnmounted);
      requireUnmounted(name);
    }
    plan.deletions.forEach(this::requireUnmounted);
    plan.unusedDirectories.forEach(this::requireUnmounted);
  }

  private void requireUnmounted(String name) {
    if (names.contains(name)) {
      throw CliException.error(
          "no file was changed, because %s is a mount point; mount all of %s instead"
              .formatted(root.resolve(name), root));
    }
  }
}
