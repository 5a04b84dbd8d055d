package io.quorate.storage.control.admin.machine;

import static io.quorate.storage.control.admin.transaction.AdminErrors.checkArgument;
import static io.quorate.storage.control.admin.transaction.AdminErrors.conflict;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.MachineChange;
import io.quorate.internal.v1.MachineGrant;
import io.quorate.internal.v1.MachineRecord;
import io.quorate.internal.v1.MachineTokenRecord;
import io.quorate.internal.v1.TokenCreator;
import io.quorate.internal.v1.UserRecord;
import io.quorate.model.access.Principal;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.machine.MachineTokens;
import io.quorate.model.secret.RandomBytes;
import io.quorate.proto.auth.Role;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.time.Timestamps;
import io.quorate.storage.control.admin.transaction.AdminErrors;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Creates, revokes and verifies machine tokens. Ended ones are kept for a while, so that errors can
 * say what has happened to them. Pure, except for the ids of sessions.
 */
record MachineTokenRules(CatalogTransaction catalog) {
  static final int MAX_TOKENS = 500;
  private static final int SESSION_ID_BYTES = 8;
  private static final long DEFAULT_TTL_MS = TimeUnit.HOURS.toMillis(1);
  private static final long MAX_TTL_MS = TimeUnit.DAYS.toMillis(7);

  MachineTokenRecord create(MachineChange.NewToken request) {
    long ttlMs = request.getTtlMs() == 0 ? DEFAULT_TTL_MS : request.getTtlMs();
    checkArgument(
        ttlMs >= 1_000 && ttlMs <= MAX_TTL_MS,
        "the TTL of a machine token must be from 1 second to 7 days");
    MachineGrant grant = withRole(request.getGrant());
    catalog.detail("role", MachineTokens.role(grant));
    catalog.change("replaces", "", grant.getReplaces());
    makeRoom();
    MachineTokenRecord.Builder token =
        MachineTokenRecord.newBuilder()
            .setDigest(request.getDigest())
            .setGrant(grant)
            .setExpiresAtMs(catalog.nowMs() + ttlMs)
            .setCreator(catalog.actor().getSubject());
    staff(token.getCreator())
        .ifPresent(user -> {
          token.setCreatorCreatedAtMs(user.getCreatedAtMs());
          if (request.getSignsIn() && !user.getPasswordHash().isEmpty()) {
            token.setPasswordDigest(passwordDigest(user));
          }
        });
    return put(token.build());
  }

  private MachineGrant withRole(MachineGrant asked) {
    boolean hasRole = asked.getNode() || asked.getGateway();
    MachineGrant.Builder usual = asked.toBuilder().setNode(true).setGateway(true);
    String name = asked.getReplaces();
    if (!name.isEmpty()) {
      Optional<MachineRecord> replaced =
          catalog.get(CatalogKeys.machine(name), MachineRecord.parser());
      if (replaced.isEmpty() && catalog.getBytes(CatalogKeys.node(name)).isEmpty()) {
        throw AdminErrors.notFound("there is no machine or node " + name + " to replace");
      }
      replaced.ifPresent(machine ->
          usual
              .setNode(!machine.getNodeAddress().isEmpty())
              .setGateway(!machine.getGatewayAddress().isEmpty()));
    }
    return hasRole ? asked : usual.build();
  }

  private void makeRoom() {
    List<MachineTokenRecord> all =
        catalog.list(CatalogKeys.MACHINE_TOKENS, MAX_TOKENS, MachineTokenRecord.parser());
    boolean isFull = all.size() >= MAX_TOKENS;
    long beforeMs = catalog.nowMs() - (isFull ? 0 : MAX_TTL_MS);
    List<MachineTokenRecord> ended =
        all.stream()
            .filter(token -> token.getExpiresAtMs() <= beforeMs || (isFull && token.getRevoked()))
            .toList();
    if (isFull && ended.isEmpty()) {
      throw conflict(MAX_TOKENS + " machine tokens have not expired yet; revoke some");
    }
    ended.forEach(token -> catalog.delete(key(token.getDigest())));
  }

  MachineTokenRecord revoke(String id) {
    return put(
        catalog
            .require(CatalogKeys.MACHINE_TOKENS + id, MachineTokenRecord.parser(), "machine token")
            .toBuilder()
            .setRevoked(true)
            .build());
  }

