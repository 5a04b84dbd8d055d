package io.quorate.storage.control.admin.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.AuditRecord;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.ClusterRecord;
import io.quorate.internal.v1.CreateUserRequest;
import io.quorate.internal.v1.DeleteRoleRequest;
import io.quorate.internal.v1.GrantRecord;
import io.quorate.internal.v1.IdentityChange;
import io.quorate.internal.v1.PutRoleRequest;
import io.quorate.internal.v1.RoleRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.UserRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.control.admin.Administration;
import io.quorate.storage.control.admin.MapCatalog;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RoleChangesTest {
  private static final GrantRecord GRANT =
      GrantRecord.newBuilder()
          .setStart(ByteString.copyFromUtf8("a b"))
          .setEnd(ByteString.copyFromUtf8("a c"))
          .setRead(true)
          .build();

  private final Administration administration =
      new Administration(600_000, MasterKeySource.NONE, 1);
  private final MapCatalog catalog = new MapCatalog();

  @BeforeEach
  void thereAreTenants() {
    catalog.put(CatalogKeys.tenant("t"), tenant(2, "t", 16));
    catalog.put(CatalogKeys.tenant("system"), tenant(1, "system", 0));
  }

  @Test
  void aRoleIsMadeAndGivenOtherGrants() {
    RoleRecord made = put(role("r").setIsNew(true)).getRole();
    GrantRecord wider = GRANT.toBuilder().clearEnd().setWrite(true).build();
    RoleRecord changed = put(role("r").clearGrants().addGrants(wider)).getRole();

    assertThat(made.getGrantsList()).containsExactly(GRANT);
    assertThat(changed.getGrantsList()).containsExactly(wider);
    assertThat(catalog.get(CatalogKeys.role(2, "r")).orElseThrow().value())
        .isEqualTo(changed.toByteArray());
    assertThat(catalog.audit())
        .extracting(AuditRecord::getAction)
        .containsExactly("role.create", "role.update");
    assertThat(catalog.audit().get(0).getDetails(0).getValue()).isEqualTo("read prefix \"a%20b\"");
  }

  /** Nodes and gateways of other versions read these bytes. */
  @Test
  void golden() {
    RoleRecord made = put(role("r").setIsNew(true)).getRole();

    assertThat(HexFormat.of().formatHex(made.toByteArray()))
        .isEqualTo("08021201721a0c0a03612062120361206318012080d095ffbc31");
  }

  @Test
  void whatMakesNoSenseIsRefused() {
    put(role("r").setIsNew(true));

    refused(ErrorCode.CONFLICT, role("r").setIsNew(true));
    refused(ErrorCode.NOT_FOUND, role("other"));
    refused(ErrorCode.NOT_FOUND, role("x").setIsNew(true).setTenant("nowhere"));
    refused(ErrorCode.NOT_FOUND, role("x").setIsNew(true).setTenantId(9));
    refused(
        ErrorCode.INVALID_ARGUMENT, role("x").setIsNew(true).setTenant("system").setTenantId(1));
    refused(ErrorCode.INVALID_ARGUMENT, role("writer").setIsNew(true));
    refused(ErrorCode.INVALID_ARGUMENT, role("a/b").setIsNew(true));
    refused(ErrorCode.INVALID_ARGUMENT, role("x").setIsNew(true).clearGrants());
    refused(ErrorCode.INVALID_ARGUMENT, withGrant(GRANT.toBuilder().setRead(false)));
    refused(ErrorCode.INVALID_ARGUMENT, withGrant(GRANT.toBuilder().setEnd(GRANT.getStart())));
    refused(
        ErrorCode.KEY_TOO_LONG,
        withGrant(GRANT.toBuilder().clearEnd().setStart(ByteString.copyFrom(new byte[4_097]))));
  }

  @Test
  void theRolesOfATenantHaveABound() {
    fillUpWithLargeRoles();
  }

  private void fillUpWithLargeRoles() {
    GrantRecord large =
        GRANT.toBuilder().clearEnd().setStart(ByteString.copyFrom(new byte[2_000])).build();
    for (int i = 0; i < 4; i++) {
      put(role("r" + i).setIsNew(true).clearGrants().addGrants(large));
    }

    refused(ErrorCode.TOO_MANY_ROLES, role("r4").setIsNew(true).clearGrants().addGrants(large));
    put(role("r3").clearGrants().addGrants(large)); // its own bytes don't count twice
  }

  @Test
  void aTenantHoldsAThousandRolesWithTheLongestNames() {
    upgrade();
    fill(2, 999, 63);

    assertThat(put(plane(999, 63)).getRole().getName()).hasSize(63);
  }

  @Test
  void manyRolesWaitForTheUpgrade() {
    fill(2, 100, 36);

    assertThatThrownBy(() -> put(plane(100, 36))).hasMessageContaining("are upgraded");
  }

  @Test
  void largeRolesStayWithinTheAllowance() {
    upgrade();

    fillUpWithLargeRoles();
    put(plane(0, 36));
  }

  @Test
  void tinyRolesAreLimitedInNumber() {
    upgrade();
    fill(2, 2_047, 4);
    put(plane(2_047, 4));

    assertThatThrownBy(() -> put(plane(2_048, 4))).hasMessageContaining("256 KiB");
  }

  @Test
  void otherTenantsCanUseUpTheSharedBudgetButNotTheAllowance() {
    upgrade();
    for (int other = 10; other < 26; other++) {
      fill(other, 2_048, 4);
    }
    fill(2, 60, 36);
    put(plane(60, 36));

    assertThatThrownBy(() -> put(plane(61, 63))).hasMessageContaining("4 MiB");
  }

  @Test
  void aRoleCanShrinkInATenantThatIsOverItsLimit() {
    fill(2, 100, 36);

    assertThat(put(plane(0, 36).setIsNew(false).clearGrants().addGrants(GRANT)).getRole())
        .returns(List.of(GRANT), RoleRecord::getGrantsList);
  }

  private void upgrade() {
    catalog.put(
        CatalogKeys.CLUSTER,
        ClusterRecord.newBuilder().setFormatLevel(FormatLevel.FLEET.number()).build());
  }

  /** A new role with a prefix of its own name. */
  private static PutRoleRequest.Builder plane(int number, int nameLength) {
    String name = ("%0" + nameLength + "d").formatted(number);
    return role(name)
        .setIsNew(true)
        .setGrants(
            0,
            GRANT.toBuilder()
                .setStart(ByteString.copyFromUtf8("/" + name + "/"))
                .setEnd(ByteString.copyFromUtf8("/" + name + "0"))
                .setWrite(true));
  }

  private void fill(int tenantId, int count, int nameLength) {
    for (int i = 0; i < count; i++) {
      PutRoleRequest.Builder role = plane(i, nameLength);
      catalog.put(
          CatalogKeys.role(tenantId, role.getName()),
          RoleRecord.newBuilder()
              .setTenantId(tenantId)
              .setName(role.getName())
              .addAllGrants(role.getGrantsList())
              .setCreatedAtMs(MapCatalog.NOW_MS)
              .build());
    }
  }

  @Test
  void onlyARoleThatNobodyHasIsDeleted() {
    put(role("r").setIsNew(true));
    catalog.put(CatalogKeys.user(2, "ada"), user("ada", "r"));
    assertThatThrownBy(() -> delete("r")).satisfies(error -> hasCode(error, ErrorCode.ROLE_IN_USE));

    catalog.put(CatalogKeys.user(2, "ada"), user("ada", "reader"));
    delete("r");

    assertThat(catalog.get(CatalogKeys.role(2, "r"))).isEmpty();
    assertThatThrownBy(() -> delete("r")).satisfies(error -> hasCode(error, ErrorCode.NOT_FOUND));
  }

  @Test
  void usersCanHaveARoleThatTheirTenantHasMade() {
    assertThatThrownBy(() -> create("ada", "r"))
        .satisfies(error -> hasCode(error, ErrorCode.INVALID_ARGUMENT));
    put(role("r").setIsNew(true));

    create("ada", "r");

    assertThatThrownBy(() -> delete("r")).satisfies(error -> hasCode(error, ErrorCode.ROLE_IN_USE));
  }

  private void create(String username, String role) {
    CreateUserRequest user =
        CreateUserRequest.newBuilder().setUsername(username).addRoles(role).build();
    catalog.change(
        administration,
        CatalogChange.newBuilder()
            .setIdentity(IdentityChange.newBuilder().setTenant("t").setCreateUser(user))
            .build());
  }

  private static TenantRecord tenant(int id, String name, int shards) {
    return TenantRecord.newBuilder().setTenantId(id).setName(name).setShards(shards).build();
  }

  private static UserRecord user(String name, String role) {
    return UserRecord.newBuilder().setTenantId(2).setUsername(name).addRoles(role).build();
  }

  private static PutRoleRequest.Builder role(String name) {
    return PutRoleRequest.newBuilder().setTenant("t").setTenantId(2).setName(name).addGrants(GRANT);
  }

  private static PutRoleRequest.Builder withGrant(GrantRecord.Builder grant) {
    return role("x").setIsNew(true).clearGrants().addGrants(grant);
  }

  private CatalogChanged put(PutRoleRequest.Builder request) {
    return catalog.change(administration, CatalogChange.newBuilder().setPutRole(request).build());
  }

  private void delete(String name) {
    catalog.change(
        administration,
        CatalogChange.newBuilder()
            .setDeleteRole(
                DeleteRoleRequest.newBuilder().setTenant("t").setTenantId(2).setName(name))
            .build());
  }

  private void refused(ErrorCode code, PutRoleRequest.Builder request) {
    assertThatThrownBy(() -> put(request)).satisfies(error -> hasCode(error, code));
  }

  private static void hasCode(Throwable error, ErrorCode code) {
    assertThat(error)
        .isInstanceOfSatisfying(
            QuorateException.class, refusal -> assertThat(refusal.code()).isEqualTo(code));
  }
}
