package io.quorate.storage.control.admin.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.DeleteIssuerRequest;
import io.quorate.internal.v1.DeleteRoleRequest;
import io.quorate.internal.v1.IssuerRecord;
import io.quorate.internal.v1.PurgeTenantRequest;
import io.quorate.internal.v1.RoleRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.UpdateIssuerRequest;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.control.admin.Administration;
import io.quorate.storage.control.admin.MapCatalog;
import java.util.List;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class IssuersTest {
  private static final IssuerRecord CORP =
      IssuerRecord.newBuilder()
          .setName("corp")
          .setUrl("https://login.example.com/realms/corp")
          .setAudience("quorate")
          .setUsernameClaim("email")
          .addGrants(grant("a", "writer"))
          .addGrants(grant("system", "viewer"))
          .build();

  private final Administration administration =
      new Administration(600_000, MasterKeySource.NONE, 1);
  private final MapCatalog catalog = new MapCatalog();

  @BeforeEach
  void thereAreTenants() {
    catalog.put(CatalogKeys.tenant("system"), TenantRecord.newBuilder().setTenantId(1).build());
    catalog.put(CatalogKeys.tenant("a"), TenantRecord.newBuilder().setTenantId(7).build());
  }

  private static IssuerRecord.Grant.Builder grant(String tenant, String role) {
    return IssuerRecord.Grant.newBuilder()
        .setClaim("groups")
        .setValue("x")
        .setTenant(tenant)
        .addRoles(role);
  }

  private IssuerRecord put(IssuerRecord issuer) {
    return catalog
        .change(administration, CatalogChange.newBuilder().setPutIssuer(issuer).build())
        .getIssuer();
  }

  @Test
  void anOmittedNameClaimStaysAsItIs() {
    put(CORP);

    assertThat(put(CORP.toBuilder().clearUsernameClaim().build()).getUsernameClaim())
        .isEqualTo("email");
  }

  @Test
  void aGrantIsForTheTenantThatHasTheNameNow() {
    IssuerRecord made = put(CORP);
    assertThat(made.getGrants(0).getTenantId()).isEqualTo(7);
    assertThat(made.getCreatedAtMs()).isEqualTo(MapCatalog.NOW_MS);
    assertThat(put(CORP.toBuilder().setAudience("other").build()).getAudience()).isEqualTo("other");
    assertThat(catalog.audit().get(1).getAction()).isEqualTo("issuer.put");
  }

  @Test
  void whatCannotBeTrustedIsRefused() {
    for (IssuerRecord.Builder issuer :
        List.of(
            CORP.toBuilder().setName("../x"),
            CORP.toBuilder().setUrl("http://login.example.com"),
            CORP.toBuilder().setUrl("https://user@login.example.com"),
            CORP.toBuilder().setUrl("https://login.example.com/?q"),
            CORP.toBuilder().setUrl("https:///x"),
            CORP.toBuilder().setUrl("no url"),
            CORP.toBuilder().setAudience(""),
            CORP.toBuilder().addGrants(grant("nobody", "writer")),
            CORP.toBuilder().addGrants(grant("a", "admin")),
            CORP.toBuilder().addGrants(grant("system", "owner")),
            CORP.toBuilder().addGrants(grant("a", "writer").clearRoles()),
            CORP.toBuilder().addGrants(grant("a", "writer").setValue("")))) {
      assertThatThrownBy(() -> put(issuer.build()))
          .as(issuer.toString())
          .isInstanceOfSatisfying(
              QuorateException.class,
              refused -> assertThat(refused.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT));
    }
  }

  @Test
  void aRoleThatAnIssuerGivesStays() {
    catalog.put(
        CatalogKeys.tenant("a"), TenantRecord.newBuilder().setTenantId(7).setShards(1).build());
    catalog.put(CatalogKeys.role(7, "dev"), RoleRecord.newBuilder().setName("dev").build());
    put(CORP.toBuilder().addGrants(grant("a", "dev")).build());
    CatalogChange delete =
        CatalogChange.newBuilder()
            .setDeleteRole(
                DeleteRoleRequest.newBuilder().setTenant("a").setTenantId(7).setName("dev"))
            .build();
    assertThatThrownBy(() -> catalog.change(administration, delete))
        .isInstanceOfSatisfying(
            QuorateException.class,
            refused -> assertThat(refused.code()).isEqualTo(ErrorCode.ROLE_IN_USE));
  }

  @Test
  void oneThatIsDeletedIsGone() {
    put(CORP);
    CatalogChange delete =
        CatalogChange.newBuilder()
            .setDeleteIssuer(DeleteIssuerRequest.newBuilder().setName("corp"))
            .build();
    catalog.change(administration, delete);
    assertThat(catalog.get(CatalogKeys.issuer("corp"))).isEmpty();
    assertThatThrownBy(() -> catalog.change(administration, delete))
        .isInstanceOf(QuorateException.class);
  }

  private IssuerRecord update(UpdateIssuerRequest.Builder request) {
    return catalog
        .change(
            administration,
            CatalogChange.newBuilder().setUpdateIssuer(request.setName("corp")).build())
        .getIssuer();
  }

  private List<String> lastDetails() {
    return catalog.audit().get(catalog.audit().size() - 1).getDetailsList().stream()
        .map(detail -> detail.getName() + " " + detail.getValue())
        .toList();
  }

  @Test
  void anUpdateChangesOnlyWhatItNames() {
    put(CORP.toBuilder().setSingleSignOn(true).addScopes("groups").build());

    IssuerRecord updated =
        update(
            UpdateIssuerRequest.newBuilder()
                .setAudience("other")
                .addAddGrants(grant("a", "owner"))
                .addRemoveGrants(grant("a", "writer")));

    assertThat(updated.getSingleSignOn()).isTrue();
    assertThat(updated.getScopesList()).containsExactly("groups");
    assertThat(updated.getGrantsList())
        .extracting(grant -> grant.getTenant() + grant.getRolesList())
        .containsExactly("system[viewer]", "a[owner]");
    assertThat(lastDetails())
        .contains(
            "audience other",
            "old_audience quorate",
            "granted groups=x:a:owner",
            "revoked groups=x:a:writer");
  }

  @Test
  void removingAGrantThatDoesNotExistIsAnError() {
    put(CORP);
    for (IssuerRecord.Grant.Builder absent :
        List.of(grant("a", "owner"), grant("a", "writer").setValue("y"))) {
      assertThatThrownBy(() -> update(UpdateIssuerRequest.newBuilder().addRemoveGrants(absent)))
          .hasMessageContaining("has no grant");
    }
  }

  @Test
  void theAuditLogHasTheGrantsThatAReplacementRemoves() {
    put(CORP);
    put(CORP.toBuilder().clearGrants().build());
    assertThat(lastDetails())
        .contains("revoked groups=x:a:writer", "revoked groups=x:system:viewer");
  }

  @Test
  void aPurgeDeletesTheTenantsGrants() throws Exception {
    put(CORP);
    catalog.put(
        CatalogKeys.tenant("a"),
        TenantRecord.newBuilder().setTenantId(7).setName("a").setRemoveAtMs(1).build());

    catalog.change(
        administration,
        CatalogChange.newBuilder()
            .setPurgeTenant(PurgeTenantRequest.newBuilder().setName("a").setTenantId(7))
            .build());

    assertThat(
            IssuerRecord.parseFrom(catalog.get(CatalogKeys.issuer("corp")).orElseThrow().value())
                .getGrantsList())
        .extracting(IssuerRecord.Grant::getTenant)
        .containsExactly("system");
    assertThat(lastDetails()).contains("issuer corp", "revoked groups=x:a:writer");
  }

  @Test
  void aGrantThatAnEarlierVersionLeftBehindIsDroppedAndNotBoundAgain() {
    put(CORP);
    catalog.put(CatalogKeys.tenant("a"), TenantRecord.newBuilder().setTenantId(8).build());

    IssuerRecord updated =
        update(UpdateIssuerRequest.newBuilder().addAddGrants(grant("a", "reader")));

    assertThat(updated.getGrantsList())
        .extracting(grant -> grant.getTenantId() + "" + grant.getRolesList())
        .containsExactly("1[viewer]", "8[reader]");
  }

  @Test
  void eachOfTenThousandTenantsCanHaveAGrantOfAGroupId() {
    put(CORP);
    IntFunction<UpdateIssuerRequest.Builder> tenThousand =
        batch ->
            UpdateIssuerRequest.newBuilder()
                .addAllAddGrants(
                    IntStream.range(0, 10_000)
                        .mapToObj(i -> grant("a", "writer").setValue(new UUID(batch, i).toString()))
                        .map(IssuerRecord.Grant.Builder::build)
                        .toList());
    assertThat(update(tenThousand.apply(1)).getGrantsCount()).isEqualTo(10_002);
    assertThat(lastDetails())
        .hasSizeLessThan(2_000)
        .last()
        .asString()
        .startsWith("further_granted");

    assertThatThrownBy(() -> update(tenThousand.apply(2))).hasMessageContaining("1 MiB");
  }
}
