package io.quorate.storage.control.admin.topology;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.internal.v1.ClusterRecord;
import io.quorate.internal.v1.Takeover;
import io.quorate.internal.v1.TakeoverChange;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.storage.control.admin.MapCatalog;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import java.util.List;
import org.junit.jupiter.api.Test;

final class TakeoverChangesTest {
  private static List<Takeover> report(String replacedId) {
    MapCatalog catalog = new MapCatalog();
    catalog.put(
        CatalogKeys.CLUSTER,
        ClusterRecord.newBuilder()
            .setClusterId("a")
            .setFormatLevel(FormatLevel.FLEET.number())
            .build());
    CatalogTransaction change = new CatalogTransaction(catalog, 0);
    Takeover.Builder found = Takeover.newBuilder().setClusterId(replacedId).setSuccessorId("b");
    TakeoverChanges.apply(TakeoverChange.newBuilder().setReport(found).build(), change);
    return change.cluster().getTakeoversList();
  }

  @Test
  void onlyATakeoverOfThisClusterIsRecorded() {
    assertThat(report("a")).hasSize(1);
    assertThatThrownBy(() -> report("earlier")).hasMessageContaining("another cluster");
  }
}
