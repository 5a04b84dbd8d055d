package io.quorate.gateway.auth;

import io.quorate.gateway.audit.AuditTrail;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.issuer.ExternalIdentity;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.TokenBasis;
import io.quorate.internal.v1.UserRecord;
import io.quorate.model.access.ExternalAccess;
import io.vertx.core.Future;

/**
 * Rejects the token exchange of a disabled user, and gives other exchanged tokens their basis.
 *
 * @param generation the cluster's access generation. It is read before the grants and the user, so
 *     that a change in between revokes the token.
 */
record ExchangeCheck(CatalogClient catalog, int generation) {
  /** Call it before the grants are read. */
  static ExchangeCheck begin(CatalogClient catalog, CatalogView view) {
    return new ExchangeCheck(catalog, view.getCluster().getAccessGeneration());
  }

  Future<ExternalIdentity> requireEnabled(ExternalIdentity user) {
    String tenant = user.tenant().getName();
    return catalog
        .user(tenant, user.username())
        // As earlier versions, which needed the catalog only for the audit line.
        .recover(failure -> Future.failedFuture(AuditTrail.unavailable(failure)))
        .map(record -> {
          if (record.filter(UserRecord::getDisabled).isPresent()) {
            throw ExternalAccess.disabled(user.username(), tenant);
          }
          return user;
        });
  }

  TokenBasis basisOf(ExternalIdentity user) {
    int tenantId = user.tenant().getTenantId();
    return ExternalAccess.basis(user.username(), tenantId, user.grants(), generation);
  }
}
