package io.quorate.cli.follow;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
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

  private static Set<String> both(Set<String> first, Set<String> second) {
    Set<String> all = new HashSet<>(first);
    all.addAll(second);
    return all;
  }

  static String digest(byte[] content) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }
}
