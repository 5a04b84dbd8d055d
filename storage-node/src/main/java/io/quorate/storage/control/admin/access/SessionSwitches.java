package io.quorate.storage.control.admin.access;

import static io.quorate.storage.control.admin.transaction.AdminErrors.checkArgument;
import static io.quorate.storage.control.admin.transaction.AdminErrors.conflict;

import io.quorate.internal.v1.ExternalSession.Link;
import io.quorate.internal.v1.SessionRecord;
import io.quorate.internal.v1.SessionRecordOrBuilder;
import io.quorate.internal.v1.StartSessionRequest;
import io.quorate.internal.v1.SwitchSessionRequest;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.access.ExternalAccess;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import io.quorate.storage.control.admin.transaction.FormatLevels;
import java.util.List;
import java.util.stream.Stream;

/**
 * Starts a session in another tenant for a user of single sign-on: in one that the claims grant, or
 * in a copy that the user has restored. The sessions of one sign-on name each other, so that all of
 * them end when one may be in the wrong hands. None outlasts the first one's lifetime. Pure.
 */
final class SessionSwitches {
  static final int MAX_SESSIONS = 32;

  private SessionSwitches() {}

  static SessionRecord start(Identity from, SwitchSessionRequest request) {
    String username = request.getUsername();
    CatalogTransaction catalog = from.catalog();
    from.auditAs("session.switch", "user/" + username);
    FormatLevels.require(FormatLevel.ACCESS_CONTROL, "switching tenants", catalog);
    SessionRecord first =
        Sessions.find(from, username, request.getSessionId())
            .filter(known -> known.getEndsAtMs() > from.nowMs())
            .filter(known -> Sessions.isCurrent(known, request.getGeneration(), from.nowMs()))
            .filter(known -> Sessions.deriveRoles(from, known.toBuilder()))
            .orElseThrow(Identity::unauthenticated);
    // A local user's name means somebody else in any other tenant.
    TenantRecord tenant =
        catalog
            .findTenant(request.getTenant())
            .filter(known -> known.getRemoveAtMs() == 0 && first.hasExternal())
            .orElseThrow(SessionSwitches::denied);
    checkArgument(
        tenant.getTenantId() != first.getTenantId(), "your session is in that tenant already");
    Identity to = new Identity(tenant, catalog);
    if (to.findUser(username).isPresent()) {
      throw ErrorCode.PERMISSION_DENIED.error(
          ExternalAccess.disabled(username, to.tenant()).detail());
    }
    SessionRecord.Builder second =
        Sessions.create(
                to,
                ExternalSessions.user(to, username),
                StartSessionRequest.newBuilder().setSessionId(request.getNewSessionId()).build())
            .setEndsAtMs(first.getEndsAtMs())
            .setExternal(first.getExternal());
    if (!Sessions.deriveRoles(to, second)) {
      throw denied();
    }
    SessionLimit.admit(to, second);
    DisplayNames.learn(second, catalog);
    link(first, second, catalog);
    // A rejection is logged where the user is known, and a success as a sign-in to the new tenant.
    to.auditAs("session.start", "user/" + username);
    catalog.audit().getActorBuilder().setTenant(to.tenant());
    catalog.detail("by", "switch");
    return Sessions.put(to, second);
  }

  private static void link(
      SessionRecord first, SessionRecord.Builder second, CatalogTransaction catalog) {
    List<SessionRecord> earlier = linked(first, catalog);
    if (earlier.size() >= MAX_SESSIONS) {
      throw conflict(
          "this sign-in has %s sessions already; sign out of one, or sign in again"
              .formatted(MAX_SESSIONS));
    }
    List<Link> links =
        Stream.<SessionRecordOrBuilder>concat(earlier.stream(), Stream.of(second))
            .map(session ->
                Link.newBuilder()
                    .setTenantId(session.getTenantId())
                    .setSessionId(session.getSessionId())
                    .build())
            .toList();
    second.getExternalBuilder().clearLinks().addAllLinks(links);
    for (SessionRecord session : earlier) {
      catalog.put(
          Sessions.name(session), session.toBuilder().setExternal(second.getExternal()).build());
    }
  }

  /** The sessions of the same sign-on that still exist, with this one. */
  private static List<SessionRecord> linked(SessionRecord session, CatalogTransaction catalog) {
    if (session.getExternal().getLinksCount() == 0) {
      return List.of(session);
    }
    return session.getExternal().getLinksList().stream()
        .map(link ->
            CatalogKeys.session(link.getTenantId(), session.getUsername(), link.getSessionId()))
        .flatMap(name -> catalog.get(name, SessionRecord.parser()).stream())
        .toList();
  }

  /** Ends a session that may be in the wrong hands, and those from which it could be regained. */
  static void endLinked(Identity identity, SessionRecord distrusted) {
    CatalogTransaction catalog = identity.catalog();
    for (SessionRecord session : linked(distrusted, catalog)) {
      if (session.getTenantId() == distrusted.getTenantId()) {
        Sessions.end(identity, session);
      } else {
        catalog
            .findTenant(session.getTenantId())
            .ifPresent(
                tenant -> Identity.change(tenant, catalog, there -> Sessions.end(there, session)));
      }
    }
  }

  /** The same for a tenant that does not exist. */
  private static QuorateException denied() {
    return ErrorCode.PERMISSION_DENIED.error(
        "your session gives no access to a tenant with this name; `quorate whoami` lists your tenants");
  }
}
