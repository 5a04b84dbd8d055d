package io.quorate.storage.control.admin.access;

import com.google.protobuf.MessageLite;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.ChangeVersionRuleRequest;
import io.quorate.internal.v1.IdentityChange;
import io.quorate.internal.v1.RoleRecord;
import io.quorate.internal.v1.UserRecord;
import io.quorate.model.access.Principal;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.DefinitionTags;
import io.quorate.model.catalog.SharedCas;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Checks the conditions of a change of a role, a user, client CAs, a tenant's settings, a version
 * rule or the leader zones. Issuers, schedules and definitions check their own. Pure.
 */
public final class ConditionalRights {
  private ConditionalRights() {}

  /**
   * Plans a change, and rejects it if its tag is outdated. A change without effect succeeds all the
   * same, because it may be the retry of one whose response was lost.
   */
  public static CatalogChanged apply(
      CatalogChange change, CatalogTransaction catalog, Supplier<CatalogChanged> plan) {
    if (change.getIfMatch().isEmpty() && !change.getIfAbsent()) {
      return plan.get();
    }
    Optional<? extends MessageLite> before = tagged(change, catalog);
    // The other changes create no rights where there are none, and fail by themselves.
    if (before.isEmpty() && !change.getSharedCa().hasPut() && !change.hasChangeVersionRule()) {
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
    } else if (change.hasUpdateTenant()) {
      return catalog.findTenant(change.getUpdateTenant().getName()).map(DefinitionTags::settings);
    } else if (change.getSharedCa().hasPut()) {
      return SharedCas.of(catalog.tenant(Principal.SYSTEM_TENANT))
          .find(change.getSharedCa().getName());
    } else if (change.hasChangeVersionRule()) {
      ChangeVersionRuleRequest wanted = change.getChangeVersionRule();
      return catalog.findTenant(wanted.getTenant()).stream()
          .flatMap(tenant -> tenant.getVersionRulesList().stream())
          .filter(rule -> rule.getPrefix().equals(wanted.getPrefix()))
          .findFirst();
    } else if (change.hasSetLeaderZones()) {
      return Optional.of(DefinitionTags.leaderZones(catalog.cluster()));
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
