package io.quorate.gateway.admin.cluster;

import io.quorate.client.admin.TakeoverRequests.UndoTakeover;
import io.quorate.gateway.admin.action.ActionRoutes;
import io.quorate.gateway.admin.action.ActionRoutes.Call;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.TakeoverChange;
import io.quorate.model.catalog.FormatLevel;
import io.vertx.core.Future;

/** The action on a cluster that a rebuild has replaced. One per event loop. */
public record TakeoverActions(CatalogSource catalogs, CatalogClient client) {
  public void mount(ActionRoutes routes) {
    routes.serve(UndoTakeover.class, this::undo);
  }

  private Future<Void> undo(Call<UndoTakeover> call) {
    FormatLevel.FLEET.require(catalogs.current(), "undoing a takeover");
    TakeoverChange undo = TakeoverChange.newBuilder().setUndo(call.request().cluster()).build();
    return client.change(call.actor(), CatalogChange.newBuilder().setTakeover(undo)).mapEmpty();
  }
}
