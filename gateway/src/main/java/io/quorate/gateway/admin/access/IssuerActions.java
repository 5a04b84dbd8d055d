package io.quorate.gateway.admin.access;

import io.quorate.client.admin.IssuerInfo;
import io.quorate.client.admin.IssuerRequests.DeleteIssuer;
import io.quorate.client.admin.IssuerRequests.ListIssuers;
import io.quorate.client.admin.IssuerRequests.PutIssuer;
import io.quorate.client.admin.IssuerRequests.UpdateIssuer;
import io.quorate.gateway.admin.action.ActionRoutes;
import io.quorate.gateway.admin.action.ActionRoutes.Call;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.issuer.IssuerAccess;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.DeleteIssuerRequest;
import io.quorate.internal.v1.IssuerRecord;
import io.quorate.internal.v1.UpdateIssuerRequest;
import io.quorate.model.catalog.DefinitionTags;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.IssuerRecords;
import io.quorate.proto.time.Timestamps;
import io.vertx.core.Future;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Actions on external issuers, whose tokens are exchanged for access tokens. */
public record IssuerActions(CatalogSource catalogs, CatalogClient client, IssuerAccess access) {

  public void mount(ActionRoutes routes) {
    routes.serve(
        ListIssuers.class,
        call ->
            Future.succeededFuture(
                catalogs.current().getIssuersList().stream().map(this::info).toList()));
    routes.serve(PutIssuer.class, this::put);
    routes.serve(UpdateIssuer.class, this::update);
    routes.serve(DeleteIssuer.class, this::delete);
  }

  private Future<IssuerInfo> put(Call<PutIssuer> call) {
    PutIssuer request = call.request();
    return change(
        call,
        ActionRoutes.conditional(request.ifMatch(), request.ifNoneMatch())
            .setPutIssuer(issuer(request)));
  }

  private Future<IssuerInfo> update(Call<UpdateIssuer> call) {
    FormatLevel.ACCESS_CONTROL.require(catalogs.current(), "changing a part of an issuer");
    UpdateIssuer request = call.request();
    UpdateIssuerRequest.Builder update =
        UpdateIssuerRequest.newBuilder()
            .setName(request.issuer())
            .addAllRemoveGrants(records(request.removeGrants()))
            .addAllAddGrants(records(request.addGrants()));
    Optional.ofNullable(request.url()).ifPresent(update::setUrl);
    Optional.ofNullable(request.audience()).ifPresent(update::setAudience);
    Optional.ofNullable(request.usernameClaim()).ifPresent(update::setUsernameClaim);
    Optional.ofNullable(request.singleSignOn()).ifPresent(update::setSingleSignOn);
    Optional.ofNullable(request.scopes())
        .ifPresent(scopes -> update.getScopesBuilder().addAllNames(scopes));
    return change(call, ActionRoutes.conditional(request.ifMatch(), null).setUpdateIssuer(update));
  }

  private Future<IssuerInfo> delete(Call<DeleteIssuer> call) {
    var delete = DeleteIssuerRequest.newBuilder().setName(call.request().issuer());
    return change(
        call, ActionRoutes.conditional(call.request().ifMatch(), null).setDeleteIssuer(delete));
  }

  private Future<IssuerInfo> change(Call<?> call, CatalogChange.Builder change) {
    if (change.getIfAbsent() || !change.getIfMatch().isEmpty()) {
      FormatLevel.SELF_SERVICE.require(catalogs.current(), "a conditional change");
    }
    return call.submit(client, change).map(changed -> info(changed.getIssuer()));
  }

  private IssuerRecord.Builder issuer(PutIssuer request) {
    // The leader fills an empty claim in.
    String omitted = FormatLevel.SAFE_DEFAULTS.isActiveIn(catalogs.current()) ? "" : "sub";
    return IssuerRecord.newBuilder()
        .setName(request.issuer())
        .setUrl(request.url())
        .setAudience(request.audience())
        .setSingleSignOn(request.singleSignOn())
        .addAllScopes(request.scopes())
        .setUsernameClaim(Objects.requireNonNullElse(request.usernameClaim(), omitted))
        .addAllGrants(records(request.grants()));
  }

  private static List<IssuerRecord.Grant> records(List<IssuerInfo.Grant> grants) {
    return grants.stream()
        .map(grant ->
            IssuerRecord.Grant.newBuilder()
                .setClaim(grant.claim())
                .setValue(grant.value())
                .setTenant(grant.tenant())
                .addAllRoles(grant.roles())
                .build())
        .toList();
  }

  /**
   * Leaves out grants of purged tenants, which earlier versions have kept. A client that sent them
   * back would give them to a later tenant of the same name.
   */
  private IssuerInfo info(IssuerRecord issuer) {
    return new IssuerInfo(
        issuer.getName(),
        issuer.getUrl(),
        issuer.getAudience(),
        issuer.getUsernameClaim(),
        IssuerRecords.only(issuer, id -> catalogs.tenant(id).isPresent()).getGrantsList().stream()
            .map(grant ->
                new IssuerInfo.Grant(
                    grant.getClaim(), grant.getValue(), grant.getTenant(), grant.getRolesList()))
            .toList(),
        Timestamps.of(issuer.getCreatedAtMs()),
        issuer.getSingleSignOn(),
        issuer.getScopesList(),
        DefinitionTags.of(issuer),
        access.objectionToIssuer(issuer.getUrl()).orElse(null));
  }
}
