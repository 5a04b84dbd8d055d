package io.quorate.storage.background.backup.replay;

import io.quorate.client.admin.BackupInfo;
import io.quorate.internal.v1.Cut;
import io.quorate.internal.v1.HistoryPoint;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.background.backup.archive.ChangeArchive;
import io.quorate.storage.background.backup.archive.Segment;
import io.quorate.storage.background.backup.archive.SegmentChain;
import io.quorate.storage.background.backup.store.BackupCuts;
import io.quorate.storage.background.backup.store.BackupStore;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.mvcc.Version;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The archived changes of the catalog between a cluster backup and a cut.
 *
 * @param records the last state of each changed record, by name; it may be a deletion
 * @param isWhole false if an earlier version wrote a part of that archive, without these changes.
 *     There are no records then: a new user could get the API keys of a deleted one of that name.
 */
public record ArchivedCatalog(NavigableMap<String, Version> records, boolean isWhole) {
  /** The changed records are held in memory. */
  private static final long MAX_BYTES = 128L << 20;

  /** Reads and verifies the segments of {@code meta} that lead to the cut. Blocks. */
  public static ArchivedCatalog read(
      BackupStore store, BackupInfo backup, Cut cut, BooleanSupplier cancelled) throws IOException {
    NavigableMap<String, Version> records = new TreeMap<>();
    if (!cut.hasCatalog()) {
      return new ArchivedCatalog(records, false);
    }
    HistoryPoint start = BackupCuts.of(backup).orElseThrow().getGroupsOrThrow(CatalogKeys.GROUP);
    HistoryPoint end = cut.getCatalog().getPoint();
    if (end.getRevision() <= start.getRevision()) {
      return new ArchivedCatalog(records, true);
    }
    ChangeArchive archive = new ChangeArchive(store, backup.clusterId(), CatalogKeys.GROUP);
    List<Segment> path =
        SegmentChain.after(archive, start, Instant.parse(backup.createdAt()).toEpochMilli())
            .pathTo(end)
            .orElseThrow(() ->
                ErrorCode.ARCHIVE_INCOMPLETE.error(
                    "the archive of the catalog has a gap: choose an earlier time, or a later backup"));
    Set<Segment> marked = new HashSet<>();
    long[] bytes = {0};
    for (Segment segment : path) {
      archive.read(
          segment,
          (revision, row) -> {
            BackupStore.throwIfCancelled(cancelled);
            String name = new String(StoreKeys.keyOf(row.key()), StandardCharsets.UTF_8);
            if (Arrays.equals(row.key(), ChangeArchive.catalogMarkKey())) {
              marked.add(segment);
            } else if (revision > start.getRevision()
                && revision <= end.getRevision()
                && CatalogKeys.RESTORED.stream().anyMatch(name::startsWith)) {
              Version version = row.versions().get(0);
              bytes[0] += size(name, version) - size(name, records.put(name, version));
              requireRoom(bytes[0]);
            }
          });
    }
    boolean isWhole = marked.containsAll(path);
    return new ArchivedCatalog(isWhole ? records : new TreeMap<>(), isWhole);
  }

  private static long size(String name, @Nullable Version record) {
    return record == null ? 0 : name.length() + (record.isDeleted() ? 0 : record.value().length);
  }

  private static void requireRoom(long bytes) {
    if (bytes > MAX_BYTES) {
      throw ErrorCode.ARCHIVE_INCOMPLETE.error(
          "more than 128 MiB of users and API keys have changed since this backup: choose a later backup");
    }
  }
}
