package io.quorate.storage.control.admin.access;

import io.quorate.internal.v1.Actor;
import io.quorate.internal.v1.AuditEvent;
import io.quorate.internal.v1.DisplayNameBucket;
import io.quorate.internal.v1.SessionRecordOrBuilder;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.access.ExternalAccess;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.storage.control.admin.transaction.CatalogReader;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import io.quorate.storage.control.admin.transaction.FormatLevels;

/**
 * The display names of issuers' users, which outlast their sessions because authors of keys do. A
 * tenant has a fixed number of hash buckets, and a full one evicts the user whose sign-in is the
 * oldest. Users may choose these names, so no decision depends on them. Pure.
 */
public final class DisplayNames {
  static final int BUCKET_SIZE = 32;

  private DisplayNames() {}

  /**
   * Adds the display name to an actor, for the audit log. A concurrent change of the name needs no
   * guard.
   */
  public static Actor named(Actor actor, CatalogReader reader) {
    if (!ExternalAccess.isUser(actor.getSubject()) || !actor.getDisplayName().isEmpty()) {
      return actor;
    }
    return reader
        .get(CatalogKeys.tenant(actor.getTenant()))
        .map(tenant -> tenant.parse(TenantRecord.parser()).getTenantId())
        .flatMap(tenantId -> reader.get(CatalogKeys.displayNames(tenantId, actor.getSubject())))
        .map(bucket ->
            ExternalAccess.displayName(
                bucket.parse(DisplayNameBucket.parser()), actor.getSubject()))
        .map(name -> actor.toBuilder().setDisplayName(name).build())
        .orElse(actor);
  }

  /** Stores the name from the event of a token exchange, which starts no session. */
  public static void learn(AuditEvent event, CatalogTransaction catalog) {
    Actor actor = event.getActor();
    if (!actor.getDisplayName().isEmpty()) {
      catalog
          .findTenant(actor.getTenant())
          .ifPresent(tenant ->
              put(tenant.getTenantId(), actor.getSubject(), actor.getDisplayName(), catalog));
    }
  }

  /**
   * Stores the name of a new session, or removes the user's earlier name if the session has none.
   */
  static void learn(SessionRecordOrBuilder session, CatalogTransaction catalog) {
    String name = session.getExternal().getDisplayName();
    catalog.audit().getActorBuilder().setDisplayName(name);
    put(session.getTenantId(), session.getUsername(), name, catalog);
  }

  private static void put(int tenantId, String username, String name, CatalogTransaction catalog) {
    // A leader of an earlier version would not purge these records with their tenant.
    if (!FormatLevels.isActive(FormatLevel.LONG_RUNNING, catalog)) {
      return;
    }
    String key = CatalogKeys.displayNames(tenantId, username);
    DisplayNameBucket before =
        catalog.get(key, DisplayNameBucket.parser()).orElse(DisplayNameBucket.getDefaultInstance());
    DisplayNameBucket.Builder after = DisplayNameBucket.newBuilder();
    if (!name.isEmpty()) {
      after.addEntriesBuilder().setUsername(username).setDisplayName(name);
    }
    before.getEntriesList().stream()
        .filter(entry -> !entry.getUsername().equals(username))
        .limit(BUCKET_SIZE - after.getEntriesCount())
        .forEach(after::addEntries);
    if (!after.build().equals(before)) {
      catalog.put(key, after.build());
    }
  }
}
