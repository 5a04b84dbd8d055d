package io.quorate.storage.background.backup.replay;

import io.quorate.client.admin.BackupInfo;
import io.quorate.internal.v1.Cut;
import io.quorate.internal.v1.HistoryPoint;
import io.quorate.model.catalog.MoveCodec;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.background.backup.archive.ChangeArchive;
import io.quorate.storage.background.backup.archive.Segment;
import io.quorate.storage.background.backup.archive.SegmentChain;
import io.quorate.storage.background.backup.legacy.LegacyArchive;
import io.quorate.storage.background.backup.store.BackupCuts;
import io.quorate.storage.background.backup.store.BackupStore;
import io.quorate.storage.data.apply.state.LeaseRow;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.apply.state.TimeMark;
import io.quorate.storage.data.mvcc.MvccStores.Row;
import java.io.IOException;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The archived changes of one group after a backup: first those in the files of earlier versions,
 * if the backup is theirs, then those of one unbroken chain of segments. Blocks; not thread-safe.
 */
final class ArchivedChanges {
  private final ChangeArchive archive;
  private final long savedRevision;
  private final LegacyArchive.Continuation legacy;
  private final HistoryPoint start;
  private final SegmentChain chain;

  /** By tenant, the start of its removal from the group, as far as changes were read. */
  private final Map<Integer, Removal> removals = new HashMap<>();

  private long markMs;

  /** The changes up to this revision were passed on by earlier calls. */
  private long passedRevision;

  private record Removal(long revision, long atMs) {}

  ArchivedChanges(BackupStore store, BackupInfo backup, BackupInfo.Part part) throws IOException {
    archive = new ChangeArchive(store, backup.clusterId(), part.groupId());
    savedRevision = part.revision();
    Optional<Cut> cut = BackupCuts.of(backup);
    if (cut.isPresent()) {
      long savedMs = cut.get().getAtMs();
      legacy = new LegacyArchive.Continuation(List.of(), savedRevision, savedMs, false, false);
      start = cut.get().getGroupsOrThrow(part.groupId());
    } else {
      legacy = archive.legacy().after(savedRevision, store.savedMs(backup, part));
      start = MoveCodec.point(legacy.revision(), 0);
    }
    markMs = Instant.parse(backup.createdAt()).toEpochMilli();
    chain = SegmentChain.after(archive, start, markMs);
  }

  /** The changes of a group that the backup lacks, from a point on. */
  ArchivedChanges(BackupStore store, BackupInfo backup, String groupId, HistoryPoint start)
      throws IOException {
    archive = new ChangeArchive(store, backup.clusterId(), groupId);
    savedRevision = start.getRevision();
    markMs = Instant.parse(backup.createdAt()).toEpochMilli();
    legacy = new LegacyArchive.Continuation(List.of(), savedRevision, markMs, false, false);
    this.start = start;
    chain = SegmentChain.after(archive, start, markMs);
  }

  SegmentChain chain() {
    return chain;
  }

  /** Whether one unbroken chain leads from the backup to a point. */
  boolean reaches(HistoryPoint point) throws IOException {
    return pathTo(point).isPresent();
  }

  /** When a tenant's removal began, if it is among the changes that were passed on. */
  Optional<Long> removedAtMs(int tenantId) {
    return Optional.ofNullable(removals.get(tenantId)).map(Removal::atMs);
  }

  /**
   * Passes the changes of tenants' keys and leases up to a point to the sink, in order. A later
   * call continues from there. The purge of a deleted tenant is left out, so that its last state is
   * restored.
   *
   * @param cancelled checked for each change
   * @throws QuorateException ARCHIVE_INCOMPLETE, before any change is passed on
   */
  void forEach(HistoryPoint until, BooleanSupplier cancelled, Consumer<Row> sink)
      throws IOException {
    long last = until.getRevision();
    List<Segment> path = pathTo(until).orElseThrow(this::unreachable);
    ChangeArchive.ChangeSink changes =
        (revision, row) -> {
          BackupStore.throwIfCancelled(cancelled);
          accept(revision, row, sink);
        };
    if (passedRevision == 0) {
      archive.legacy().forEachChange(legacy.files(), savedRevision, last, changes::accept);
    }
    long after = Math.max(passedRevision, start.getRevision());
    for (Segment segment : path) {
      if (segment.to().getRevision() > after) {
        archive.read(
            segment,
            (revision, row) -> {
              if (revision > after && revision <= last) {
                changes.accept(revision, row);
              }
            });
      }
    }
    passedRevision = last;
  }

  private Optional<List<Segment>> pathTo(HistoryPoint until) throws IOException {
    boolean isLegacy = until.getHistoryId() == 0 && start.getHistoryId() == 0;
    if (isLegacy && until.getRevision() <= start.getRevision()) {
      return until.getRevision() >= savedRevision ? Optional.of(List.of()) : Optional.empty();
    }
    // After a recovery by an earlier version, equal revisions belong to another history.
    return legacy.isRecovered() ? Optional.empty() : chain.pathTo(until);
  }

  private void accept(long revision, Row row, Consumer<Row> sink) {
    int tenantId =
        LeaseRow.isRow(row.key()) ? StoreKeys.subjectOf(row.key()) : StoreKeys.tenantOf(row.key());
    if (tenantId != 0) {
      if (!removals.containsKey(tenantId)) {
        sink.accept(row);
      }
    } else if (Arrays.equals(row.key(), TimeMark.storeKey())) {
      TimeMark mark = TimeMark.read(row.versions().get(0).value());
      markMs = mark.wallMs();
      // A mark comes at the end of the log entry whose time it has.
      removals.replaceAll((id, removal) ->
          removal.revision() > mark.revisionBefore()
              ? new Removal(removal.revision(), markMs)
              : removal);
    } else {
      // A removal's record sorts before the tenant's keys at the same revision.
      StoreKeys.removedTenantOf(row.key())
          .ifPresent(id -> removals.putIfAbsent(id, new Removal(revision, markMs)));
    }
  }

  /** The error for a point that no unbroken chain leads to. */
  QuorateException unreachable() {
    List<Segment> segments = chain.segments();
    return unreachableAfter(
        segments.isEmpty() ? legacy.endMs() : segments.get(segments.size() - 1).endMs());
  }

  QuorateException unreachableAfter(long endMs) {
    if (chain.isTruncated()) {
      return PointInTime.tooFar();
    }
    return ErrorCode.ARCHIVE_INCOMPLETE.error(
        (chain.isBroken() || legacy.isRecovered()
                    ? "the archive of group %s has a gap after %s, or continues another history: choose an earlier time, or a later backup"
                    : "the archive of group %s ends at %s: choose an earlier time, or latest")
                .formatted(archive.groupId(), Instant.ofEpochMilli(endMs))
            + chain.lossNote());
  }
}
