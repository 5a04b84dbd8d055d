package io.quorate.storage.background.backup.survey;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.quorate.client.admin.BackupInfo;
import io.quorate.model.backup.BackupTimes;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.storage.background.backup.archive.ArchiveLosses;
import io.quorate.storage.background.backup.archive.ChangeArchive;
import io.quorate.storage.background.backup.archive.Segment;
import io.quorate.storage.background.backup.store.BackupLedger.Mark;
import io.quorate.storage.background.backup.store.BackupLedger.State;
import io.quorate.storage.background.backup.store.BackupStore;
import java.io.IOException;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Examines the files of a cluster's archive without reading their changes. It keeps the ledger's
 * marks of missing files current, and finds the keys that the files need. Thread-safe; blocks.
 */
final class ArchiveInventory {
  private static final int MAX_CACHED_KEYS = 10_000;

  /** Later than any segment; the names of segments have 13 digits for a time. */
  private static final long NEVER_MS = 9_000_000_000_000L;

  /** By the ledger's subject of a segment. */
  private final Cache<String, Optional<String>> keyIds =
      Caffeine.newBuilder().maximumSize(MAX_CACHED_KEYS).executor(Runnable::run).build();

  void invalidate() {
    keyIds.invalidateAll();
  }

  /**
   * Examines the segments since a time, and returns the ids of their keys.
   *
   * @param store gets the marks
   * @param listed the same store, as the survey sees it
   * @param backups the usable backups
   */
  SortedSet<String> examine(
      BackupStore store,
      BackupStore listed,
      SurveyedCluster cluster,
      List<BackupInfo> backups,
      long fromMs)
      throws IOException {
    SortedSet<String> found = new TreeSet<>();
    // Meta comes first, so that the groups' later listings lead to as many of its cuts as possible.
    Set<String> groupIds = new LinkedHashSet<>(List.of(CatalogKeys.GROUP));
    ChangeArchive.all(listed, cluster.clusterId())
        .forEach(archive -> groupIds.add(archive.groupId()));
    groupIds.addAll(cluster.archivedRevisions().keySet());
    for (String groupId : groupIds) {
      ChangeArchive archive = new ChangeArchive(listed, cluster.clusterId(), groupId);
      List<String> names = listed.files().list(archive.directory(), "", ChangeArchive.MAX_LISTED);
      List<Segment> all = names.stream().flatMap(name -> Segment.parse(name).stream()).toList();
      Map<String, Mark> marks = listed.ledger().marks(archive.subject(""));
      long saved = savedRevision(groupId, backups, fromMs + ChangeArchive.CLOCK_SLACK_MS);
      long archived =
          names.size() < ChangeArchive.MAX_LISTED
              ? cluster.archivedRevisions().getOrDefault(groupId, 0L)
              : 0;
      for (long revision : ArchiveLosses.missing(all, saved, archived)) {
        String subject = archive.subject(Long.toString(revision));
        if (!marks.containsKey(subject)) {
          store.ledger().note(subject, State.MISSING, "");
        }
      }
      Set<Mark> pruned = pruned(store, archive.directory(), marks.values(), cluster.nowMs());
      for (Mark mark : marks.values()) {
        if (pruned.contains(mark) || isBack(mark, all)) {
          store.cleanUp(() -> store.ledger().clear(mark.subject()));
        } else if (mark.state() == State.ENCRYPTED && !mark.isLoss(store.keyIds())) {
          found.add(mark.keyId());
        }
      }
      List<Segment> readable = archive.list(fromMs).segments();
      if (!readable.isEmpty()) {
        addKeyIds(archive, readable, found);
      }
    }
    return found;
  }

  /**
   * Deletes the marks of files that are older than all backups, and so are not needed any more.
   *
   * @param backups all that have a manifest
   */
  static void clearUnneeded(BackupStore store, String clusterId, List<BackupInfo> backups) {
    String directories = ChangeArchive.directories(clusterId);
    long fromMs = neededFromMs(backups);
    for (Mark mark : store.ledger().marks(directories).values()) {
      boolean isUnneeded =
          mark.state() == State.MISSING
              ? ArchiveLosses.endRevision(mark)
                  <= savedRevision(ArchiveLosses.groupId(mark), backups, 0)
              : ArchiveLosses.segment(mark).filter(segment -> segment.endMs() < fromMs).isPresent();
      if (isUnneeded) {
        store.cleanUp(() -> store.ledger().clear(mark.subject()));
      }
    }
  }

  /** The time from which a restore from any of the backups lists segments. */
  static long neededFromMs(List<BackupInfo> backups) {
    return backups.stream().mapToLong(BackupTimes::stateMs).min().orElse(NEVER_MS)
        - ChangeArchive.CLOCK_SLACK_MS;
  }

  /** The group's lowest revision in the backups since a time. */
  private static long savedRevision(String groupId, List<BackupInfo> backups, long fromMs) {
    return backups.stream()
        .filter(backup -> BackupTimes.stateMs(backup) >= fromMs)
        .flatMap(backup -> backup.history().stream())
        .filter(point -> point.groupId().equals(groupId))
        .mapToLong(BackupInfo.History::revision)
        .min()
        .orElse(Long.MAX_VALUE - 1);
  }

  /**
   * The marks of files that were pruned for their age. The clock may be wrong, so the archive must
   * also begin after them.
   */
  private static Set<Mark> pruned(
      BackupStore store, String directory, Collection<Mark> marks, long nowMs) throws IOException {
    Set<Mark> old = new HashSet<>(marks);
    old.removeIf(mark -> mark.atMs() >= nowMs - ChangeArchive.KEPT_MS);
    if (!old.isEmpty()) {
      long firstRevision =
          store.files().list(directory, "", ChangeArchive.MAX_LISTED).stream()
              .flatMap(name -> Segment.parse(name).stream())
              .mapToLong(segment -> segment.to().getRevision())
              .min()
              .orElse(Long.MAX_VALUE);
      old.removeIf(mark -> ArchiveLosses.endRevision(mark) >= firstRevision);
    }
    return old;
  }

  private static boolean isBack(Mark mark, List<Segment> all) {
    long revision = ArchiveLosses.endRevision(mark);
    return mark.state() == State.MISSING
        && all.stream().anyMatch(segment -> segment.spans(revision));
  }

  /** Keys change rarely, so the segments between two with the same key are not opened. */
  private void addKeyIds(ChangeArchive archive, List<Segment> segments, Set<String> found)
      throws IOException {
    Optional<String> first = keyId(archive, segments.get(0));
    Optional<String> last = keyId(archive, segments.get(segments.size() - 1));
    first.ifPresent(found::add);
    last.ifPresent(found::add);
    if (!first.equals(last) && segments.size() > 2) {
      int middle = segments.size() / 2;
      addKeyIds(archive, segments.subList(0, middle + 1), found);
      addKeyIds(archive, segments.subList(middle, segments.size()), found);
    }
  }

  private Optional<String> keyId(ChangeArchive archive, Segment segment) {
    BackupStore store = archive.store();
    return keyIds.get(
        archive.subject(segment.name()),
        absent -> store.access(() -> store.keyIdOf(archive.directory(), segment.name())));
  }
}
