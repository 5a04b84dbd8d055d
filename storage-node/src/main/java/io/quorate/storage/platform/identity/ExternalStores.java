package io.quorate.storage.platform.identity;

import io.quorate.proto.config.ConfigException;
import io.quorate.storage.platform.file.DurableFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This process's exclusive lock on a {@code node.store_dir}, and the node's stores in it. They are
 * in {@code quorate-stores-<incarnation>.<start id>}, and entries with other names are never
 * changed. Blocks; for the thread that starts or stops the node.
 */
record ExternalStores(Path path, String incarnation, FileChannel lock) implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(ExternalStores.class);
  private static final String PREFIX = "quorate-stores-";
  private static final Pattern NAME = Pattern.compile(PREFIX + "[^.]+\\.[0-9a-f-]{36}");

  /** Locks an existing directory; empty if another node has locked it. */
  static Optional<ExternalStores> tryLock(Path path, String incarnation) throws IOException {
    FileChannel channel =
        FileChannel.open(
            path.resolve("quorate-stores.lock"),
            StandardOpenOption.CREATE,
            StandardOpenOption.WRITE);
    if (DataDirectory.isLocked(channel)) {
      return Optional.of(new ExternalStores(path, incarnation, channel));
    }
    channel.close();
    return Optional.empty();
  }

  /** Whether a directory can be read, and has the stores of any node. */
  static boolean hasVisibleStores(Path path) throws IOException {
    return Files.isDirectory(path) && Files.isReadable(path) && !storesIn(path).isEmpty();
  }

  /** Checks the configured directory, and locks it. */
  static ExternalStores open(Path configured, DataDirectory data) throws IOException {
    if (!Files.isDirectory(configured)) {
      // Creating it would hide a missing mount, and fill the disk below.
      throw ConfigException.unavailable(
          "node.store_dir: " + configured + " is not a directory; mount or create it", null);
    }
    Path path = configured.toRealPath();
    Path dataPath = data.path().toRealPath();
    if (path.startsWith(dataPath) || dataPath.startsWith(path)) {
      throw new ConfigException(
          "node.store_dir is %s and node.data_dir is %s; neither may contain the other"
              .formatted(path, dataPath));
    }
    if (Files.getFileStore(path).equals(Files.getFileStore(dataPath))) {
      LOG.warn(
          "node.store_dir is on the data directory's file system, check its mount path={}", path);
    }
    return tryLock(path, data.identity().incarnation())
        .orElseThrow(() ->
            ConfigException.unavailable(
                "node.store_dir: " + path + " is in use by another node; give each node its own",
                null));
  }

  /** Such stores are not this node's to delete, and would keep their data and space unnoticed. */
  void requireNoForeignStores() throws IOException {
    for (Path stores : storesIn(path)) {
      if (!isOwn(stores)) {
        throw new IdentityException(
            stores
                + " belongs to another data directory. Correct node.store_dir or node.data_dir,"
                + " or delete these stores if their data directory is no longer used.");
      }
    }
  }

  /** A path for the node's stores that no earlier start has used. */
  Path newRoot() {
    return path.resolve(PREFIX + incarnation + "." + UUID.randomUUID());
  }

  void deleteOwnExcept(Optional<Path> kept) throws IOException {
    for (Path stores : storesIn(path)) {
      if (isOwn(stores) && !kept.equals(Optional.of(stores))) {
        LOG.info("deleting outdated stores path={}", stores);
        DurableFiles.deleteTree(stores);
        DurableFiles.syncDirectory(path);
      }
    }
  }

  boolean isOwn(Path stores) {
    return path.equals(stores.getParent())
        && stores.getFileName().toString().startsWith(PREFIX + incarnation + ".");
  }

  private static List<Path> storesIn(Path path) throws IOException {
    return DurableFiles.list(path).stream()
        .filter(entry -> NAME.matcher(entry.getFileName().toString()).matches())
        .toList();
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }
}
