package io.quorate.storage.control.admin.access;

import io.quorate.internal.v1.ApiKeyRecord;
import io.quorate.internal.v1.ExtendSessionRequest;
import io.quorate.internal.v1.SessionRecord;
import io.quorate.internal.v1.ShareSessionRequest;
import io.quorate.internal.v1.SigningKeyRecord;
import io.quorate.internal.v1.SlidingSession;
import io.quorate.internal.v1.StartSessionRequest;
import io.quorate.internal.v1.UserRecord;
import io.quorate.model.access.RoleNames;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.SigningPeriods;
import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.control.admin.transaction.AuditLog;
import java.util.List;
import java.util.Optional;

/**
 * The sessions of the etcd port. All sign-ins with one credential share a session, because etcd's
 * clients sign in for each stream and never sign out. Gateways extend it while its tokens are used,
 * and audit the sign-ins themselves. A session that has ended never returns. Pure.
 */
final class SlidingSessions {
  private SlidingSessions() {}

  static SessionRecord share(Identity identity, ShareSessionRequest request) {
    StartSessionRequest start = request.getStart();
    identity.auditAs(AuditLog.NO_LINE, "user/" + start.getUsername());
    UserRecord user =
        request.getApiKeyId().isEmpty()
            ? Sessions.byPassword(identity, start)
            : identity.user(start.getUsername());
    SessionRecord.Builder session =
        Sessions.of(identity, user.getUsername()).stream()
            .filter(known ->
                known.getSessionId().startsWith(request.getIdPrefix()) && isLive(identity, known))
            .findFirst()
            .map(SessionRecord::toBuilder)
            .orElseGet(() ->
                Sessions.create(identity, user, start).setSliding(sliding(identity, request)));
    return extend(identity, user, session, start.getLifetimeMs());
  }

  private static SlidingSession sliding(Identity identity, ShareSessionRequest request) {
    SigningKeyRecord key =
        identity
            .catalog()
            .get(CatalogKeys.signingKey(request.getSigningKeyId()), SigningKeyRecord.parser())
            .orElseThrow(() ->
                ErrorCode.UNAVAILABLE.error("the signing key was retired; retry the sign-in"));
    return SlidingSession.newBuilder()
        .setApiKeyId(request.getApiKeyId())
        .setPublicKey(key.getPublicKey())
        .setSignsFromMs(SigningPeriods.beginMs(key))
        .build();
  }

  private static boolean isLive(Identity identity, SessionRecord session) {
    return session.hasSliding() && session.getEndsAtMs() > identity.nowMs();
  }

  static SessionRecord extend(Identity identity, ExtendSessionRequest request) {
    identity.auditAs(AuditLog.NO_LINE, "user/" + request.getUsername());
    UserRecord user = identity.user(request.getUsername());
    SessionRecord session =
        Sessions.find(identity, user.getUsername(), request.getSessionId())
            .filter(known -> isLive(identity, known))
            .orElseThrow(Identity::unauthenticated);
    return extend(identity, user, session.toBuilder(), request.getLifetimeMs());
  }

  private static SessionRecord extend(
      Identity identity, UserRecord user, SessionRecord.Builder session, long lifetimeMs) {
    long nowMs = identity.nowMs();
    long endsAtMs = Math.max(session.getEndsAtMs(), nowMs + Sessions.lifetimeMs(lifetimeMs));
    Optional<ApiKeyRecord> key = key(identity, session.getSliding());
    if (key.isPresent() && key.get().getExpiresAtMs() != 0) {
      endsAtMs = Math.min(endsAtMs, key.get().getExpiresAtMs());
    }
    if (user.getDisabled() || endsAtMs <= nowMs) {
      throw Identity.unauthenticated();
    }
    key.map(used -> used.toBuilder().setLastUsedAtMs(nowMs).build())
        .ifPresent(used -> identity.catalog().put(ApiKeys.name(used), used));
    return put(identity, user, session.setRenewedAtMs(nowMs).setEndsAtMs(endsAtMs));
  }

  /** Begins a new generation. The revocation of the old one makes gateways read the new roles. */
  static void updateRoles(Identity identity, UserRecord user, SessionRecord session) {
    put(identity, user, session.toBuilder().setGeneration(session.getGeneration() + 1));
  }

  private static SessionRecord put(
      Identity identity, UserRecord user, SessionRecord.Builder session) {
    List<String> named =
        key(identity, session.getSliding())
            .<List<String>>map(ApiKeyRecord::getRolesList)
            .orElse(List.of());
    return Sessions.put(
        identity, session.clearRoles().addAllRoles(RoleNames.ofKey(named, user.getRolesList())));
  }

  /** The key that has started a session; empty if a password has. */
  private static Optional<ApiKeyRecord> key(Identity identity, SlidingSession session) {
    return session.getApiKeyId().isEmpty()
        ? Optional.empty()
        : Optional.of(ApiKeys.key(identity, session.getApiKeyId()));
  }

  static void endAllOf(Identity identity, ApiKeyRecord key) {
    Sessions.of(identity, key.getUsername()).stream()
        .filter(session -> session.getSliding().getApiKeyId().equals(key.getKeyId()))
        .forEach(session -> Sessions.end(identity, session));
  }
}
