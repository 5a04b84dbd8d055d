package io.quorate.storage.control.admin.access;

import io.quorate.internal.v1.DeletedUsers;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.UserRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.storage.control.admin.transaction.FormatLevels;

/**
 * Ends the rights of users' client certificates. A certificate names its user only by name, and any
 * authority can have issued it. So a user who takes the name of a deleted one rejects the
 * certificates whose validity began before that deletion. Pure.
 */
final class UserCertificates {
  static final int MAX_DELETED = 1_000;

  /** The resolution of a certificate's times. */
  private static final long SECOND_MS = 1_000;

  private UserCertificates() {}

  /** Makes gateways read a user again, whom they cache for certificates. */
  static void revoke(Identity identity, String username) {
    TenantRecord tenant = identity.catalog().tenant(identity.tenant());
    if (tenant.getClientCasCount() + tenant.getCaBindingsCount() > 0
        && ExternalRevocations.isActive(identity.catalog())) {
      RevocationList.prune(identity.catalog());
      ExternalRevocations.revokeUser(identity, username);
    }
  }

  /** The earliest start of a certificate for a new user of this name; 0 if any is accepted. */
  static long acceptedFromMs(Identity identity, String username) {
    DeletedUsers deleted = read(identity);
    return deleted.getEntriesList().reversed().stream()
        .filter(entry -> entry.getUsername().equals(username))
        .findFirst()
        .map(DeletedUsers.Entry::getCertificatesFromMs)
        .orElse(deleted.getCertificatesFromMs());
  }

  /** Permanently revokes a user's certificates. An evicted deletion applies to all names. */
  static void deleted(Identity identity, UserRecord user) {
    revoke(identity, user.getUsername());
    if (!FormatLevels.isActive(FormatLevel.SAFE_DEFAULTS, identity.catalog())) {
      return;
    }
    // A certificate of this user can begin as late as its own limit, which may be in the future.
    long lastMs = Math.max(identity.nowMs(), user.getCertificatesFromMs());
    DeletedUsers.Builder deleted = read(identity).toBuilder();
    deleted
        .addEntriesBuilder()
        .setUsername(user.getUsername())
        .setCertificatesFromMs((lastMs / SECOND_MS + 1) * SECOND_MS);
    if (deleted.getEntriesCount() > MAX_DELETED) {
      long evictedMs = deleted.getEntries(0).getCertificatesFromMs();
      deleted
          .setCertificatesFromMs(Math.max(deleted.getCertificatesFromMs(), evictedMs))
          .removeEntries(0);
    }
    identity.catalog().put(CatalogKeys.deletedUsers(identity.tenantId()), deleted.build());
  }

  private static DeletedUsers read(Identity identity) {
    return identity
        .catalog()
        .get(CatalogKeys.deletedUsers(identity.tenantId()), DeletedUsers.parser())
        .orElse(DeletedUsers.getDefaultInstance());
  }
}
