package io.quorate.storage.admin;

import io.quorate.internal.v1.RevocationRecord;
import io.quorate.proto.auth.TokenClaims;
import io.quorate.proto.catalog.CatalogKeys;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;

/**
 * Revoked sessions and API keys, pushed to all gateways and nodes, which reject their access
 * tokens. An entry is evicted when its last token has expired, so the list is short. Pure.
 */
final class RevocationList {
  static final int ALL_GENERATIONS = Integer.MAX_VALUE;

  /** An access token's lifetime, plus two minutes for clock skew. */
  static final long RETENTION_MS = (TokenClaims.ACCESS_SECONDS + 120) * 1_000L;

  /** At this size, users can't end their own sessions; user administrators still can. */
  static final int ROOM = 10_000;

  private static final int PRUNED_AT_ONCE = 1_000;

  private RevocationList() {}

  /**
   * Adds a revocation, unless all affected access tokens have expired.
   *
   * @param issuedAtMs when the last token was issued
   */
  static void add(CatalogTransaction catalog, String id, int belowGeneration, long issuedAtMs) {
    if (issuedAtMs + RETENTION_MS <= catalog.nowMs()) {
      return;
    }
    String name = CatalogKeys.revocation(id);
    int known =
        catalog
            .get(name, RevocationRecord.parser())
            .map(RevocationRecord::getBelowGeneration)
            .orElse(0);
    catalog.put(
        name,
        RevocationRecord.newBuilder()
            .setSessionId(id)
            .setBelowGeneration(Math.max(known, belowGeneration))
            .setUntilMs(catalog.nowMs() + RETENTION_MS)
            .build());
  }

  /** Evicts expired entries. */
  static void prune(CatalogTransaction catalog) {
    catalog.list(CatalogKeys.REVOCATIONS, ROOM, RevocationRecord.parser()).stream()
        .filter(record -> record.getUntilMs() <= catalog.nowMs())
        .limit(PRUNED_AT_ONCE)
        .forEach(record -> catalog.delete(CatalogKeys.revocation(record.getSessionId())));
  }

  /**
   * Keeps users who repeatedly sign in and out from filling the list.
   *
   * @throws QuorateException OVERLOADED
   */
  static void requireRoom(CatalogTransaction catalog) {
    if (catalog.names(CatalogKeys.REVOCATIONS, ROOM).size() >= ROOM) {
      throw ErrorCode.OVERLOADED.error(
          "too many sessions were revoked in the last minutes; retry later");
    }
  }
}
