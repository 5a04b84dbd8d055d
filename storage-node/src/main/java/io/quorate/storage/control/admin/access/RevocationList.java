package io.quorate.storage.control.admin.access;

import io.quorate.internal.v1.RevocationRecord;
import io.quorate.model.access.Revocations;
import io.quorate.model.access.TokenClaims;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import java.util.List;

/**
 * Revoked sessions and API keys, pushed to all gateways and nodes, which reject their access
 * tokens. An entry is evicted when its last token has expired, so the list is short. Pure.
 */
public final class RevocationList {
  static final int ALL_GENERATIONS = Integer.MAX_VALUE;

  /** An access token's lifetime, plus two minutes for clock skew. */
  static final long RETENTION_MS = (TokenClaims.ACCESS_SECONDS + 120) * 1_000L;

  /** The entries that all tenants share, see {@link #requireRoom}. Administrators can exceed it. */
  static final int ROOM = 10_000;

  /** The entries that a tenant may have even if the others have filled the list. */
  private static final int GUARANTEED = 16;

  private static final int PRUNED_AT_ONCE = 1_000;

  private RevocationList() {}

  /**
   * Adds a revocation, unless all affected access tokens have expired.
   *
   * @param issuedAtMs when the last token was issued
   */
  static void add(Identity identity, String id, int belowGeneration, long issuedAtMs) {
    CatalogTransaction catalog = identity.catalog();
    if (issuedAtMs + RETENTION_MS <= catalog.time().earliestMs()) {
      return;
    }
    put(
        catalog,
        identity.tenantId(),
        id,
        belowGeneration,
        catalog.time().latestMs() + RETENTION_MS);
  }

  /** Revokes all tokens of a purged tenant, whose requests would otherwise seem worth a retry. */
  public static void addTenant(int tenantId, CatalogTransaction catalog) {
    prune(catalog);
    String id = Revocations.tenantId(tenantId);
    put(catalog, tenantId, id, ALL_GENERATIONS, catalog.time().latestMs() + RETENTION_MS);
  }

  /** Adds a revocation that is kept until the given time. */
  static void put(
      CatalogTransaction catalog, int tenantId, String id, int belowGeneration, long untilMs) {
    String name = CatalogKeys.revocation(id);
    catalog.put(
        name,
        RevocationRecord.newBuilder()
            .setSessionId(id)
            .setTenantId(tenantId)
            .setBelowGeneration(Math.max(below(catalog, id), belowGeneration))
            .setUntilMs(untilMs)
            .build());
  }

  /** The lowest generation of an id that is not revoked. */
  static int below(CatalogTransaction catalog, String id) {
    return catalog
        .get(CatalogKeys.revocation(id), RevocationRecord.parser())
        .map(RevocationRecord::getBelowGeneration)
        .orElse(0);
  }

  /** Evicts expired entries. */
  static void prune(CatalogTransaction catalog) {
    catalog.list(CatalogKeys.REVOCATIONS, ROOM, RevocationRecord.parser()).stream()
        .filter(record -> record.getUntilMs() <= catalog.time().earliestMs())
        .limit(PRUNED_AT_ONCE)
        .forEach(record -> catalog.delete(CatalogKeys.revocation(record.getSessionId())));
  }

  /**
   * Keeps users who repeatedly sign in and out from filling the list. A tenant may have as many
   * entries as remain free, so some always remain for another.
   *
   * @throws QuorateException OVERLOADED
   */
  static void requireRoom(Identity identity) {
    int tenantId = identity.tenantId();
    List<RevocationRecord> live =
        identity
            .catalog()
            .list(CatalogKeys.REVOCATIONS, 2 * ROOM, RevocationRecord.parser())
            .stream()
            .filter(record -> record.getUntilMs() > identity.nowMs())
            .toList();
    long own = live.stream().filter(record -> record.getTenantId() == tenantId).count();
    if (own >= Math.max(GUARANTEED, ROOM - live.size())) {
      throw ErrorCode.OVERLOADED.error(
          "too many sessions of this tenant were revoked in the last minutes; retry later");
    }
  }
}
