package io.quorate.storage.data.raft.jraft;

import com.alipay.sofa.jraft.entity.LocalStorageOutter.LocalSnapshotPbMeta;
import io.quorate.storage.platform.file.DurableFiles;
import io.quorate.storage.platform.file.ResumableFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the finished and partial files of a snapshot download between attempts and restarts.
 *
 * <p>Files are named by their {@link FileFingerprint}, so they are reused for any snapshot with the
 * same content, and for no other. The directory holds the files of one snapshot at most. Blocks;
 * for one thread at a time.
 */
record DownloadDirectory(Path path) {
  private static final Logger LOG = LoggerFactory.getLogger(DownloadDirectory.class);

  /**
   * Deletes all files that the listed snapshot can't use.
   *
   * @return where each of its files is downloaded, by its name in the snapshot
   */
  Map<String, Path> prepare(LocalSnapshotPbMeta listing) throws IOException {
    Map<String, Path> files = new TreeMap<>();
    Set<String> reusable = new HashSet<>();
    for (LocalSnapshotPbMeta.File file : listing.getFilesList()) {
      if (file.getName().contains("/") || file.getName().startsWith(".")) {
        throw new IOException("invalid name of a snapshot's file: " + file.getName());
      }
      String fingerprint = file.getMeta().getChecksum();
      if (FileFingerprint.isValid(fingerprint)) {
        files.put(file.getName(), path.resolve(fingerprint));
        reusable.add(fingerprint);
        reusable.add(fingerprint + ResumableFile.SUFFIX);
      } else {
        // A leader of an earlier release sends no fingerprints.
        files.put(file.getName(), path.resolve("unidentified-" + files.size()));
      }
    }
    Files.createDirectories(path);
    for (Path kept : DurableFiles.list(path)) {
      if (!reusable.contains(kept.getFileName().toString())) {
        Files.delete(kept);
      }
    }
    return files;
  }

  /** Hard-links those of the wanted files that a local snapshot has. */
  void linkFrom(Path snapshot, Collection<Path> wanted) throws IOException {
    for (Path file : DurableFiles.list(snapshot)) {
      Path link = path.resolve(FileFingerprint.of(file));
      if (wanted.contains(link) && !Files.exists(link)) {
        Files.createLink(link, file);
      }
    }
  }

  /** Frees the disk space. A failure is only logged, because the files do no other harm. */
  void delete() {
    try {
      DurableFiles.deleteTree(path);
    } catch (IOException | UncheckedIOException e) {
      LOG.warn("snapshot download not deleted directory={}", path, e);
    }
  }
}
