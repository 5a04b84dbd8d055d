package io.quorate.storage.control.admin.access;

import static io.quorate.storage.control.admin.transaction.AdminErrors.checkArgument;
import static io.quorate.storage.control.admin.transaction.AdminErrors.notFound;

import io.quorate.internal.v1.Actor;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.UpdateUserRequest;
import io.quorate.internal.v1.UserRecord;
import io.quorate.model.access.ExternalAccess;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.proto.op.Limits;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import io.quorate.storage.control.admin.transaction.FormatLevels;
import java.util.Optional;

/**
 * Disables and enables users of issuers in one tenant. Such a user has a record only while it is
 * disabled. The record outlasts the issuer, so that creating that again lifts no block. Pure.
 */
final class ExternalUsers {
  private ExternalUsers() {}

  static UserRecord update(Identity identity, UpdateUserRequest request) {
    String username = request.getUsername();
    CatalogTransaction catalog = identity.catalog();
    FormatLevels.require(FormatLevel.ACCESS_CONTROL, "disabling an issuer's user", catalog);
    checkArgument(
        !request.hasRoles(),
        "the roles of an issuer's user come from grants; `quorate user grants` lists them");
    Optional<UserRecord> current = identity.findUser(username);
    boolean disabled = request.hasDisabled() ? request.getDisabled() : current.isPresent();
    catalog.change("disabled", Boolean.toString(current.isPresent()), Boolean.toString(disabled));
    if (disabled) {
      return current.orElseGet(() -> disable(identity, username));
    }
    if (current.isEmpty()) {
      requireIssuer(username, catalog);
    }
    catalog.delete(CatalogKeys.user(identity.tenantId(), username));
    return ExternalSessions.user(identity, username);
  }

  private static UserRecord disable(Identity identity, String username) {
    CatalogTransaction catalog = identity.catalog();
    requireIssuer(username, catalog);
    String name = username.substring(username.indexOf(':') + 1);
    checkArgument(
        !name.isBlank()
            && username.length() <= Limits.MAX_USERNAME_LENGTH
            && name.chars().noneMatch(Character::isISOControl),
        "invalid user name: it must be ISSUER:NAME, as `quorate session list` shows it");
    UserChanges.requireRoom(identity);
    UserRecord user =
        ExternalSessions.user(identity, username).toBuilder()
            .setDisabled(true)
            .setCreatedAtMs(identity.nowMs())
            .build();
    identity.put(user);
    Sessions.endAll(identity, username);
    for (TenantRecord copy : RestoredCopies.of(identity, username)) {
      Identity.change(copy, catalog, there -> Sessions.endAll(there, username));
    }
    ExternalRevocations.revokeUser(identity, username);
    return user;
  }

  /**
   * Rejects a change by a blocked user, whose token works until the revocation arrives, or longer
   * if an earlier gateway has issued it.
   */
  static void requireEnabledActor(Identity identity) {
    Actor actor = identity.catalog().actor();
    if (actor.getTenant().equals(identity.tenant())
        && ExternalAccess.isUser(actor.getSubject())
        && identity.findUser(actor.getSubject()).isPresent()) {
      throw ExternalAccess.disabled(actor.getSubject(), identity.tenant());
    }
  }

  /** A misspelt issuer would otherwise look like a success. */
  private static void requireIssuer(String username, CatalogTransaction catalog) {
    String issuer = ExternalAccess.issuerOf(username);
    if (catalog.getBytes(CatalogKeys.issuer(issuer)).isEmpty()) {
      throw notFound("there is no such user, and no issuer " + issuer);
    }
  }
}
