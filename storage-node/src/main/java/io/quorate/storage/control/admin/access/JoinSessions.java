package io.quorate.storage.control.admin.access;

import io.quorate.model.access.Principal;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;

/** The operators' sessions that joins of machines have started. Pure. */
public final class JoinSessions {
  private JoinSessions() {}

  /** Ends a session and revokes its access tokens, unless it has ended already. */
  public static void end(String username, String sessionId, CatalogTransaction catalog) {
    Identity staff = new Identity(Principal.SYSTEM_TENANT, 0, catalog);
    if (!sessionId.isEmpty()) {
      Sessions.find(staff, username, sessionId).ifPresent(session -> Sessions.end(staff, session));
    }
  }
}
