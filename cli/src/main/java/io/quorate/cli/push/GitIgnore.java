package io.quorate.cli.push;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the files of a directory that git ignores, by running git. Outside a checkout, the
 * directory's own {@code .gitignore} files apply. They also apply alone if the checkout ignores the
 * whole directory, because the user has named it. Not thread-safe.
 */
final class GitIgnore {
  private final Path root;
  private final boolean isInCheckout;
  private final Set<Path> inspected = new HashSet<>();
  private final Set<String> ignored = new HashSet<>();

  private record Reply(int exitCode, String output) {}

  /** Takes a real path. */
  GitIgnore(Path root) throws IOException {
    this.root = root;
    Path parent = root.getParent();
    this.isInCheckout =
        isCheckout(root)
            || (parent != null
                && Stream.iterate(parent, Objects::nonNull, Path::getParent)
                    .anyMatch(GitIgnore::isCheckout)
                && git(parent, "check-ignore", "-q", "--", "./" + root.getFileName()).exitCode()
                    == 1);
  }

  private static boolean isCheckout(Path directory) {
    return Files.isRegularFile(directory.resolve(".git"))
        || Files.exists(directory.resolve(".git/HEAD"));
  }

  /** Whether git ignores an entry below the root, or the file that it links to. */
  boolean ignores(Path entry) throws IOException {
    Path parent = Objects.requireNonNull(entry.toAbsolutePath().getParent());
    return isListed(parent.toRealPath().resolve(entry.getFileName()))
        || (Files.isSymbolicLink(entry) && Files.exists(entry) && isListed(entry.toRealPath()));
  }

  private boolean isListed(Path path) throws IOException {
    for (Path directory = path.getParent();
        directory != null && directory.startsWith(root) && inspected.add(directory);
        directory = directory.getParent()) {
      // Git does not look into a submodule, or into another checkout below its own.
      if (isCheckout(directory) || (isInCheckout && directory.equals(root))) {
        list(directory);
      } else if (!isInCheckout && Files.exists(directory.resolve(".gitignore"))) {
        listWithoutCheckout(directory);
      }
    }
    return ignored.contains(path.toString());
  }

  private void list(Path directory, String... options) throws IOException {
    String[] command =
        Stream.concat(
                Stream.of(options),
                Stream.of("ls-files", "-z", "--others", "--ignored", "--exclude-standard"))
            .toArray(String[]::new);
    for (String name : git(directory, command).output().split("\0", -1)) {
      if (!name.isEmpty()) {
        ignored.add(new File(directory.toFile(), name).getPath());
      }
    }
  }

  private void listWithoutCheckout(Path directory) throws IOException {
    Path repository = Files.createTempDirectory("quorate-");
    try {
      var _ = git(directory, "init", "-q", "--bare", "--template=", repository.toString());
      list(directory, "--git-dir=" + repository, "--work-tree=.");
    } finally {
      try (Stream<Path> files = Files.walk(repository)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
  }

  /** Fails the push if git fails, because any file could then be one that it ignores. */
  private static Reply git(Path directory, String... arguments) throws IOException {
    // A checkout's configuration could name any program as its monitor.
    List<String> command = new ArrayList<>(List.of("git", "-c", "core.fsmonitor="));
    command.addAll(List.of(arguments));
    Path errors = Files.createTempFile("quorate-", ".err");
    ProcessBuilder builder =
        new ProcessBuilder(command).directory(directory.toFile()).redirectError(errors.toFile());
    // In a hook of git, these name the repository of the hook.
    builder.environment().keySet().removeAll(Set.of("GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE"));
    // A partial clone would fetch missing files, by a program that its configuration names.
    builder.environment().put("GIT_ALLOW_PROTOCOL", "");
    try {
      Process process = builder.start();
      String output = new String(process.getInputStream().readAllBytes(), UTF_8);
      int exitCode = process.onExit().join().exitValue();
      if (exitCode > 1) {
        throw new IOException(
            new String(Files.readAllBytes(errors), UTF_8).strip().replaceAll("\\s+", " "));
      }
      return new Reply(exitCode, output);
    } catch (IOException e) {
      throw new CliException(
          ExitCode.ERROR,
          "can't find out which files git ignores in %s: %s; make git work there, or push a copy without .git and .gitignore"
              .formatted(directory, e.getMessage()),
          e);
    } finally {
      Files.delete(errors);
    }
  }
}
