package io.quorate.storage.admin;

import io.quorate.internal.v1.ExternalSession;
import io.quorate.internal.v1.IssuerRecord;
import io.quorate.internal.v1.SessionRecord;
import io.quorate.internal.v1.StartSessionRequest;
import io.quorate.internal.v1.UserRecord;
import io.quorate.proto.catalog.CatalogKeys;
import java.util.List;
import java.util.Optional;

/**
 * Sessions of single sign-on. Their users have no records: the name is {@code issuer:name}, and the
 * roles follow from the claims at the sign-in and the issuer's current grants. Pure.
 */
final class ExternalSessions {
  private ExternalSessions() {}

  static boolean isUser(String username) {
    return username.indexOf(':') > 0;
  }

  /** The user as the issuer's grants define it; empty if they give it no role. */
  static Optional<UserRecord> user(Identity identity, String username, ExternalSession external) {
    int tenantId = identity.tenantId();
    List<String> roles =
        identity
            .catalog()
            .get(CatalogKeys.issuer(external.getIssuer()), IssuerRecord.parser())
            .filter(
                issuer ->
                    issuer.getSingleSignOn()
                        && issuer.getUrl().equals(external.getUrl())
                        && issuer.getAudience().equals(external.getAudience()))
            .stream()
            .flatMap(issuer -> issuer.getGrantsList().stream())
            .filter(grant -> grant.getTenantId() == tenantId)
            .filter(
                grant ->
                    external.getClaimsList().stream()
                        .anyMatch(
                            claim ->
                                claim.getName().equals(grant.getClaim())
                                    && claim.getValue().equals(grant.getValue())))
            .flatMap(grant -> grant.getRolesList().stream())
            .distinct()
            .sorted()
            .toList();
    return roles.isEmpty()
        ? Optional.empty()
        : Optional.of(
            UserRecord.newBuilder()
                .setTenantId(tenantId)
                .setUsername(username)
                .addAllRoles(roles)
                .build());
  }

  /** Returns a new session, if the issuer's limit allows one. */
  static SessionRecord.Builder create(Identity identity, StartSessionRequest request) {
    ExternalSession external = request.getExternal();
    UserRecord user =
        user(identity, request.getUsername(), external).orElseThrow(Identity::unauthenticated);
    SessionRecord.Builder session = Sessions.create(identity, user, request).setExternal(external);
    SessionLimit.admit(identity, session);
    return session;
  }
}
