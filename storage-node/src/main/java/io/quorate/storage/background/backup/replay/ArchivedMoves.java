package io.quorate.storage.background.backup.replay;

import io.quorate.client.admin.BackupInfo;
import io.quorate.internal.v1.ArchivedMove;
import io.quorate.internal.v1.Cut;
import io.quorate.internal.v1.CutRecord;
import io.quorate.internal.v1.HistoryPoint;
import io.quorate.model.catalog.ArchivedEvent;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.MoveCodec;
import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.background.backup.archive.ChangeArchive;
import io.quorate.storage.background.backup.archive.Segment;
import io.quorate.storage.background.backup.archive.SegmentChain;
import io.quorate.storage.background.backup.store.BackupCuts;
import io.quorate.storage.data.mvcc.MvccStores.Row;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Follows a backup's keys through the moves in the archive of {@code meta}. Each cut names the last
 * move before it, and each move the previous one, so only segments with moves are read. Blocks; not
 * thread-safe.
 */
final class ArchivedMoves {
  /** The moves of a restore are part of its job's record. */
  private static final int MAX_MOVES = 5_000;

  private final ChangeArchive archive;
  private final SegmentChain chain;
  private final BackupInfo backup;
  private final int tenantId;
  private final long savedRevision;
  private final boolean isOfCluster;
  private final Map<Segment, Map<Long, Row>> rows = new HashMap<>();

  /**
   * @param tenantId whose keys are restored; 0 for all
   */
  ArchivedMoves(ChangeArchive archive, SegmentChain chain, BackupInfo backup, int tenantId) {
    this.archive = archive;
    this.chain = chain;
    this.backup = backup;
    this.tenantId = tenantId;
    this.savedRevision =
        BackupCuts.of(backup)
            .map(cut -> cut.getGroupsOrThrow(CatalogKeys.GROUP).getRevision())
            .orElse(0L);
    this.isOfCluster =
        tenantId == 0 && savedRevision > 0 && BackupCuts.catalogPart(backup).isPresent();
  }

  /**
   * A recorded cut with only the groups that have the keys, and with the moves that lead there. It
   * is empty if it lacks such a group, if the keys were being written, or if it is older than the
   * backup. It lists excluded tenants only if the restore needs one of them, and can then not be
   * restored. In the restore of a cluster, new tenants can be in any group, so the cut keeps all
   * groups, and gets the catalog's point.
   */
  Optional<Cut> narrow(CutRecord record, Segment segment) throws IOException {
    Cut all = record.getCut();
    Cut.Builder cut = Cut.newBuilder().setAtMs(all.getAtMs());
    // By group, the lowest revision at which it has its keys.
    Map<String, Long> owners = new TreeMap<>();
    BackupCuts.dataParts(backup).forEach(part -> owners.put(part.groupId(), part.revision()));
    Deque<ArchivedMove> moves = upTo(record.getLastMoveRevision(), segment);
    if (isOfCluster && record.hasCatalog()) {
      if (record.getIsPartial()) {
        return Optional.empty();
      }
      cut.setCatalog(record.getCatalog());
      all.getGroupsMap().keySet().forEach(groupId -> owners.putIfAbsent(groupId, 0L));
      moves.forEach(archived -> owners.putIfAbsent(archived.getMove().getSource(), 0L));
    }
    for (ArchivedMove archived : moves) {
      ArchivedEvent event = MoveCodec.event(archived);
      if (event instanceof ArchivedEvent.GroupRemoved removed) {
        // A removed group has the last changes of the tenants that were purged in it.
        Long lowest = owners.remove(removed.groupId());
        if (lowest != null && removed.archiveEnd().getRevision() > lowest) {
          cut.putGroups(removed.groupId(), removed.archiveEnd());
        }
      } else if (event instanceof ArchivedEvent.Moved moved
          && owners.containsKey(moved.move().getSource())
          && !precedes(all, moved)) {
        cut.addMoves(archived);
        owners.merge(moved.move().getTarget(), moved.copy().sealedAt().getRevision(), Math::max);
        if (tenantId != 0 && moved.emptiesSource()) {
          owners.remove(moved.move().getSource());
        }
      }
    }
    for (Map.Entry<String, Long> owner : owners.entrySet()) {
      HistoryPoint point = all.getGroupsMap().get(owner.getKey());
      if (point == null || point.getRevision() < owner.getValue()) {
        return Optional.empty();
      }
      cut.putGroups(owner.getKey(), point);
    }
    boolean hasBusyGroup = owners.keySet().stream().anyMatch(record.getBusyGroupsList()::contains);
    if (mayTear(record.getBusyTenantsList(), cut.build())
        || (tenantId == 0 && backup.group() != null && hasBusyGroup)) {
      return Optional.empty();
    }
    if (mayTear(all.getExcludedTenantsList(), cut.build())) {
      cut.addAllExcludedTenants(all.getExcludedTenantsList());
    }
    return Optional.of(cut.build());
  }

  /** The keys of one group have whole parts of transactions, unless some have since moved away. */
  private boolean mayTear(List<Integer> excluded, Cut cut) {
    if (tenantId != 0) {
      return excluded.contains(tenantId);
    }
    return backup.group() == null
        ? !excluded.isEmpty()
        : cut.getMovesList().stream()
            .anyMatch(moved -> excluded.contains(moved.getMove().getTenantId()));
  }

  /** A move can be committed between a cut's instant and its record. */
  private static boolean precedes(Cut cut, ArchivedEvent.Moved moved) {
    HistoryPoint target = cut.getGroupsMap().get(moved.move().getTarget());
    return target != null && target.getRevision() < moved.copy().sealedAt().getRevision();
  }

  /** The moves of the restored keys since the backup, in order. */
  private Deque<ArchivedMove> upTo(long lastRevision, Segment last) throws IOException {
    Deque<ArchivedMove> moves = new ArrayDeque<>();
    List<Segment> path = lastRevision > savedRevision ? chain.pathTo(last) : List.of();
    long revision = lastRevision;
    for (int i = path.size() - 1; i >= 0; i--) {
      while (revision > savedRevision && path.get(i).spans(revision)) {
        Row row = rowsOf(path.get(i)).get(revision);
        if (row == null) {
          throw ErrorCode.BACKUP_DAMAGED.error("the archive can't be used: a move is missing");
        }
        ArchivedMove move = ArchivedMove.parseFrom(row.versions().get(0).value());
        if (tenantId == 0 || move.getMove().getTenantId() == tenantId) {
          moves.addFirst(move);
        }
        revision = row.versions().size() > 1 ? row.versions().get(1).modRevision() : 0;
      }
    }
    if (moves.size() > MAX_MOVES) {
      throw ErrorCode.ARCHIVE_INCOMPLETE.error(
          "shards were moved more than "
              + MAX_MOVES
              + " times since this backup: choose a later backup");
    }
    return moves;
  }

  private Map<Long, Row> rowsOf(Segment segment) throws IOException {
    Map<Long, Row> known = rows.get(segment);
    if (known == null) {
      known = archive.changesOf(ChangeArchive.moveKey(), segment);
      rows.put(segment, known);
    }
    return known;
  }
}
