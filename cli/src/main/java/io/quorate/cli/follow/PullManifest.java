package io.quorate.cli.follow;

import io.quorate.proto.bytes.Sha256;
import io.quorate.proto.op.Limits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * What pulls have written to a directory. It is saved before a change too, with the old and the new
 * files, so that the next pull can complete an interrupted one.
 *
 * @param files for each file, the digests of the contents that a pull may have left in it; none for
 *     a file that was found with the right content, which may be replaced but not deleted
 * @param directories those that a pull has created
 * @param commandPending whether files have changed since the command last succeeded
 */
record PullManifest(
    String prefix,
    Map<String, Set<String>> files,
    Set<String> directories,
    boolean commandPending) {
  PullManifest {
    Objects.requireNonNull(prefix);
    files.values().forEach(Objects::requireNonNull);
    directories.forEach(Objects::requireNonNull);
  }

  PullManifest withCommandPending(boolean isPending) {
    return new PullManifest(prefix, files, directories, isPending);
  }

  /** The manifest for the time in which each file may be that of either. */
  PullManifest union(PullManifest other) {
    Map<String, Set<String>> all = new HashMap<>(files);
    other.files.forEach((name, digests) -> all.merge(name, digests, PullManifest::both));
    return new PullManifest(
        prefix, all, both(directories, other.directories), commandPending || other.commandPending);
  }

  /** The manifest of those files that have a pull's content in another directory too. */
  PullManifest remainingIn(Path root) throws IOException {
    Map<String, Set<String>> remaining = new HashMap<>();
    for (Map.Entry<String, Set<String>> file : files.entrySet()) {
      if (hasPulledContent(root, file.getKey())) {
        remaining.put(file.getKey(), file.getValue());
      }
    }
    return new PullManifest(prefix, remaining, Set.of(), commandPending);
  }

  boolean hasPulledContent(Path root, String name) throws IOException {
    Path file = root.resolve(name);
    return Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
        && Files.size(file) <= Limits.MAX_VALUE_BYTES
        && files.getOrDefault(name, Set.of()).contains(digest(Files.readAllBytes(file)));
  }

  private static Set<String> both(Set<String> first, Set<String> second) {
    Set<String> all = new HashSet<>(first);
    all.addAll(second);
    return all;
  }

  static String digest(byte[] content) {
    return HexFormat.of().formatHex(Sha256.of(content));
  }
}
