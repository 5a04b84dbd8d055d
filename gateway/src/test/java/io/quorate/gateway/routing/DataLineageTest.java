package io.quorate.gateway.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.CatalogView;
import io.quorate.model.access.Principal;
import io.quorate.model.catalog.TenantDirectory;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

final class DataLineageTest {
  private static final int TENANT = 7;

  @Test
  void theIdChangesWhenTheDataCanHaveGoneBack() {
    assertThat(
            List.of(
                id(view -> {}),
                new DataLineage(TenantDirectory.of(catalog().build()), TENANT + 1).id(),
                id(view -> view.getClusterBuilder().setClusterId("another")),
                id(view -> view.getTenantsBuilder(0).setLastInPlaceJob(3)),
                id(view -> view.getTenantsBuilder(1).setLastInPlaceJob(3)),
                id(view -> view.getGroupsBuilder(0).setRevisionFloor(9))))
        .doesNotHaveDuplicates();
  }

  @Test
  void theIdSurvivesOtherChanges() {
    assertThat(
            List.of(
                id(view -> view.setEpoch(5).setRevision(5)),
                id(view -> {
                  view.addGroupsBuilder().setGroupId("g2").setRevisionFloor(9);
                  view.getRoutesBuilder(0).setGroupId("g2");
                  view.getTenantsBuilder(1).setMovedFloors(-9);
                }),
                id(view -> view.getTenantsBuilder(1).getStorageQuotaBuilder().setMaxKeys(5)),
                id(view -> view.addTenantsBuilder().setTenantId(TENANT + 1).setLastInPlaceJob(3)),
                id(view -> view.addGroupsBuilder().setGroupId("g2").setRevisionFloor(9))))
        .containsOnly(id(view -> {}));
  }

  private static String id(Consumer<CatalogView.Builder> change) {
    CatalogView.Builder view = catalog();
    change.accept(view);
    return new DataLineage(TenantDirectory.of(view.build()), TENANT).id();
  }

  private static CatalogView.Builder catalog() {
    CatalogView.Builder view = CatalogView.newBuilder();
    view.addTenantsBuilder().setTenantId(Principal.SYSTEM_TENANT_ID);
    view.addTenantsBuilder().setTenantId(TENANT);
    view.addGroupsBuilder().setGroupId("g1");
    view.addRoutesBuilder().setTenantId(TENANT).setGroupId("g1");
    return view;
  }
}
