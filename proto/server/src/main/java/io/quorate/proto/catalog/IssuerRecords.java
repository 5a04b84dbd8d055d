package io.quorate.proto.catalog;

import io.quorate.internal.v1.IssuerRecord;
import io.quorate.internal.v1.IssuerRecord.Grant;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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
    Set<Grant> kept = singleRoles(in).collect(Collectors.toSet());
    return singleRoles(from).filter(grant -> !kept.contains(grant)).distinct().toList();
  }

  private static Stream<Grant> singleRoles(IssuerRecord issuer) {
    return issuer.getGrantsList().stream()
        .flatMap(
            grant ->
                grant.getRolesList().stream()
                    .map(role -> grant.toBuilder().clearRoles().addRoles(role).build()));
  }
}
