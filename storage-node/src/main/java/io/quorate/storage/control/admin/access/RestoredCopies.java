package io.quorate.storage.control.admin.access;

import static io.quorate.storage.control.admin.transaction.AdminErrors.conflict;

import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.UserRecord;
import io.quorate.model.access.ExternalAccess;
import io.quorate.model.access.Principal;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.proto.auth.Role;
import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import io.quorate.storage.control.admin.transaction.FormatLevels;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Tenants that owners have restored from their backups. A copy is for the user who restored it, and
 * only while that user owns the source.
 *
 * <p>An issuer's user has no record in the copy, and can't create users there, so each renewal
 * checks the source's grants. A local user's record is copied with its password. Such a user can
 * add users and keys that the source's other owners don't see, so the whole copy is deleted when
 * that user loses the source. Staff can undelete it until it expires. Pure.
 */
public final class RestoredCopies {
  public static final long KEPT_MS = TimeUnit.DAYS.toMillis(7);

  private RestoredCopies() {}

  /** Gives a new copy the source tenant's limits, and an expiry time. */
  public static void limit(
      TenantRecord source, TenantRecord.Builder copy, CatalogTransaction catalog, int most) {
    if (!catalog.actor().getTenant().equals(source.getName()) || source.getRestoredBy() != 0) {
      throw conflict(
          "owners can restore only their own tenant, and not one that is a restored copy");
    }
    if (source.getSuspended() || source.getRemoveAtMs() > 0) {
      throw ErrorCode.TENANT_SUSPENDED.error("owners can't restore a suspended or deleted tenant");
    }
    // Closed copies count too. Owners can cause them, and their data stays.
    long kept =
        catalog.tenants().stream()
            .filter(tenant -> tenant.getRestoredBy() == source.getTenantId())
            .filter(tenant ->
                tenant.getRemoveAtMs() == 0 || tenant.getRemoveAtMs() == tenant.getExpiresAtMs())
            .count();
    if (kept >= most) {
      throw conflict(
          "owners are limited to %s restored tenants, each kept for a week: ask an operator to delete one"
              .formatted(most));
    }
    copy.setRestoredBy(source.getTenantId())
        .setExpiresAtMs(catalog.time().latestMs() + KEPT_MS)
        .setStorageQuota(source.getStorageQuota())
        .setRates(source.getRates());
  }

  /** Lets the restoring owner into a new copy. */
  public static void admitOwner(
      TenantRecord source, TenantRecord.Builder copy, CatalogTransaction catalog) {
    String owner = catalog.actor().getSubject();
    copy.setRestoredFor(owner);
    if (ExternalAccess.isUser(owner)) {
      FormatLevels.require(FormatLevel.ACCESS_CONTROL, "a copy for an issuer's user", catalog);
      return;
    }
    // The token may have been verified just before its user lost the role.
    UserRecord user =
        catalog
            .get(CatalogKeys.user(source.getTenantId(), owner), UserRecord.parser())
            .filter(RestoredCopies::owns)
            .orElseThrow(() -> conflict(owner + " is no longer an owner of the tenant"));
    catalog.put(
        CatalogKeys.user(copy.getTenantId(), owner),
        user.toBuilder().setTenantId(copy.getTenantId()).build());
  }

  static boolean owns(UserRecord user) {
    return !user.getDisabled() && user.getRolesList().contains(Role.OWNER.id());
  }

  /** The source of a copy that this user has restored; empty for other tenants and users. */
  static Optional<Identity> source(Identity copy, String username) {
    TenantRecord tenant = copy.catalog().tenant(copy.tenant());
    return tenant.getRestoredFor().equals(username)
        ? copy.catalog()
            .findTenant(tenant.getRestoredBy())
            .filter(source -> source.getRemoveAtMs() == 0)
            .map(source -> new Identity(source, copy.catalog()))
        : Optional.empty();
  }

  /** Whether a user of the source has restored this copy. */
  private static boolean isOf(TenantRecord copy, Identity source, String username) {
    if (copy.getRestoredBy() != source.tenantId()) {
      return false;
    }
    if (!copy.getRestoredFor().isEmpty()) {
      return copy.getRestoredFor().equals(username);
    }
    // Earlier versions stored no name, but a copied record has its original's creation time.
    Optional<Long> copied =
        source
            .catalog()
            .get(CatalogKeys.user(copy.getTenantId(), username), UserRecord.parser())
            .map(UserRecord::getCreatedAtMs);
    return copied.isPresent()
        && copied.equals(source.findUser(username).map(UserRecord::getCreatedAtMs));
  }

  /** The copies that a user has restored, also the deleted ones. */
  static List<TenantRecord> of(Identity source, String username) {
    return all(source.tenantId(), source.catalog())
        .filter(copy -> isOf(copy, source, username))
        .toList();
  }

  private static Stream<TenantRecord> all(int sourceId, CatalogTransaction catalog) {
    return catalog.placement().view().getTenantsList().stream()
        .filter(copy -> copy.getRestoredBy() == sourceId)
        .flatMap(copy -> catalog.findTenant(copy.getName()).stream());
  }

  /** Deletes the copies of a local user, and that user in them. */
  static void close(Identity source, String username) {
    for (TenantRecord copy : of(source, username)) {
      Identity.change(copy, source.catalog(), identity -> UserChanges.remove(identity, username));
      close(copy, source.catalog());
    }
  }

  /** Deletes all copies of a tenant that is deleted. */
  public static void closeAll(TenantRecord source, CatalogTransaction catalog) {
    all(source.getTenantId(), catalog).toList().forEach(copy -> close(copy, catalog));
  }

  private static void close(TenantRecord copy, CatalogTransaction catalog) {
    if (copy.getRemoveAtMs() == 0) {
      catalog.detail("deleted_copy", copy.getName());
      catalog.put(copy.toBuilder().setRemoveAtMs(copy.getExpiresAtMs()).build());
    }
  }

  /** Rejects a new user in the copy of an issuer's user, unless staff create it. */
  static void requireMayAddUsers(Identity identity) {
    CatalogTransaction catalog = identity.catalog();
    if (ExternalAccess.isUser(catalog.tenant(identity.tenant()).getRestoredFor())
        && !catalog.actor().getTenant().equals(Principal.SYSTEM_TENANT)) {
      throw conflict(
          "this copy is only for the user who has restored it; ask an operator to add users");
    }
  }
}
