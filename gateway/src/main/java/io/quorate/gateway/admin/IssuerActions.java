package io.quorate.gateway.admin;

import io.quorate.client.admin.IssuerInfo;
import io.quorate.client.admin.IssuerRequests.DeleteIssuer;
import io.quorate.client.admin.IssuerRequests.ListIssuers;
import io.quorate.client.admin.IssuerRequests.PutIssuer;
import io.quorate.gateway.admin.ActionRoutes.Call;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.json.Timestamps;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.DeleteIssuerRequest;
import io.quorate.internal.v1.IssuerRecord;
import io.quorate.proto.catalog.DefinitionTags;
import io.quorate.proto.catalog.FormatLevel;
import io.vertx.core.Future;
import java.util.Objects;

/** Actions on external issuers, whose tokens are exchanged for access tokens. */
record IssuerActions(CatalogSource catalogs, CatalogClient client) {

  void mount(ActionRoutes routes) {
    routes.serve(
        ListIssuers.class,
        call ->
            Future.succeededFuture(
                catalogs.current().getIssuersList().stream().map(IssuerActions::info).toList()));
    routes.serve(PutIssuer.class, this::put);
    routes.serve(DeleteIssuer.class, this::delete);
  }

  private Future<IssuerInfo> put(Call<PutIssuer> call) {
    PutIssuer request = call.request();
    return change(
        call,
        DefinitionActions.conditional(request.ifMatch(), request.ifNoneMatch())
            .setPutIssuer(issuer(request)));
  }

  private Future<IssuerInfo> delete(Call<DeleteIssuer> call) {
    var delete = DeleteIssuerRequest.newBuilder().setName(call.request().issuer());
    return change(
        call,
        DefinitionActions.conditional(call.request().ifMatch(), null).setDeleteIssuer(delete));
  }

  private Future<IssuerInfo> change(Call<?> call, CatalogChange.Builder change) {
    if (change.getIfAbsent() || !change.getIfMatch().isEmpty()) {
      FormatLevel.SELF_SERVICE.require(catalogs.current(), "a conditional change");
    }
    return (call.request().dryRun()
            ? client.dryRun(call.actor(), change)
            : client.change(call.actor(), change))
        .map(changed -> info(changed.getIssuer()));
  }

  private static IssuerRecord.Builder issuer(PutIssuer request) {
    IssuerRecord.Builder issuer =
        IssuerRecord.newBuilder()
            .setName(request.issuer())
            .setUrl(request.url())
            .setAudience(request.audience())
            .setSingleSignOn(request.singleSignOn())
            .addAllScopes(request.scopes())
            .setUsernameClaim(Objects.requireNonNullElse(request.usernameClaim(), "sub"));
    for (IssuerInfo.Grant grant : request.grants()) {
      issuer
          .addGrantsBuilder()
          .setClaim(grant.claim())
          .setValue(grant.value())
          .setTenant(grant.tenant())
          .addAllRoles(grant.roles());
    }
    return issuer;
  }

  private static IssuerInfo info(IssuerRecord issuer) {
    return new IssuerInfo(
        issuer.getName(),
        issuer.getUrl(),
        issuer.getAudience(),
        issuer.getUsernameClaim(),
        issuer.getGrantsList().stream()
            .map(
                grant ->
                    new IssuerInfo.Grant(
                        grant.getClaim(),
                        grant.getValue(),
                        grant.getTenant(),
                        grant.getRolesList()))
            .toList(),
        Timestamps.of(issuer.getCreatedAtMs()),
        issuer.getSingleSignOn(),
        issuer.getScopesList(),
        DefinitionTags.of(issuer));
  }
}
