package io.quorate.storage.control.admin.access;

import io.quorate.internal.v1.SessionAllowance;
import io.quorate.internal.v1.SessionRecord;
import io.quorate.internal.v1.SessionRecordOrBuilder;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.control.admin.transaction.FormatLevels;
import java.util.List;

/**
 * Limits the sessions of one issuer in one tenant, and evicts the expired ones, whose users may
 * never sign in again.
 *
 * <p>A count reads all these sessions, so its result is stored as an allowance of further sign-ins.
 * The sign-in that takes the last place always counts, and stores when the first session expires.
 * Until then, sign-ins are rejected without a count. Pure.
 */
final class SessionLimit {
  static final int MAX_SESSIONS = 10_000;
  static final int MAX_UNCOUNTED = 500;

  /** More than the sign-ins between two counts, so that eviction keeps up with them. */
  private static final int EVICTED_AT_ONCE = 2 * MAX_UNCOUNTED;

  private SessionLimit() {}

  /**
   * Accounts for a new session.
   *
   * @throws QuorateException TOO_MANY_REQUESTS
   */
  static void admit(Identity identity, SessionRecordOrBuilder session) {
    SessionAllowance allowance = allowance(identity, session);
    if (identity.nowMs() < allowance.getFullUntilMs()) {
      throw full();
    }
    SessionAllowance next =
        allowance.getSignIns() > 0
            ? SessionAllowance.newBuilder().setSignIns(allowance.getSignIns() - 1).build()
            : count(identity, session);
    // A leader of an earlier version would start and end sessions without updating the record.
    if (FormatLevels.isActive(FormatLevel.MOVE_CONTINUITY, identity.catalog())) {
      identity.catalog().put(name(session), next);
    }
  }

  /** Frees the place of a session that has ended before it expired. */
  static void ended(Identity identity, SessionRecord session) {
    if (allowance(identity, session).getFullUntilMs() > 0) {
      identity.catalog().delete(name(session));
    }
  }

  private static SessionAllowance count(Identity identity, SessionRecordOrBuilder added) {
    String prefix =
        CatalogKeys.sessions(added.getTenantId()) + added.getExternal().getIssuer() + ":";
    List<SessionRecord> all = identity.catalog().list(prefix, MAX_SESSIONS, SessionRecord.parser());
    int free = MAX_SESSIONS - all.size();
    int evicted = 0;
    long firstEndMs = added.getEndsAtMs();
    for (SessionRecord session : all) {
      if (session.getEndsAtMs() <= identity.catalog().time().earliestMs()
          && evicted < EVICTED_AT_ONCE) {
        identity.catalog().delete(Sessions.name(session));
        evicted++;
      } else {
        firstEndMs = Math.min(firstEndMs, session.getEndsAtMs());
      }
    }
    int left = free + evicted - 1;
    if (left < 0) {
      throw full();
    }
    return left == 0
        ? SessionAllowance.newBuilder().setFullUntilMs(firstEndMs).build()
        : SessionAllowance.newBuilder().setSignIns(Math.min(MAX_UNCOUNTED, left - 1)).build();
  }

  private static SessionAllowance allowance(Identity identity, SessionRecordOrBuilder session) {
    return identity
        .catalog()
        .get(name(session), SessionAllowance.parser())
        .orElse(SessionAllowance.getDefaultInstance());
  }

  private static String name(SessionRecordOrBuilder session) {
    return CatalogKeys.sessionAllowances(session.getTenantId()) + session.getExternal().getIssuer();
  }

  private static QuorateException full() {
    return ErrorCode.TOO_MANY_REQUESTS.error(
        "the tenant has reached its limit of "
            + MAX_SESSIONS
            + " sessions of this issuer; end some, or retry later");
  }
}
