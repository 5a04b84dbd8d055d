package io.quorate.storage.background.backup.replay;

import io.quorate.client.admin.BackupInfo;
import io.quorate.internal.v1.ArchivedMove;
import io.quorate.internal.v1.Cut;
import io.quorate.internal.v1.HistoryPoint;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.MoveCodec;
import io.quorate.model.catalog.VerifiedCopy;
import io.quorate.storage.background.backup.store.BackupCuts;
import io.quorate.storage.background.backup.store.BackupStore;
import io.quorate.storage.data.mvcc.MvccStores.Row;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The archived changes between a backup and a cut, from all groups that had its keys meanwhile. The
 * source of each move is read up to its handover first, so every key's changes come in order.
 * Blocks; not thread-safe.
 */
public final class ArchiveReplay {
  private final BackupStore store;
  private final BackupInfo backup;
  private final Map<String, ArchivedChanges> opened = new HashMap<>();

  /** A group's changes from its previous leg up to a point. */
  private record Leg(ArchivedChanges changes, HistoryPoint until) {}

  public ArchiveReplay(BackupStore store, BackupInfo backup) {
    this.store = store;
    this.backup = backup;
  }

  /** The archives that don't lead to a cut. */
  List<ArchivedChanges> incomplete(Cut cut) throws IOException {
    List<ArchivedChanges> incomplete = new ArrayList<>();
    for (Leg leg : legs(cut)) {
      if (!leg.changes().reaches(leg.until())) {
        incomplete.add(leg.changes());
      }
    }
    return incomplete;
  }

  /** Passes the changes on; to be called once. */
  public void forEach(Cut cut, BooleanSupplier cancelled, Consumer<Row> sink) throws IOException {
    for (Leg leg : legs(cut)) {
      leg.changes().forEach(leg.until(), cancelled, sink);
    }
  }

  /** When a tenant's removal began, if it is among the changes that were passed on. */
  Optional<Long> removedAtMs(int tenantId) {
    return opened.values().stream()
        .flatMap(changes -> changes.removedAtMs(tenantId).stream())
        .min(Long::compare);
  }

  private List<Leg> legs(Cut cut) throws IOException {
    List<Leg> legs = new ArrayList<>();
    Map<String, Long> reached = new HashMap<>();
    BackupCuts.dataParts(backup).forEach(part -> reached.put(part.groupId(), part.revision()));
    if (cut.hasCatalog()) {
      cut.getGroupsMap().keySet().forEach(groupId -> reached.putIfAbsent(groupId, 0L));
      cut.getMovesList().forEach(move -> reached.putIfAbsent(move.getMove().getSource(), 0L));
    }
    for (ArchivedMove move : cut.getMovesList()) {
      String source = move.getMove().getSource();
      VerifiedCopy copy = MoveCodec.copy(move.getDecision());
      if (copy.frozenAt().getRevision() > reached.getOrDefault(source, Long.MAX_VALUE)) {
        legs.add(new Leg(open(source, cut), copy.frozenAt()));
        reached.put(source, copy.frozenAt().getRevision());
      }
      reached.putIfAbsent(move.getMove().getTarget(), copy.sealedAt().getRevision());
    }
    for (Map.Entry<String, HistoryPoint> end :
        new TreeMap<>(cut.getGroupsMap())
            .entrySet()) { // The cut of the backup itself also has groups without its keys.
      if (reached.containsKey(end.getKey()) && !end.getKey().equals(CatalogKeys.GROUP)) {
        legs.add(new Leg(open(end.getKey(), cut), end.getValue()));
      }
    }
    return legs;
  }

  private ArchivedChanges open(String groupId, Cut cut) throws IOException {
    ArchivedChanges changes = opened.get(groupId);
    if (changes == null) {
      Optional<BackupInfo.Part> part =
          backup.parts().stream().filter(one -> one.groupId().equals(groupId)).findFirst();
      changes =
          part.isPresent()
              ? new ArchivedChanges(store, backup, part.get())
              : new ArchivedChanges(store, backup, groupId, firstNeeded(groupId, cut));
      opened.put(groupId, changes);
    }
    return changes;
  }

  /** Where a group that the backup lacks can first have had the restored keys. */
  private static HistoryPoint firstNeeded(String groupId, Cut cut) {
    if (cut.hasCatalog()) {
      return HistoryPoint.getDefaultInstance();
    }
    return cut.getMovesList().stream()
        .filter(move -> move.getMove().getTarget().equals(groupId))
        .map(move -> MoveCodec.copy(move.getDecision()).sealedAt())
        .findFirst()
        .orElseThrow();
  }
}
