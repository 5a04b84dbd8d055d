package io.quorate.storage.cluster.health;

import io.quorate.internal.v1.Finding;
import io.quorate.model.health.LowDisk;
import io.quorate.storage.data.group.DeletionSpace;
import io.quorate.storage.platform.finding.Findings;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * The file systems of a node. The node counts as full while either is. Thread-safe; only {@link
 * #refresh} blocks.
 *
 * @param stores that of {@code node.store_dir}, if it is set
 */
public record NodeDisks(DiskSpace data, Optional<DiskSpace> stores) implements BooleanSupplier {
  public static NodeDisks of(Path dataDir, Optional<Path> storeDir, Executor executor) {
    return new NodeDisks(
        new DiskSpace(dataDir, executor), storeDir.map(path -> new DiskSpace(path, executor)));
  }

  /** The one that has the stores. */
  public DiskSpace ofStores() {
    return stores.orElse(data);
  }

  public void refresh() {
    data.refresh();
    stores.ifPresent(DiskSpace::refresh);
  }

  /** Whether writes that add data are rejected. */
  @Override
  public boolean getAsBoolean() {
    return data.getAsBoolean() || (stores.isPresent() && stores.get().getAsBoolean());
  }

  public boolean isNearlyFull() {
    return data.isNearlyFull() || ofStores().isNearlyFull();
  }

  /** The size that bounds the history, which is both in the stores and in their snapshots. */
  public long smallestTotalBytes() {
    return Math.min(data.totalBytes(), ofStores().totalBytes());
  }

  /** The one with less space to spare, by which other servers plan deletions and moves. */
  public DiskSpace tightest() {
    return stores.filter(disk -> disk.spareBytes() < data.spareBytes()).orElse(data);
  }

  DeletionSpace spaceForDeletions(int groups) {
    DeletionSpace space = data.spaceForDeletions(groups);
    return stores.isPresent() ? space.min(stores.get().spaceForDeletions(groups)) : space;
  }

  /** A gateway sees only one disk of a node, so a node with two also reports low space itself. */
  List<Finding> findings() {
    if (stores.isEmpty()) {
      return data.getAsBoolean() ? List.of(full(data, "")) : List.of();
    }
    return Stream.concat(
            check(data, " in node.data_dir").stream(),
            check(stores.get(), " in node.store_dir").stream())
        .toList();
  }

  private static Optional<Finding> check(DiskSpace disk, String where) {
    if (disk.getAsBoolean()) {
      return Optional.of(full(disk, where));
    }
    long free = disk.freeBytes();
    long total = disk.totalBytes();
    if (free >= LowDisk.WARNING * total) {
      return Optional.empty();
    }
    String message = "Only %s of %s bytes are free%s.".formatted(free, total, where);
    String remedy = "Free or add space; a node rejects writes before its disk is full.";
    return Optional.of(
        free < LowDisk.ERROR * total
            ? Findings.error("disk_low", message, remedy)
            : Findings.warning("disk_low", message, remedy));
  }

  private static Finding full(DiskSpace disk, String where) {
    return Findings.error(
        "disk_full",
        disk.freeBytes() + " bytes are free" + where + ": writes that add data are rejected.",
        "Free or add disk space. Deletes are still accepted, but may discard the history; other writes resume above %s free bytes."
            .formatted(disk.resumeBytes()));
  }
}
