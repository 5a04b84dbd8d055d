package io.quorate.storage.platform.identity;

import io.quorate.storage.platform.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files that say to which cluster the log and each group's directory belong, so that a part of
 * another cluster's data directory is not taken for this node's. A marker is an empty file named
 * {@code cluster-<id>}, so it has no content that could be damaged. Earlier releases neither write
 * nor read markers. Methods block.
 */
record ClusterMarkers(Path dataDir) {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterMarkers.class);
  private static final String PREFIX = "cluster-";

  /** Fails unless the log and the groups' directories can belong to this identity. */
  void requireOwnedBy(NodeIdentity identity) {
    try {
      for (Path part : parts()) {
        for (Path file : DurableFiles.list(part)) {
          String name = file.getFileName().toString();
          if (name.startsWith(PREFIX) && !name.equals(PREFIX + identity.clusterId())) {
            throw foreign(part, "belongs to cluster " + name.substring(PREFIX.length()), identity);
          }
        }
        if (identity.isEmpty() && part.startsWith(dataDir.resolve(DataDirectory.GROUPS))) {
          throw foreign(part, "has the data of a replica", identity);
        }
      }
    } catch (IOException e) {
      throw new IdentityException(dataDir + " can't be read: " + e.getMessage(), e);
    }
  }

  private IdentityException foreign(Path part, String fact, NodeIdentity identity) {
    String own =
        identity.clusterId().isEmpty()
            ? "is missing or names no cluster"
            : "names cluster " + identity.clusterId();
    return new IdentityException(
        ("%s %s, but %s %s. A data directory can be used only as a whole: check the mounts, and put"
                + " this node's own files back.")
            .formatted(part, fact, dataDir.resolve("node.json"), own));
  }

  /** Marks the log and the directories of all groups. */
  void markAll(String clusterId) {
    try {
      parts().forEach(part -> mark(part, clusterId));
    } catch (IOException e) {
      warn(dataDir, e);
    }
  }

  /** Marks a directory, and creates it if necessary. Does nothing for an empty id. */
  void mark(Path part, String clusterId) {
    Path marker = part.resolve(PREFIX + clusterId);
    if (!clusterId.isEmpty() && !Files.exists(marker)) {
      try {
        DurableFiles.createDirectory(part);
        Files.createFile(marker);
        DurableFiles.syncDirectory(part);
      } catch (IOException e) {
        warn(part, e);
      }
    }
  }

  /** A node must start with a full disk too. */
  private static void warn(Path directory, IOException failure) {
    LOG.warn(
        "cluster marker not written, retrying at the next start path={} error={}",
        directory,
        failure.toString());
  }

  private List<Path> parts() throws IOException {
    List<Path> parts = new ArrayList<>(List.of(dataDir.resolve(DataDirectory.RAFT_LOG)));
    Path groups = dataDir.resolve(DataDirectory.GROUPS);
    if (Files.isDirectory(groups)) {
      parts.addAll(DurableFiles.list(groups));
    }
    // A mount point can have entries that only root may read, such as lost+found.
    parts.removeIf(
        part -> !Files.isDirectory(part) || !Files.isReadable(part) || part.endsWith("lost+found"));
    return parts;
  }
}
