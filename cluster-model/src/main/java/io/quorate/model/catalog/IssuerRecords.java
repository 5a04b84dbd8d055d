package io.quorate.model.catalog;

import io.quorate.internal.v1.IssuerRecord;
import io.quorate.internal.v1.IssuerRecord.Grant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;

/** Queries on the grants of issuers. Pure. */
public final class IssuerRecords {
  private IssuerRecords() {}

  /** An issuer with only the grants of some tenants. */
  public static IssuerRecord only(IssuerRecord issuer, IntPredicate tenantIds) {
    return issuer.toBuilder()
        .clearGrants()
        .addAllGrants(
            issuer.getGrantsList().stream()
                .filter(grant -> tenantIds.test(grant.getTenantId()))
                .toList())
        .build();
  }

  /** The roles that the first issuer grants and the second does not, with one grant for each. */
  public static List<Grant> missing(IssuerRecord from, IssuerRecord in) {
    Set<GrantedRole> seen = new HashSet<>();
    for (Grant grant : in.getGrantsList()) {
      grant.getRolesList().forEach(role -> seen.add(new GrantedRole(grant, role)));
    }
    List<Grant> missing = new ArrayList<>();
    for (Grant grant : from.getGrantsList()) {
      for (String role : grant.getRolesList()) {
        if (seen.add(new GrantedRole(grant, role))) {
          missing.add(grant.toBuilder().clearRoles().addRoles(role).build());
        }
      }
    }
    return List.copyOf(missing);
  }

  /** A key that is cheaper to build and to hash than a protobuf message. */
  private record GrantedRole(String claim, String value, String tenant, int tenantId, String role) {
    GrantedRole(Grant grant, String role) {
      this(grant.getClaim(), grant.getValue(), grant.getTenant(), grant.getTenantId(), role);
    }
  }
}
