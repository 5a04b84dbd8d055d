package io.quorate.storage.control.admin.access;

import com.google.protobuf.MessageLite;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.IdentityChange;
import io.quorate.internal.v1.RoleRecord;
import io.quorate.internal.v1.UserRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.DefinitionTags;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Checks the {@code If-Match} of a change of a role, a user or a tenant's client CAs. Issuers,
 * schedules and definitions check their own. Pure.
 */
public final class ConditionalRights {
  private ConditionalRights() {}

  /**
   * Plans a change, and rejects it if its tag is outdated. A change without effect succeeds all the
   * same, because it may be the retry of one whose response was lost.
   */
  public static CatalogChanged apply(
      CatalogChange change, CatalogTransaction catalog, Supplier<CatalogChanged> plan) {
    Optional<? extends MessageLite> before =
        change.getIfMatch().isEmpty() ? Optional.empty() : tagged(change, catalog);
    // These changes create no rights where there are none, and fail by themselves.
    if (before.isEmpty()) {
      return plan.get();
    }
    CatalogChanged changed;
    try {
      changed = plan.get();
    } catch (QuorateException refused) {
      // An outdated view can be why the request is invalid, and its sender must then read again.
      DefinitionTags.require(change, before);
      throw refused;
    }
    if (!before.equals(tagged(change, catalog))) {
      DefinitionTags.require(change, before);
    }
    return changed;
  }

  /** What the tag of a change covers, with the transaction's writes; empty if it does not exist. */
  private static Optional<? extends MessageLite> tagged(
      CatalogChange change, CatalogTransaction catalog) {
    IdentityChange identity = change.getIdentity();
    if (change.hasPutRole()) {
      return role(change.getPutRole().getTenantId(), change.getPutRole().getName(), catalog);
    } else if (change.hasDeleteRole()) {
      return role(change.getDeleteRole().getTenantId(), change.getDeleteRole().getName(), catalog);
    } else if (identity.hasUpdateUser()) {
      return user(identity.getTenantId(), identity.getUpdateUser().getUsername(), catalog);
    } else if (identity.hasDeleteUser()) {
      return user(identity.getTenantId(), identity.getDeleteUser().getUsername(), catalog);
    } else if (change.getUpdateTenant().hasClientCas()) {
      return catalog.findTenant(change.getUpdateTenant().getName()).map(DefinitionTags::clientCas);
    }
    return Optional.empty();
  }

  private static Optional<RoleRecord> role(int tenantId, String name, CatalogTransaction catalog) {
    return catalog.get(CatalogKeys.role(tenantId, name), RoleRecord.parser());
  }

  private static Optional<UserRecord> user(int tenantId, String name, CatalogTransaction catalog) {
    return catalog
        .get(CatalogKeys.user(tenantId, name), UserRecord.parser())
        .map(DefinitionTags::rights);
  }
}
