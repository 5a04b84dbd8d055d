package io.quorate.storage.cluster.catalog;

import io.quorate.internal.v1.NodeRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.storage.data.command.Command.CatalogUpdate;
import io.quorate.storage.data.command.Command.Guard;
import io.quorate.storage.data.command.Command.Mutation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Records the incarnations of newly seen nodes, and changes in nodes' configuration, such as their
 * address or format level. Each write is guarded by the record that was read, so a concurrent
 * update is never overwritten. Pure.
 */
public final class NodeRecordPlan {
  private NodeRecordPlan() {}

  /**
   * Plans the update; empty when all node records are up to date.
   *
   * @param seen incarnations by node id
   * @param configured nodes as they are configured
   */
  public static Optional<CatalogUpdate> plan(
      CatalogContent catalog, Map<String, String> seen, List<NodeRecord> configured) {
    List<Guard> guards = new ArrayList<>();
    List<Mutation> puts = new ArrayList<>();
    for (NodeRecord node : catalog.view().getNodesList()) {
      NodeRecord.Builder next = node.toBuilder();
      if (node.getIncarnation().isEmpty()) {
        next.setIncarnation(seen.getOrDefault(node.getNodeId(), ""));
      }
      if (next.getIncarnation().isEmpty()) {
        // A founder that was never discovered has no address yet at which it could be seen.
        configured.stream()
            .filter(self -> self.getNodeId().equals(node.getNodeId()))
            .forEach(self -> next.setAddress(self.getAddress()));
      }
      configured.stream()
          .filter(self -> self.getNodeId().equals(node.getNodeId()))
          .filter(self -> self.getIncarnation().equals(next.getIncarnation()))
          .forEach(self ->
              next.setAddress(self.getAddress())
                  .setMetricsAddress(self.getMetricsAddress())
                  .setZone(self.getZone())
                  .clearLost()
                  .setFormatLevel(self.getFormatLevel()));
      if (!next.build().equals(node)) {
        String key = CatalogKeys.node(node.getNodeId());
        byte[] name = CatalogKeys.bytes(key);
        guards.add(new Guard(name, catalog.modRevision(key)));
        puts.add(new Mutation(name, false, next.build().toByteArray()));
      }
    }
    return puts.isEmpty() ? Optional.empty() : Optional.of(new CatalogUpdate(guards, puts));
  }
}
