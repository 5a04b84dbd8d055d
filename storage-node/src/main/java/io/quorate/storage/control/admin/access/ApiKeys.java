package io.quorate.storage.control.admin.access;

import static io.quorate.proto.error.QuorateException.invalid;
import static io.quorate.storage.control.admin.transaction.AdminErrors.conflict;

import io.quorate.internal.v1.Actor;
import io.quorate.internal.v1.ApiKeyRecord;
import io.quorate.internal.v1.CreateApiKeyRequest;
import io.quorate.internal.v1.DeleteApiKeyRequest;
import io.quorate.internal.v1.UseApiKeyRequest;
import io.quorate.internal.v1.UserRecord;
import io.quorate.model.access.RoleNames;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.storage.control.admin.transaction.AuditLog;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import java.util.Comparator;
import java.util.List;

/**
 * API keys: each has all or some of its user's current roles. Its access tokens are issued without
 * a write, so a program that starts every second costs nothing here; they are revoked by the key's
 * generation. Pure.
 */
public final class ApiKeys {
  static final int MAX_PER_TENANT = 1_000;

  private ApiKeys() {}

  static ApiKeyRecord create(Identity identity, CreateApiKeyRequest request) {
    identity.auditAs("api_key.create", "api-key/" + request.getKeyId());
    ExternalUsers.requireEnabledActor(identity);
    identity.catalog().detail("name", request.getName());
    identity.catalog().detail("user", request.getUsername());
    identity.catalog().detail("roles", String.join(",", request.getRolesList()));
    UserRecord user = identity.user(request.getUsername());
    UserRoles.require(identity, request.getRolesList());
    for (String role : request.getRolesList()) {
      if (!RoleNames.covers(user.getRolesList(), role)) {
        throw invalid("user " + user.getUsername() + " has no role '" + role + "'");
      }
    }

    String name = CatalogKeys.apiKey(user.getTenantId(), request.getKeyId());
    if (identity.catalog().getBytes(name).isPresent()) {
      throw conflict("an API key with this id exists");
    }
    makeRoom(identity);
    Actor maker = identity.catalog().actor();
    long nowMs = identity.nowMs();
    ApiKeyRecord key =
        ApiKeyRecord.newBuilder()
            .setKeyId(request.getKeyId())
            .setTenantId(user.getTenantId())
            .setUsername(user.getUsername())
            .setName(request.getName())
            .setSecretHash(request.getSecretHash())
            .addAllRoles(request.getRolesList())
            .setCreatedBy(maker.getTenant() + "/" + maker.getSubject())
            .setCreatedAtMs(nowMs)
            .setExpiresAtMs(request.getLifetimeMs() == 0 ? 0 : nowMs + request.getLifetimeMs())
            .setGeneration(1)
            .build();
    identity.catalog().put(name, key);
    return key;
  }

  /** At the limit, evicts the key that expired first, so that rotation never fills the table. */
  private static void makeRoom(Identity identity) {
    List<ApiKeyRecord> keys = all(identity.catalog(), identity.tenantId());
    if (keys.size() < MAX_PER_TENANT) {
      return;
    }
    ApiKeyRecord expired =
        keys.stream()
            .filter(key ->
                key.getExpiresAtMs() != 0
                    && key.getExpiresAtMs() <= identity.catalog().time().earliestMs())
            .min(Comparator.comparingLong(ApiKeyRecord::getExpiresAtMs))
            .orElseThrow(() ->
                conflict(
                    "the tenant has reached its limit of %s API keys; revoke unused ones"
                        .formatted(MAX_PER_TENANT)));
    identity.catalog().detail("evicted", expired.getKeyId());
    delete(identity, expired);
    SlidingSessions.endAllOf(identity, expired);
  }

  static ApiKeyRecord delete(Identity identity, DeleteApiKeyRequest request) {
    identity.auditAs("api_key.delete", "api-key/" + request.getKeyId());
    ApiKeyRecord key = key(identity, request.getKeyId());
    identity.catalog().detail("name", key.getName());
    identity.catalog().detail("user", key.getUsername());
    delete(identity, key);
    SlidingSessions.endAllOf(identity, key);
    return key;
  }

  /** Records the time and client address of a key's last use. */
  static ApiKeyRecord use(Identity identity, UseApiKeyRequest request) {
    identity.auditAs(AuditLog.NO_LINE, "api-key/" + request.getKeyId());
    ApiKeyRecord key =
        key(identity, request.getKeyId()).toBuilder()
            .setLastUsedAtMs(identity.nowMs())
            .setLastAddress(identity.catalog().actor().getAddress())
            .build();
    identity.catalog().put(name(key), key);
    return key;
  }

  static void deleteAll(Identity identity, String username) {
    ofUser(identity.catalog(), identity.tenantId(), username).forEach(key -> delete(identity, key));
  }

  /** Revokes the access tokens of the user's keys; new ones, if issued, have the current roles. */
  static void voidTokens(Identity identity, String username) {
    for (ApiKeyRecord key : ofUser(identity.catalog(), identity.tenantId(), username)) {
      int next = key.getGeneration() + 1;
      identity.catalog().put(name(key), key.toBuilder().setGeneration(next).build());
      revoke(identity, key, next);
    }
  }

  private static void delete(Identity identity, ApiKeyRecord key) {
    identity.catalog().delete(name(key));
    revoke(identity, key, RevocationList.ALL_GENERATIONS);
  }

  /** Assumes a token was just issued: the last use is only accurate to ten minutes. */
  private static void revoke(Identity identity, ApiKeyRecord key, int below) {
    RevocationList.add(identity, key.getKeyId(), below, identity.nowMs());
  }

  static ApiKeyRecord key(Identity identity, String keyId) {
    String name = CatalogKeys.apiKey(identity.tenantId(), keyId);
    return identity
        .catalog()
        .require(name, ApiKeyRecord.parser(), "API key; `quorate api-key list` shows the ids");
  }

  public static String name(ApiKeyRecord key) {
    return CatalogKeys.apiKey(key.getTenantId(), key.getKeyId());
  }

  public static List<ApiKeyRecord> ofUser(
      CatalogTransaction catalog, int tenantId, String username) {
    return all(catalog, tenantId).stream()
        .filter(key -> key.getUsername().equals(username))
        .toList();
  }

  static List<ApiKeyRecord> all(CatalogTransaction catalog, int tenantId) {
    return catalog.list(CatalogKeys.apiKeys(tenantId), MAX_PER_TENANT, ApiKeyRecord.parser());
  }
}
