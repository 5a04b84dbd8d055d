package io.quorate.gateway.admin.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ClusterRecord;
import io.quorate.model.catalog.FormatLevel;
import java.util.List;
import org.junit.jupiter.api.Test;

class RequestedKeysTest {
  private static CatalogView at(FormatLevel level) {
    return CatalogView.newBuilder()
        .setCluster(ClusterRecord.newBuilder().setFormatLevel(level.number()))
        .build();
  }

  @Test
  void onlyTheListsWaitForTheUpgradeOfAllNodes() {
    CatalogView older = at(FormatLevel.OPERATIONS);
    assertThat(RequestedKeys.ofText("a*", null, null, older)).isEmpty();
    assertThatThrownBy(() -> RequestedKeys.ofText(null, null, List.of("a*"), older))
        .hasMessageContaining("needs format level 16");
  }

  @Test
  void thePrefixJoinsTheLists() {
    RequestedKeys keys =
        RequestedKeys.ofText("r/a", List.of("r/b"), List.of("r/c*"), at(FormatLevel.FLEET))
            .orElseThrow();
    assertThat(keys.selected().getPrefixesCount()).isEqualTo(2);
    assertThat(keys.commonPrefix().toStringUtf8()).isEqualTo("r/");
  }
}
