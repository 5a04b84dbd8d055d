package io.quorate.storage.control.admin.access;

import io.quorate.internal.v1.ClusterRecord;
import io.quorate.internal.v1.IssuerRecord;
import io.quorate.model.access.ExternalAccess;
import io.quorate.model.access.Principal;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.IssuerRecords;
import io.quorate.model.catalog.TenantDirectory;
import io.quorate.storage.cluster.catalog.CounterFloors;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import io.quorate.storage.control.admin.transaction.FormatLevels;
import java.util.List;
import java.util.stream.Stream;

/**
 * Revokes the tokens and sessions of issuers' users without listing them, as {@link ExternalAccess}
 * describes. Pure.
 */
public final class ExternalRevocations {
  /** A change that needs more revocations revokes all access tokens of the issuer instead. */
  static final int MAX_IDS = 200;

  private ExternalRevocations() {}

  /** An earlier leader would renew sessions without updating their basis. */
  static boolean isActive(CatalogTransaction catalog) {
    return FormatLevels.isActive(FormatLevel.ACCESS_CONTROL, catalog);
  }

  /** Follows a change of an issuer. One that does not exist is the default instance. */
  static void issuerChanged(IssuerRecord before, IssuerRecord after, CatalogTransaction catalog) {
    String issuer = before.getName();
    if (issuer.isEmpty() || !isActive(catalog)) {
      return;
    }
    RevocationList.prune(catalog);
    List<String> all = List.of(ExternalAccess.tokensId(issuer));
    if (!before.getUrl().equals(after.getUrl())
        || !before.getAudience().equals(after.getAudience())
        || !before.getUsernameClaim().equals(after.getUsernameClaim())
        || (before.getSingleSignOn() && !after.getSingleSignOn())) {
      revoke(all, Principal.SYSTEM_TENANT_ID, 0, catalog);
      revoke(
          List.of(ExternalAccess.sessionsId(issuer)),
          Principal.SYSTEM_TENANT_ID,
          Sessions.SESSION_MS,
          catalog);
      return;
    }
    TenantDirectory tenants = catalog.placement();
    List<String> lost =
        IssuerRecords.missing(before, after).stream()
            .filter(grant -> tenants.find(grant.getTenantId()).isPresent())
            .flatMap(grant ->
                Stream.of(
                    ExternalAccess.grantId(issuer, grant),
                    ExternalAccess.anyGrantId(issuer, grant.getTenantId())))
            .distinct()
            .toList();
    if (!lost.isEmpty()) {
      revoke(lost.size() > MAX_IDS ? all : lost, Principal.SYSTEM_TENANT_ID, 0, catalog);
    }
  }

  /**
   * Raises the generation above that of any token from a lost history, so that it can be revoked.
   */
  public static void catalogWentBack(CatalogTransaction catalog) {
    ClusterRecord cluster = catalog.cluster();
    int generation = CounterFloors.tenantId(cluster.getAccessGeneration(), catalog.nowMs());
    catalog.put(CatalogKeys.CLUSTER, cluster.toBuilder().setAccessGeneration(generation).build());
  }

  /** Revokes the access tokens that a user has in the tenant and in its restored copies. */
  static void revokeUser(Identity identity, String username) {
    int tenantId = identity.tenantId();
    revoke(List.of(ExternalAccess.userId(tenantId, username)), tenantId, 0, identity.catalog());
  }

  /**
   * @param longerMs how much longer than an access token the revoked things can last
   */
  private static void revoke(
      List<String> ids, int tenantId, long longerMs, CatalogTransaction catalog) {
    ClusterRecord cluster = catalog.cluster();
    int generation = cluster.getAccessGeneration() + 1;
    catalog.put(CatalogKeys.CLUSTER, cluster.toBuilder().setAccessGeneration(generation).build());
    long untilMs = catalog.time().latestMs() + RevocationList.RETENTION_MS + longerMs;
    ids.forEach(id -> RevocationList.put(catalog, tenantId, id, generation, untilMs));
  }
}
