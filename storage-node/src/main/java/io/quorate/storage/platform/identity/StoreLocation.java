package io.quorate.storage.platform.identity;

import io.quorate.proto.config.ConfigException;
import io.quorate.storage.platform.file.DurableFiles;
import io.quorate.storage.platform.file.UncheckedIo;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Where a node keeps its replicas' stores: in the data directory, or in {@code node.store_dir}.
 *
 * <p>A store can be rebuilt from snapshot and log, so a start deletes all of the node's stores
 * except those that the previous start used in the same place. Each start renames the external
 * stores and records the name in the data directory, so a copy of either directory from an earlier
 * start matches nothing. Thread-safe; blocks.
 */
public final class StoreLocation implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(StoreLocation.class);
  private static final String STATE = "state";

  /** Has a directory for each group. */
  private final Path root;

  private final @Nullable ExternalStores external;

  private StoreLocation(Path root, @Nullable ExternalStores external) {
    this.root = root;
    this.external = external;
  }

  /** Prepares the place of the stores; to be called before any replica opens. */
  public static StoreLocation open(DataDirectory data, Optional<Path> storeDir) {
    try {
      return storeDir.isPresent() ? openExternal(data, storeDir.get()) : openInternal(data);
    } catch (IOException | UncheckedIOException e) {
      throw ConfigException.unavailable(
          "node.store_dir: the stores can't be prepared; check the mounts, permissions and free"
              + " space, and unmount a former directory whose disk has failed: "
              + e,
          e);
    }
  }

  private static StoreLocation openInternal(DataDirectory data) throws IOException {
    StoreLocationFile file = new StoreLocationFile(data.path());
    Optional<Path> last = file.read();
    if (last.isPresent()) {
      clearFormer(last.get().resolveSibling(""), data);
    }
    file.delete();
    return new StoreLocation(data.path().resolve(DataDirectory.GROUPS), null);
  }

  private static StoreLocation openExternal(DataDirectory data, Path storeDir) throws IOException {
    ExternalStores external = ExternalStores.open(storeDir, data);
    try {
      external.requireNoForeignStores();
      Path root = renewRoot(data, external);
      // A restored data directory may not know a replica that was added later.
      for (Path group : DurableFiles.list(root)) {
        if (!data.identity().replicas().containsKey(group.getFileName().toString())) {
          deleteDurably(group.resolve(STATE));
        }
      }
      return new StoreLocation(root, external);
    } catch (IOException | RuntimeException e) {
      external.close();
      throw e;
    }
  }

  /** The record changes after the deletions, so the next start repeats an interrupted one. */
  private static Path renewRoot(DataDirectory data, ExternalStores external) throws IOException {
    StoreLocationFile file = new StoreLocationFile(data.path());
    Optional<Path> last = file.read();
    Path former = last.map(stores -> stores.resolveSibling("")).orElse(external.path());
    if (!Files.exists(former) || !Files.isSameFile(former, external.path())) {
      clearFormer(former, data);
    }
    // A release without the setting leaves the record as it is, but creates such stores.
    List<Path> internal = internalStores(data);
    Optional<Path> kept =
        last.filter(
            stores -> internal.isEmpty() && external.isOwn(stores) && Files.isDirectory(stores));
    external.deleteOwnExcept(kept);
    for (Path stores : internal) {
      deleteDurably(stores);
    }
    Path root = external.newRoot();
    file.write(root);
    if (kept.isPresent()) {
      Files.move(kept.get(), root, StandardCopyOption.ATOMIC_MOVE);
    } else {
      LOG.info("no reusable stores, replicas start from snapshot and log path={}", root);
      Files.createDirectory(
          root, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }
    DurableFiles.syncDirectory(external.path());
    return root;
  }

  private static List<Path> internalStores(DataDirectory data) {
    return data.identity().replicas().keySet().stream()
        .map(groupId -> data.path().resolve(DataDirectory.GROUPS).resolve(groupId).resolve(STATE))
        .filter(Files::exists)
        .toList();
  }

  private static void clearFormer(Path former, DataDirectory data) throws IOException {
    // It may be a mount point that only root can use, while its disk still has the stores.
    Optional<ExternalStores> locked =
        ExternalStores.hasVisibleStores(former)
            ? ExternalStores.tryLock(former, data.identity().incarnation())
            : Optional.empty();
    if (locked.isEmpty()) {
      LOG.warn(
          "the former node.store_dir is missing, unreadable, empty or in use by another node; if"
              + " its disk still has this node's stores, delete them, because no erasure reaches"
              + " them path={}",
          former);
      return;
    }
    try (ExternalStores stores = locked.get()) {
      stores.deleteOwnExcept(Optional.empty());
    }
  }

  private static void deleteDurably(Path directory) throws IOException {
    if (Files.exists(directory)) {
      LOG.info("deleting unused stores path={}", directory);
      DurableFiles.deleteTree(directory);
      DurableFiles.syncDirectory(directory.resolveSibling(""));
    }
  }

  boolean isExternal() {
    return external != null;
  }

  /** The directory that holds a replica's stores. */
  public Path of(String groupId) {
    return root.resolve(groupId).resolve(STATE);
  }

  /** Durably deletes what a closed replica has outside the data directory. */
  public void deleteExternal(String groupId) {
    if (isExternal()) {
      UncheckedIo.run(
          "the stores of " + groupId + " can't be deleted",
          () -> deleteDurably(root.resolve(groupId)));
    }
  }

  @Override
  public void close() {
    if (external != null) {
      UncheckedIo.run("the lock of node.store_dir can't be released", external::close);
    }
  }
}
