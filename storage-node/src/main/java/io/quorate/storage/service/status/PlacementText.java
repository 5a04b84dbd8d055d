package io.quorate.storage.service.status;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.model.catalog.Memberships;
import java.util.List;

/**
 * The text of {@code /placement}, by which a deployment tool without credentials learns whether it
 * may stop a node permanently. The first line has the catalog's revision. Each further line has a
 * node and the groups of its replicas, including those that a job is adding. Pure.
 *
 * <pre>
 * revision 57
 * n1 g1 meta
 * n4
 * </pre>
 */
public final class PlacementText {
  private PlacementText() {}

  public static String of(CatalogView view) {
    StringBuilder text = new StringBuilder("revision " + view.getRevision() + "\n");
    for (String nodeId : Memberships.nodeIds(view)) {
      text.append(nodeId);
      for (GroupRecord group : view.getGroupsList()) {
        List<String> wanted = Memberships.all(group.getChange().getWanted());
        if (group.getReplicasList().contains(nodeId) || wanted.contains(nodeId)) {
          text.append(' ').append(group.getGroupId());
        }
      }
      text.append('\n');
    }
    return text.toString();
  }
}
