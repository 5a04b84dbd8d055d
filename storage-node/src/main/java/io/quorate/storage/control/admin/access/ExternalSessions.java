package io.quorate.storage.control.admin.access;

import io.quorate.internal.v1.ExternalSession;
import io.quorate.internal.v1.IssuerRecord;
import io.quorate.internal.v1.IssuerRecord.Grant;
import io.quorate.internal.v1.SessionRecord;
import io.quorate.internal.v1.SessionRecordOrBuilder;
import io.quorate.internal.v1.StartSessionRequest;
import io.quorate.internal.v1.UserRecord;
import io.quorate.model.access.ExternalAccess;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.auth.Role;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import java.util.List;

/**
 * Sessions of single sign-on. Their users have records only while they are disabled: the name is
 * {@code issuer:name}, and the roles follow from the claims at the sign-in and the issuer's current
 * grants. Pure.
 */
final class ExternalSessions {
  private ExternalSessions() {}

  /**
   * Gives a session the roles that its user has now, and their basis. In a copy that the user has
   * restored, that is the role {@code owner} of the source.
   *
   * @return false if the user has none, is disabled, or the issuer has ended its sessions
   */
  static boolean deriveRoles(Identity identity, SessionRecord.Builder session) {
    CatalogTransaction catalog = identity.catalog();
    String username = session.getUsername();
    Identity grantedIn = identity;
    List<Grant> grants = granted(identity, session);
    List<String> roles = ExternalAccess.roles(grants);
    if (grants.isEmpty() && !isDisabled(identity, username)) {
      grantedIn = RestoredCopies.source(identity, username).orElse(identity);
      grants =
          granted(grantedIn, session).stream()
              .filter(grant -> grant.getRolesList().contains(Role.OWNER.id()))
              .toList();
      roles = grants.isEmpty() ? List.of() : List.of(Role.OWNER.id());
    }
    session.clearRoles().addAllRoles(roles);
    if (ExternalRevocations.isActive(catalog)) {
      int generation = catalog.cluster().getAccessGeneration();
      session.setBasis(ExternalAccess.basis(username, grantedIn.tenantId(), grants, generation));
    }
    return !roles.isEmpty();
  }

  private static List<Grant> granted(Identity identity, SessionRecordOrBuilder session) {
    CatalogTransaction catalog = identity.catalog();
    ExternalSession external = session.getExternal();
    int tenantId = identity.tenantId();
    if (isDisabled(identity, session.getUsername())
        || external.getGeneration()
            < RevocationList.below(catalog, ExternalAccess.sessionsId(external.getIssuer()))) {
      return List.of();
    }
    return catalog.get(CatalogKeys.issuer(external.getIssuer()), IssuerRecord.parser()).stream()
        .flatMap(issuer -> ExternalAccess.grants(issuer, external))
        .filter(grant -> grant.getTenantId() == tenantId)
        .toList();
  }

  private static boolean isDisabled(Identity identity, String username) {
    return identity.findUser(username).filter(UserRecord::getDisabled).isPresent();
  }

  /** Returns a new session, if the issuer's limit allows one. */
  static SessionRecord.Builder create(Identity identity, StartSessionRequest request) {
    String username = request.getUsername();
    if (isDisabled(identity, username)) {
      identity.catalog().detail("reason", "the user is disabled");
      throw ExternalAccess.disabled(username, identity.tenant());
    }
    SessionRecord.Builder session = Sessions.create(identity, user(identity, username), request);
    session.setExternal(
        request.getExternal().toBuilder()
            .setGeneration(identity.catalog().cluster().getAccessGeneration()));
    if (!deriveRoles(identity, session)) {
      throw Identity.unauthenticated();
    }
    SessionLimit.admit(identity, session);
    DisplayNames.learn(session, identity.catalog());
    return session;
  }

  /** An enabled user, for whom no record is stored. */
  static UserRecord user(Identity identity, String username) {
    return UserRecord.newBuilder().setTenantId(identity.tenantId()).setUsername(username).build();
  }
}
