package io.quorate.gateway.fake;

import io.quorate.gateway.routing.CatalogSource;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.TokenBasis;
import io.quorate.model.access.DataRights;
import io.quorate.model.access.Principal;
import io.quorate.proto.auth.Role;
import java.util.List;
import java.util.Set;

/** A catalog that stays as it is, led by n1; and callers. */
public record TestCatalogs(CatalogView current) implements CatalogSource {

  public static CatalogView view(TenantRecord... tenants) {
    return CatalogView.newBuilder()
        .addGroups(GroupRecord.newBuilder().setGroupId("meta").addReplicas("n1"))
        .addAllTenants(List.of(tenants))
        .build();
  }

  public static Principal principal(int tenantId, String tenant, Set<Role> roles) {
    return principal("u", tenantId, tenant, roles, Long.MAX_VALUE, "k", "s", 1);
  }

  @Override
  public void suspectStale() {}

  /** Returns a caller with built-in roles only. */
  public static Principal principal(
      String subject,
      int tenantId,
      String tenant,
      Set<Role> roles,
      long expiresAtSeconds,
      String keyId,
      String sessionId,
      int generation) {
    return new Principal(
        subject,
        tenantId,
        tenant,
        roles,
        Set.of(),
        DataRights.of(roles, List.of()),
        expiresAtSeconds,
        keyId,
        sessionId,
        generation,
        TokenBasis.getDefaultInstance());
  }
}
