package io.quorate.storage.control.takeover;

import io.quorate.internal.v1.CatalogView;
import java.util.List;

/** Which backup keys can stop the cluster. An expelled machine has the others. Pure. */
final class TakeoverKeys {
  private TakeoverKeys() {}

  /**
   * Selects the trusted keys.
   *
   * @param keyIds a node's keys, the current one first
   */
  static List<String> trusted(List<String> keyIds, CatalogView view) {
    List<String> retired = view.getCluster().getSecrets().getRetiredBackupKeyIdsList();
    // While the secrets are replaced, a node still writes under the retired key for a while.
    return retired.contains(keyIds.get(0))
        ? keyIds.stream().filter(keyId -> !retired.contains(keyId)).toList()
        : keyIds.subList(0, 1);
  }
}