  void revokeUnused(Predicate<MachineTokenRecord> isAffected) {
    revokeAll(isAffected.and(token -> token.getUsedBy().isEmpty()));
  }

  void revokeAll(Predicate<MachineTokenRecord> isAffected) {
    catalog.listWritten(CatalogKeys.MACHINE_TOKENS, MachineTokenRecord.parser()).stream()
        .filter(token -> !token.getRevoked())
        .filter(token -> token.getExpiresAtMs() > catalog.nowMs())
        .filter(isAffected)
        .forEach(token -> put(token.toBuilder().setRevoked(true).build()));
  }

  /** Finds a token by its secret, whatever its state. */
  MachineTokenRecord find(ByteString secret) {
    ByteString digest = MachineTokens.digest(secret);
    return catalog
        .get(key(digest), MachineTokenRecord.parser())
        .filter(token -> token.getDigest().equals(digest))
        .orElseThrow(() -> rejected("is unknown to this cluster"));
  }

  /**
   * Rejects a token that a machine can't use.
   *
   * @param isRegistered whether the catalog has that machine with its key
   */
  void requireUsable(MachineTokenRecord token, MachineRecord machine, boolean isRegistered) {
    if (!token.getUsedBy().isEmpty()
        && !(isRegistered
            && token.getUsedBy().equals(machine.getName())
            && token.getUsedByKey().equals(machine.getPublicKey()))) {
      throw rejected("was already used by the machine " + token.getUsedBy());
    }
    if (token.getRevoked()) {
      throw rejected("was revoked");
    }
    if (token.getExpiresAtMs() <= catalog.nowMs()) {
      throw rejected("has expired at " + Timestamps.of(token.getExpiresAtMs()));
    }
    if (token.getCreatorCreatedAtMs() != 0 && administrator(token).isEmpty()) {
      throw rejected("has ended, because its creator is no longer an administrator");
    }
    MachineGrant grant = token.getGrant();
    if (grant.getNode() == machine.getNodeAddress().isEmpty()
        || grant.getGateway() == machine.getGatewayAddress().isEmpty()) {
      throw rejected("is for the role " + MachineTokens.role(grant));
    }
    if (!grant.getReplaces().isEmpty() && !grant.getReplaces().equals(machine.getName())) {
      throw rejected("is for the machine " + grant.getReplaces());
    }
  }

  /** Binds a token to a machine, and returns the user whom the join signs in. */
  Optional<TokenCreator> use(MachineTokenRecord token, MachineRecord machine) {
    put(
        token.toBuilder()
            .setUsedBy(machine.getName())
            .setUsedByKey(machine.getPublicKey())
            .build());
    return administrator(token)
        .filter(user -> passwordDigest(user).equals(token.getPasswordDigest()))
        .map(user ->
            TokenCreator.newBuilder()
                .setUsername(user.getUsername())
                .setPasswordHash(user.getPasswordHash())
                .setSessionId(RandomBytes.hex(SESSION_ID_BYTES))
                .build());
  }

  private Optional<UserRecord> administrator(MachineTokenRecord token) {
    return staff(token.getCreator())
        .filter(user -> user.getCreatedAtMs() == token.getCreatorCreatedAtMs())
        .filter(user -> !user.getDisabled() && user.getRolesList().contains(Role.ADMIN.id()));
  }

  private Optional<UserRecord> staff(String username) {
    return catalog.get(CatalogKeys.user(Principal.SYSTEM_TENANT_ID, username), UserRecord.parser());
  }

  private static ByteString passwordDigest(UserRecord user) {
    return MachineTokens.digest(user.getPasswordHashBytes());
  }

  private MachineTokenRecord put(MachineTokenRecord token) {
    catalog.put(key(token.getDigest()), token);
    return token;
  }

  private static String key(ByteString digest) {
    return CatalogKeys.MACHINE_TOKENS + MachineTokens.id(digest);
  }

  private static QuorateException rejected(String predicate) {
    return ErrorCode.JOIN_TOKEN_INVALID.error(
        "the machine token " + predicate + "; create another one with: quorate machine token");
  }
}
