package io.quorate.storage.control.job.backup;

import io.quorate.internal.v1.BackupKeys;
import io.quorate.internal.v1.BackupStoreRecord;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogView;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.storage.control.job.JobContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Decides under which keys nodes may write to the backup store. A key is accepted when all running
 * nodes have it, and stays so until most nodes have replaced it by another accepted key. A node
 * that joins with another key therefore writes nothing, and does not stop the others. If the nodes
 * have never agreed, the majority's keys are accepted. Pure.
 */
public final class AcceptedKeys {
  private AcceptedKeys() {}

  /** The change of the catalog, if the nodes' reports call for one. */
  public static Optional<CatalogChange.Builder> next(JobContext context) {
    CatalogView view = context.view();
    BackupStoreRecord store = view.getCluster().getBackupStore();
    if (store.getStoreId().isEmpty() || !FormatLevel.OPERATIONS.isActiveIn(view)) {
      return Optional.empty();
    }
    List<List<String>> reported =
        view.getNodesList().stream()
            .map(node -> context.states().backupKeyIds(node.getNodeId(), context.monotonicMs()))
            .filter(keyIds -> !keyIds.isEmpty())
            .toList();
    boolean hasAll = reported.size() == view.getNodesCount();
    boolean hasMost = 2 * reported.size() > view.getNodesCount();
    if (!hasAll && !(hasMost && context.states().hasHadTimeForReports(context.monotonicMs()))) {
      return Optional.empty();
    }
    BackupKeys next =
        BackupKeys.newBuilder()
            .addAllKeyIds(accepted(store.getKeys().getKeyIdsList(), reported))
            .build();
    return store.hasKeys() && next.equals(store.getKeys())
        ? Optional.empty()
        : Optional.of(CatalogChange.newBuilder().setAcceptBackupKeys(next));
  }

  static List<String> accepted(List<String> before, List<List<String>> ofNodes) {
    Map<String, Long> holders =
        ofNodes.stream()
            .flatMap(List::stream)
            .collect(Collectors.groupingBy(keyId -> keyId, TreeMap::new, Collectors.counting()));
    int nodes = ofNodes.size();
    List<String> accepted = new ArrayList<>();
    boolean hasCommonKey = holders.containsValue((long) nodes);
    boolean hasEarlierKey = before.stream().anyMatch(holders::containsKey);
    holders.forEach((keyId, count) -> {
      boolean hasMajority = 2 * count > nodes;
      boolean stays = before.contains(keyId) && (hasMajority || !hasCommonKey);
      if (count == nodes || stays || (hasMajority && !hasCommonKey && !hasEarlierKey)) {
        accepted.add(keyId);
      }
    });
    return accepted;
  }
}
