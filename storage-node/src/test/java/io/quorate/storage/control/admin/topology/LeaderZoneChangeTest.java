package io.quorate.storage.control.admin.topology;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.internal.v1.ClusterRecord;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.storage.control.admin.MapCatalog;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LeaderZoneChangeTest {
  private static List<String> set(FormatLevel level, String... zones) {
    MapCatalog catalog = new MapCatalog();
    catalog.put(
        CatalogKeys.CLUSTER,
        ClusterRecord.newBuilder().setFormatLevel(level.number()).addLeaderZones("a").build());
    for (String zone : List.of("a", "b", "")) {
      catalog.put(
          CatalogKeys.node("n" + zone),
          NodeRecord.newBuilder().setNodeId("n" + zone).setZone(zone).build());
    }
    CatalogTransaction change = new CatalogTransaction(catalog, 0);
    LeaderZoneChange.set(List.of(zones), change);
    return change.cluster().getLeaderZonesList();
  }

  @Test
  void theZonesReplaceTheEarlierOnesInTheirOrder() {
    assertThat(set(FormatLevel.OPERATIONS, "b", "a")).containsExactly("b", "a");
    assertThat(set(FormatLevel.OPERATIONS)).isEmpty();
  }

  @Test
  void unknownAndRepeatedZonesAreRejected() {
    assertThatThrownBy(() -> set(FormatLevel.OPERATIONS, "a", "B"))
        .hasMessageContaining("choose from a, b");
    assertThatThrownBy(() -> set(FormatLevel.OPERATIONS, ""))
        .hasMessageContaining("no node is in that zone");
    assertThatThrownBy(() -> set(FormatLevel.OPERATIONS, "a", "a")).hasMessageContaining("twice");
  }

  @Test
  void allNodesMustBeUpgraded() {
    assertThatThrownBy(() -> set(FormatLevel.LONG_RUNNING, "a"))
        .hasMessageContaining("format level");
  }
}
