package io.quorate.gateway.identity;

import io.quorate.client.admin.SessionInfo;
import io.quorate.client.admin.UserRequests.EndSessions;
import io.quorate.client.admin.UserRequests.EndedSessions;
import io.quorate.client.admin.UserRequests.ListSessions;
import io.quorate.client.admin.UserRequests.Page;
import io.quorate.gateway.admin.action.ActionRoutes;
import io.quorate.gateway.admin.action.ActionRoutes.Call;
import io.quorate.internal.v1.EndSessionsRequest;
import io.quorate.internal.v1.IdentityChange;
import io.quorate.internal.v1.SessionRecord;
import io.quorate.model.access.Revocations;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.time.Timestamps;
import io.vertx.core.Future;

/** Actions on the sessions that began with a password or by single sign-on. */
record SessionActions(TenantRecords records) {

  void mount(ActionRoutes routes) {
    routes.serve(ListSessions.class, this::list);
    routes.serve(EndSessions.class, this::end);
  }

  private Future<Page<SessionInfo>> list(Call<ListSessions> call) {
    ListSessions request = call.request();
    int tenantId = records.tenantOf(call, request.tenant()).getTenantId();
    String prefix =
        request.user() == null
            ? CatalogKeys.sessions(tenantId)
            : CatalogKeys.sessions(tenantId, request.user());
    long nowMs = System.currentTimeMillis();
    Revocations revocations = new Revocations(records.catalogs().current().getRevocationsList());
    return records.page(
        prefix,
        SessionRecord.parser(),
        request.limit(),
        request.pageToken(),
        sessions ->
            sessions
                // Expired ones are removed when the user signs in again.
                .filter(session -> session.getEndsAtMs() > nowMs)
                .filter(session ->
                    !session.hasExternal() || !revocations.revokes(session.getExternal()))
                // The prefix also matches users of issuers whose names continue after a slash.
                .filter(session ->
                    request.user() == null || request.user().equals(session.getUsername()))
                .map(session -> info(session, call.caller().sessionId())));
  }

  private Future<EndedSessions> end(Call<EndSessions> call) {
    EndSessions request = call.request();
    EndSessionsRequest.Builder end = EndSessionsRequest.newBuilder().setUsername(request.user());
    if (request.session() != null) {
      end.setSessionId(request.session());
    }
    return records
        .change(
            call,
            records.tenantOf(call, request.tenant()),
            IdentityChange.newBuilder().setEndSessions(end))
        .map(changed -> new EndedSessions(changed.getEnded()));
  }

  private static SessionInfo info(SessionRecord session, String ownId) {
    String displayName = session.getExternal().getDisplayName();
    return new SessionInfo(
        session.getSessionId(),
        session.getUsername(),
        session.getAddress(),
        Timestamps.orNull(session.getCreatedAtMs()),
        Timestamps.orNull(session.getRenewedAtMs()),
        Timestamps.orNull(session.getEndsAtMs()),
        session.getSessionId().equals(ownId),
        displayName.isEmpty() ? null : displayName);
  }
}
