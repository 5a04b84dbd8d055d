package io.quorate.storage.control.admin.access;

import static io.quorate.storage.control.admin.transaction.AdminErrors.notFound;

import io.quorate.internal.v1.Actor;
import io.quorate.internal.v1.EndSessionsRequest;
import io.quorate.internal.v1.RenewSessionRequest;
import io.quorate.internal.v1.SessionRecord;
import io.quorate.internal.v1.StartSessionRequest;
import io.quorate.internal.v1.UserRecord;
import io.quorate.model.access.ExternalAccess;
import io.quorate.model.access.TokenClaims;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.control.admin.transaction.AuditLog;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Sessions start with a password or by single sign-on, and are renewed by single-use refresh
 * tokens. Reuse of an older token means that it was copied, and revokes the session. A response may
 * be lost, so for {@link #GRACE_MS} a retry with the previous token gets the same response; a theft
 * within that time is detected at the next renewal. Pure.
 */
public final class Sessions {
  public static final int MAX_PER_USER = 1_000;
  static final int MAX_ADDRESSES = 8;
  static final long SESSION_MS = TokenClaims.LONGEST_LIFETIME_SECONDS * 1_000L;

  /** Somewhat longer than a client keeps retrying. */
  static final long GRACE_MS = 30_000;

  private Sessions() {}

  static SessionRecord start(Identity identity, StartSessionRequest request) {
    identity.auditAs("session.start", "user/" + request.getUsername());
    return put(
        identity,
        request.hasExternal()
            ? ExternalSessions.create(identity, request)
            : create(identity, byPassword(identity, request), request));
  }

  /** The user whose password the gateway has verified, if that password still signs in. */
  static UserRecord byPassword(Identity identity, StartSessionRequest request) {
    UserRecord user = identity.user(request.getUsername());
    if (user.getDisabled() || !user.getPasswordHash().equals(request.getVerifiedHash())) {
      throw Identity.unauthenticated();
    }
    if (user.getOneTimeUntilMs() != 0) {
      throw ErrorCode.PASSWORD_CHANGE_NEEDED.error(
          "this is a one-time password; set a new password to sign in");
    }
    remember(identity, user);
    return user;
  }

  /** Makes room for a new session, and returns its record without writing it. */
  static SessionRecord.Builder create(
      Identity identity, UserRecord user, StartSessionRequest request) {
    makeRoom(identity, user);
    long nowMs = identity.nowMs();
    return SessionRecord.newBuilder()
        .setSessionId(request.getSessionId())
        .setTenantId(user.getTenantId())
        .setUsername(user.getUsername())
        .setGeneration(1)
        .setCreatedAtMs(nowMs)
        .setRenewedAtMs(nowMs)
        .setEndsAtMs(nowMs + lifetimeMs(request.getLifetimeMs()))
        .setAddress(identity.catalog().actor().getAddress())
        .addAllRoles(user.getRolesList());
  }

  static long lifetimeMs(long requestedMs) {
    return requestedMs > 0 ? Math.min(requestedMs, SESSION_MS) : SESSION_MS;
  }

  static SessionRecord put(Identity identity, SessionRecord.Builder record) {
    SessionRecord session = record.build();
    identity.catalog().put(name(session), session);
    return session;
  }

  /** Renews a session. Returns empty on token reuse, which revokes the session and is audited. */
  static Optional<SessionRecord> renew(Identity identity, RenewSessionRequest request) {
    identity.auditAs(AuditLog.NO_LINE, "user/" + request.getUsername());

    long nowMs = identity.nowMs();
    SessionRecord session =
        find(identity, request.getUsername(), request.getSessionId())
            .filter(known -> known.getEndsAtMs() > nowMs)
            .filter(known -> request.getGeneration() <= known.getGeneration())
            .orElseThrow(Identity::unauthenticated);
    SessionRecord.Builder renewed = session.toBuilder();
    if (!deriveRoles(identity, renewed)) {
      throw Identity.unauthenticated();
    }
    if (request.getGeneration() == session.getGeneration()) {
      return Optional.of(
          put(
              identity,
              renewed
                  .setGeneration(session.getGeneration() + 1)
                  .setRenewedAtMs(nowMs)
                  .setAddress(identity.catalog().actor().getAddress())));
    }
    if (isCurrent(session, request.getGeneration(), nowMs)) {
      return Optional.of(session);
    }
    identity.auditAs("session.reuse", "user/" + request.getUsername());
    identity.catalog().detail("session", session.getSessionId());
    SessionSwitches.endLinked(identity, session);
    return Optional.empty();
  }

  /** Whether a refresh token is the newest one, or the previous one within the grace period. */
  static boolean isCurrent(SessionRecord session, int generation, long nowMs) {
    // The absolute value ends the grace period when the clock is set back.
    return generation == session.getGeneration()
        || (generation == session.getGeneration() - 1
            && Math.abs(nowMs - session.getRenewedAtMs()) < GRACE_MS);
  }

  /** Gives a session its user's current roles; false if the user can't sign in any more. */
  static boolean deriveRoles(Identity identity, SessionRecord.Builder session) {
    if (session.hasExternal()) {
      return ExternalSessions.deriveRoles(identity, session);
    }
    Optional<UserRecord> user =
        identity.findUser(session.getUsername()).filter(known -> !known.getDisabled());
    user.ifPresent(known -> session.clearRoles().addAllRoles(known.getRolesList()));
    return user.isPresent();
  }

  static int end(Identity identity, EndSessionsRequest request) {
    String username = request.getUsername();
    String sessionId = request.getSessionId();
    identity.auditAs("session.end", "user/" + username);
    Actor actor = identity.catalog().actor();
    boolean isOwn =
        actor.getTenant().equals(identity.tenant()) && actor.getSubject().equals(username);
    if (isOwn) {
      RevocationList.requireRoom(identity);
    }
    if (isOwn
        && !sessionId.isEmpty()
        && identity.findUser(username).isEmpty()
        && find(identity, username, sessionId).isEmpty()) {
      // A token that was exchanged for an issuer's has no records here.
      RevocationList.add(identity, sessionId, RevocationList.ALL_GENERATIONS, identity.nowMs());
      return 1;
    }
    if (!ExternalAccess.isUser(username)) {
      var _ = identity.user(username);
    } else if (of(identity, username).isEmpty()) {
      throw notFound("that user has no session; `quorate session list` shows the names");
    }
    if (sessionId.isEmpty()) {
      List<SessionRecord> all = of(identity, username);
      all.forEach(session -> SessionSwitches.endLinked(identity, session));
      return all.size();
    }
    identity.catalog().detail("session", sessionId);
    SessionRecord session =
        find(identity, username, sessionId).orElseThrow(() -> notFound("there is no such session"));
    if (isOwn) {
      end(identity, session);
    } else {
      SessionSwitches.endLinked(identity, session);
    }
    return 1;
  }

  static Optional<SessionRecord> find(Identity identity, String username, String sessionId) {
    String name = CatalogKeys.session(identity.tenantId(), username, sessionId);
    return identity.catalog().get(name, SessionRecord.parser());
  }

  static int endAll(Identity identity, String username) {
    List<SessionRecord> sessions = of(identity, username);
    sessions.forEach(session -> end(identity, session));
    return sessions.size();
  }

  /** Revokes the user's access tokens, so that clients renew them and get the current roles. */
  static void voidTokens(Identity identity, UserRecord user) {
    for (SessionRecord session : of(identity, user.getUsername())) {
      if (session.hasSliding()) {
        SlidingSessions.updateRoles(identity, user, session);
      }
      revoke(identity, session, session.getGeneration() + 1);
    }
  }

  static void end(Identity identity, SessionRecord session) {
    identity.catalog().delete(name(session));
    if (session.hasExternal()) {
      SessionLimit.ended(identity, session);
    }
    revoke(identity, session, RevocationList.ALL_GENERATIONS);
  }

  private static void revoke(Identity identity, SessionRecord session, int below) {
    // The tokens of a sliding session are issued without a write, until it ends.
    long issuedAtMs = session.hasSliding() ? session.getEndsAtMs() : session.getRenewedAtMs();
    RevocationList.add(identity, session.getSessionId(), below, issuedAtMs);
  }

  /**
   * Evicts expired sessions and, at the limit, the least recently renewed ones. Sliding sessions
   * come last, since many clients share each.
   */
  private static void makeRoom(Identity identity, UserRecord user) {
    List<SessionRecord> live = new ArrayList<>();
    for (SessionRecord session : of(identity, user.getUsername())) {
      if (session.getEndsAtMs() <= identity.catalog().time().earliestMs()) {
        identity.catalog().delete(name(session));
      } else {
        live.add(session);
      }
    }
    if (live.size() >= MAX_PER_USER) {
      RevocationList.requireRoom(identity);
    }
    live.stream()
        .sorted(
            Comparator.comparing(SessionRecord::hasSliding)
                .thenComparingLong(SessionRecord::getRenewedAtMs))
        .limit(Math.max(0, live.size() - MAX_PER_USER + 1))
        .forEach(session -> end(identity, session));
  }

  /**
   * Records the user's usual addresses, so that password guessing elsewhere can't lock them out.
   */
  private static void remember(Identity identity, UserRecord user) {
    String address = identity.catalog().actor().getAddress();
    List<String> known = user.getAddressesList();
    if (address.isEmpty() || (!known.isEmpty() && known.get(0).equals(address))) {
      return;
    }
    UserRecord.Builder changed = user.toBuilder().clearAddresses().addAddresses(address);
    known.stream()
        .filter(other -> !other.equals(address))
        .limit(MAX_ADDRESSES - 1)
        .forEach(changed::addAddresses);
    identity.put(changed.build());
  }

  static List<SessionRecord> of(Identity identity, String username) {
    String prefix = CatalogKeys.sessions(identity.tenantId(), username);
    // An external name can have slashes, so the prefix can also match the sessions of other users.
    int limit = ExternalAccess.isUser(username) ? SessionLimit.MAX_SESSIONS : MAX_PER_USER + 1;
    return identity.catalog().list(prefix, limit, SessionRecord.parser()).stream()
        .filter(session -> session.getUsername().equals(username))
        .toList();
  }

  static String name(SessionRecord session) {
    return CatalogKeys.session(
        session.getTenantId(), session.getUsername(), session.getSessionId());
  }
}
