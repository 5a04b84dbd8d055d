package io.quorate.storage.background.backup.survey;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.quorate.client.admin.BackupCondition;
import io.quorate.client.admin.BackupInfo;
import io.quorate.model.backup.BackupOwners;
import io.quorate.model.backup.BackupTimes;
import io.quorate.model.backup.UploadIds;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.time.Timestamps;
import io.quorate.storage.background.backup.store.BackupId;
import io.quorate.storage.background.backup.store.BackupLedger.Mark;
import io.quorate.storage.background.backup.store.BackupLedger.State;
import io.quorate.storage.background.backup.store.BackupStore;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Lists a cluster's backups with their condition. It combines the ledger with a look at each
 * backup: its manifest, and the size and key of each part. That look is repeated every hour, and
 * when the backup's mark or the node's keys change. Thread-safe; blocks.
 */
public final class BackupInventory {
  /** Older backups are left out. */
  private static final int MAX_BACKUPS = 10_000;

  private static final int CACHE_BYTES = 32 << 20;

  private final Cache<Key, Inspection> inspections =
      Caffeine.newBuilder()
          .maximumWeight(CACHE_BYTES)
          .weigher((Key key, Inspection found) -> found.heapBytes())
          .expireAfterWrite(Duration.ofHours(1))
          .executor(Runnable::run)
          .build();

  private record Key(
      int storeGeneration,
      List<String> keyIds,
      String backupId,
      boolean hasDirectory,
      @Nullable Mark mark) {}

  private record Inspection(
      @Nullable BackupInfo manifest, List<String> keyIds, @Nullable String damage) {
    int heapBytes() {
      return 512 + (manifest == null ? 0 : BackupStore.heapBytes(manifest));
    }
  }

  /** Makes the next listing look at every backup again. */
  public void invalidate() {
    inspections.invalidateAll();
  }

  public void invalidate(String backupId) {
    inspections.asMap().keySet().removeIf(key -> key.backupId().equals(backupId));
  }

  /**
   * The completed backups, newest first. Uploads, and those without a readable manifest, come last.
   */
  public List<KnownBackup> list(BackupStore store, String clusterId) {
    Map<String, Mark> marks = store.ledger().marks("");
    Set<String> directories = new HashSet<>(store.backupIds());
    Set<String> ids = new HashSet<>(directories);
    ids.addAll(marks.keySet());
    List<KnownBackup> backups = new ArrayList<>();
    List<String> candidates = new ArrayList<>(BackupId.newestOf(ids, clusterId, MAX_BACKUPS));
    ids.stream()
        .filter(id -> UploadIds.dayMs(id).isPresent())
        .sorted(Comparator.reverseOrder())
        .limit(MAX_BACKUPS)
        .forEach(candidates::add);
    Set<String> own = Set.of(clusterId, BackupOwners.uploadsOf(clusterId));
    for (String backupId : candidates) {
      Key key =
          new Key(
              store.generation(),
              store.keyIds(),
              backupId,
              directories.contains(backupId),
              marks.get(backupId));
      Optional.ofNullable(inspections.get(key, absent -> inspect(store, backupId, key.mark())))
          .filter(found -> found.manifest() == null || own.contains(found.manifest().clusterId()))
          .ifPresent(found -> backups.add(known(store, key, found)));
    }
    backups.sort(
        Comparator.comparingLong((KnownBackup known) ->
                known.manifest() == null ? 0 : BackupTimes.stateMs(known.manifest()))
            .reversed());
    return backups;
  }

  /** Returns null for a backup that is not complete, or was deleted meanwhile. */
  private static @Nullable Inspection inspect(
      BackupStore store, String backupId, @Nullable Mark mark) {
    BackupInfo manifest = null;
    SortedSet<String> keyIds = new TreeSet<>();
    try {
      manifest = store.read(backupId);
      for (BackupInfo.Part part : manifest.parts()) {
        Optional<String> damage = store.access(() -> inspect(store, backupId, part, keyIds));
        if (damage.isPresent()) {
          // A backup that is being deleted loses its manifest first.
          return new Inspection(store.read(backupId), List.copyOf(keyIds), damage.get());
        }
      }
    } catch (QuorateException e) {
      if (e.code() == ErrorCode.BACKUP_NOT_FOUND) {
        return null;
      } else if (e.code() == ErrorCode.BACKUP_KEY_UNKNOWN) {
        return store
            .findWithoutKey(backupId)
            .map(found -> new Inspection(found.getKey(), found.getValue(), null))
            .orElseGet(() -> new Inspection(null, List.of(), e.detail()));
      } else if (e.code() != ErrorCode.BACKUP_DAMAGED
          && e.code() != ErrorCode.BACKUP_FORMAT_UNKNOWN) {
        throw e;
      }
      return new Inspection(manifest, List.of(), e.detail());
    }
    return new Inspection(
        manifest,
        List.copyOf(keyIds),
        mark != null && mark.state() == State.DAMAGED ? store.ledger().detail(mark) : null);
  }

  private static Optional<String> inspect(
      BackupStore store, String backupId, BackupInfo.Part part, Set<String> keyIds)
      throws IOException {
    String what = "backup %s can't be used: %s ".formatted(backupId, part.file());
    try {
      store.keyIdOf(backupId, part.file()).ifPresent(keyIds::add);
      return store.files().size(backupId, part.file()) == part.sizeBytes()
          ? Optional.empty()
          : Optional.of(what + "has the wrong size");
    } catch (NoSuchFileException e) {
      // An unmounted store must not make its backups look damaged.
      store.requireIdentity();
      return Optional.of(what + "is missing");
    }
  }

  private static KnownBackup known(BackupStore store, Key key, Inspection found) {
    Mark mark = key.mark();
    List<String> lacking =
        found.keyIds().stream().filter(id -> !store.keyIds().contains(id)).toList();
    String state =
        mark != null && mark.state() == State.PASSED
            ? BackupCondition.PASSED
            : BackupCondition.UNTESTED;
    String problem = found.damage();
    if (problem != null) {
      state = BackupCondition.DAMAGED;
    } else if (!lacking.isEmpty()) {
      state = BackupCondition.KEY_MISSING;
      problem =
          "backup %s needs the backup key %s, which the nodes lack"
              .formatted(key.backupId(), String.join(", ", lacking));
    }
    String testedAt =
        mark == null || mark.state() == State.COMPLETE ? null : Timestamps.of(mark.atMs());
    boolean isUpload = UploadIds.dayMs(key.backupId()).isPresent();
    return new KnownBackup(
        isUpload ? null : found.manifest(),
        new BackupCondition(key.backupId(), state, testedAt, problem, found.keyIds()));
  }
}
