package io.quorate.storage.control.admin.topology;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.ClusterRecord;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.SetLeaderZonesRequest;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.DefinitionTags;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.storage.control.admin.MapCatalog;
import io.quorate.storage.control.admin.access.ConditionalRights;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LeaderZoneChangeTest {
  private static List<String> set(FormatLevel level, String... zones) {
    return setIfMatch("", level, zones);
  }

  private static String tagOf(String zone) {
    return DefinitionTags.of(ClusterRecord.newBuilder().addLeaderZones(zone).build());
  }

  private static List<String> setIfMatch(String tag, FormatLevel level, String... zones) {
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
    CatalogChange request =
        CatalogChange.newBuilder()
            .setIfMatch(tag)
            .setSetLeaderZones(SetLeaderZonesRequest.getDefaultInstance())
            .build();
    var _ =
        ConditionalRights.apply(
            request,
            change,
            () -> {
              LeaderZoneChange.set(List.of(zones), change);
              return CatalogChanged.getDefaultInstance();
            });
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
  void aChangeOfZonesThatAreOutdatedIsRejected() {
    assertThat(setIfMatch(tagOf("a"), FormatLevel.OPERATIONS, "b")).containsExactly("b");
    assertThatThrownBy(() -> setIfMatch(tagOf("b"), FormatLevel.OPERATIONS, "b", "a"))
        .hasMessageContaining("since it was read");
  }

  @Test
  void allNodesMustBeUpgraded() {
    assertThatThrownBy(() -> set(FormatLevel.LONG_RUNNING, "a"))
        .hasMessageContaining("format level");
  }
}
