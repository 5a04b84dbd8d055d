package io.quorate.cli.follow;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.cli.CliException;
import io.quorate.cli.output.RecordFormatter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Decides which relative keys can be the paths of files below a directory. */
final class FileNames {
  private static final int MAX_NAME_BYTES = 255;

  /** Linux's PATH_MAX, less some room for the directory of a check. */
  private static final int MAX_PATH_BYTES = 4_000;

  private FileNames() {}

  /** Rejects keys that can't all be files at the same time. */
  static void check(Path root, Set<String> keys) {
    for (String key : keys) {
      check(root, key);
      for (String parent : parents(key)) {
        require(!keys.contains(parent), parent, "other keys need a directory of that name");
      }
    }
  }

  static void check(Path root, String key) {
    require(
        key.chars().noneMatch(c -> c == '\\' || Character.isISOControl(c)),
        key,
        "it has a backslash or a control character");
    require(
        (root + "/" + key).getBytes(UTF_8).length <= MAX_PATH_BYTES, key, "its path is too long");
    require(NativeText.canEncode(key), key, NativeText.NO_LOCALE);
    for (String name : key.split("/", -1)) {
      require(
          !name.isEmpty() && !name.equals(".") && !name.equals(".."),
          key,
          "a part of its path is empty, \".\" or \"..\"");
      require(
          name.getBytes(UTF_8).length <= MAX_NAME_BYTES,
          key,
          "a part of its path has more than " + MAX_NAME_BYTES + " bytes");
      // Git runs the hooks in its directory, and some file systems ignore case.
      String lower = name.toLowerCase(Locale.ROOT);
      require(
          !lower.startsWith(PullWorkspace.NAME) && !lower.equals(".git"),
          key,
          "the names .git and .quorate* are reserved");
    }
  }

  /** The directories of a path, the outermost first. */
  static List<String> parents(String key) {
    List<String> parents = new ArrayList<>();
    for (int end = key.indexOf('/'); end >= 0; end = key.indexOf('/', end + 1)) {
      parents.add(key.substring(0, end));
    }
    return parents;
  }

  private static void require(boolean holds, String key, String reason) {
    if (!holds) {
      throw CliException.error(
          "the key \"%s\" can't be a file: %s"
              .formatted(RecordFormatter.text(key.getBytes(UTF_8)), reason));
    }
  }
}
