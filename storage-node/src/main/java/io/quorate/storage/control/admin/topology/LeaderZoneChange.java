package io.quorate.storage.control.admin.topology;

import io.quorate.internal.v1.ClusterRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.placement.ZonePreference;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import io.quorate.storage.control.admin.transaction.FormatLevels;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Validates and stores the zones in which leaders should be. Pure. */
public final class LeaderZoneChange {
  private LeaderZoneChange() {}

  public static void set(List<String> zones, CatalogTransaction catalog) {
    catalog.describe("leader_zones.set", "cluster");
    FormatLevels.require(FormatLevel.OPERATIONS, "setting leader zones", catalog);
    List<String> known = ZonePreference.zonesOf(catalog.nodes());
    Set<String> seen = new HashSet<>();
    for (String zone : zones) {
      if (!known.contains(zone)) {
        throw QuorateException.invalidField(
            "zones",
            "has \"%s\", but no node is in that zone; %s"
                .formatted(
                    zone,
                    known.isEmpty()
                        ? "set node.zone on the nodes first"
                        : "choose from " + String.join(", ", known)));
      }
      if (!seen.add(zone)) {
        throw QuorateException.invalidField("zones", "has \"%s\" twice".formatted(zone));
      }
    }
    ClusterRecord cluster = catalog.cluster();
    catalog.change(
        "zones", String.join(",", cluster.getLeaderZonesList()), String.join(",", zones));
    catalog.put(
        CatalogKeys.CLUSTER,
        cluster.toBuilder().clearLeaderZones().addAllLeaderZones(zones).build());
  }
}
