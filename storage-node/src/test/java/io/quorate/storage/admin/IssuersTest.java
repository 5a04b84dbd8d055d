package io.quorate.storage.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.DeleteIssuerRequest;
import io.quorate.internal.v1.DeleteRoleRequest;
import io.quorate.internal.v1.IssuerRecord;
import io.quorate.internal.v1.RoleRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.proto.catalog.CatalogKeys;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.secret.MasterKeySource;
import java.util.List;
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
}
