package io.quorate.model.access;

import io.quorate.internal.v1.ExternalSession;
import io.quorate.internal.v1.RevocationRecord;
import io.quorate.internal.v1.TokenBasis;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Revocation list for access tokens that have not expired: those of revoked sessions and API keys,
 * and those issued before their user's permissions changed. Part of the catalog view that all
 * gateways and nodes have; {@link TokenVerifier} applies it. Immutable.
 */
public final class Revocations {
  private final Map<String, Integer> belowGeneration = new HashMap<>();

  public Revocations(List<RevocationRecord> records) {
    for (RevocationRecord record : records) {
      belowGeneration.merge(record.getSessionId(), record.getBelowGeneration(), Math::max);
    }
  }

  /** The id whose revocation rejects all tokens of a tenant. No session or key has a slash. */
  public static String tenantId(int tenantId) {
    return "tenant/" + tenantId;
  }

  public boolean revokes(Principal caller) {
    TokenBasis basis = caller.basis();
    return revokes(caller.sessionId(), caller.generation())
        || revokes(tenantId(caller.tenantId()), 0)
        || basis.getIdsList().stream().anyMatch(id -> revokes(id, basis.getGeneration()));
  }

  /** Whether a session of single sign-on has ended by a change of its issuer. */
  public boolean revokes(ExternalSession session) {
    return revokes(ExternalAccess.sessionsId(session.getIssuer()), session.getGeneration());
  }

  boolean revokes(String sessionId, int generation) {
    Integer below = belowGeneration.get(sessionId);
    return below != null && generation < below;
  }
}
