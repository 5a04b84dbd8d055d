package io.quorate.storage.control.admin;

import static io.quorate.storage.control.admin.access.IdentityFixture.TENANT;
import static io.quorate.storage.control.admin.access.IdentityFixture.TENANT_ID;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.internal.v1.ApplyTenantRequest;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.TenantState;
import io.quorate.internal.v1.UserRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.DefinitionTags;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.control.admin.access.IdentityFixture;
import org.junit.jupiter.api.Test;

class TenantReconciliationTest {
  private final MapCatalog catalog = new IdentityFixture().catalog;

  private void putDisabled(String name) {
    catalog.put(
        CatalogKeys.user(TENANT_ID, name),
        UserRecord.newBuilder().setTenantId(TENANT_ID).setUsername(name).setDisabled(true).build());
  }

  private TenantState apply(ApplyTenantRequest.Builder request) {
    request.setSetsUsers(true).getTenantBuilder().setName(TENANT);
    return catalog
        .change(
            new Administration(600_000, MasterKeySource.NONE, 1),
            CatalogChange.newBuilder().setApplyTenant(request).build())
        .getApplied()
        .getAfter();
  }

  private static ApplyTenantRequest.Builder reader(String name) {
    return ApplyTenantRequest.newBuilder()
        .addUsers(UserRecord.newBuilder().setUsername(name).addRoles("reader"));
  }

  @Test
  void aDisabledUserStaysDisabledWhileItsRolesChange() {
    putDisabled("svc");

    UserRecord user = apply(reader("svc")).getUsers(0);

    assertThat(user.getDisabled()).isTrue();
    assertThat(user.getRolesList()).containsExactly("reader");
  }

  @Test
  void aUserIsEnabledByName() {
    putDisabled("svc");

    assertThat(apply(reader("svc").addEnabledUsers("svc")).getUsers(0).getDisabled()).isFalse();
  }

  @Test
  void theBlockOfAnIssuersUserIsNeitherShownNorPruned() {
    putDisabled("corp:ada");

    assertThat(apply(ApplyTenantRequest.newBuilder().setPrune(true)).getUsersList()).isEmpty();
    assertThat(catalog.get(CatalogKeys.user(TENANT_ID, "corp:ada"))).isPresent();
  }

  @Test
  void aLaterTenantOfTheSameNameHasAnotherTag() {
    String first = DefinitionTags.of(apply(ApplyTenantRequest.newBuilder()));
    catalog.put(
        CatalogKeys.tenant(TENANT),
        TenantRecord.newBuilder().setTenantId(TENANT_ID + 1).setName(TENANT).setShards(16).build());

    assertThat(DefinitionTags.of(apply(ApplyTenantRequest.newBuilder()))).isNotEqualTo(first);
  }

  @Test
  void anErrorNamesThePartOfTheDefinitionInItsFieldAndItsMessage() {
    ApplyTenantRequest.Builder request = reader("svc");
    request.getUsersBuilder(0).setRoles(0, "unknown");

    assertThatThrownBy(() -> apply(request))
        .hasMessageStartingWith("user svc: there is no role 'unknown'")
        .isInstanceOfSatisfying(
            QuorateException.class, e -> assertThat(e.field()).contains("definition.users[svc]"));
  }
}
