package io.quorate.storage.service.internal;

import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.rpc.Methods;
import io.quorate.runtime.settings.LiveConfig;
import io.quorate.storage.cluster.catalog.CatalogFeed;
import io.quorate.storage.cluster.rpc.InboundCall;
import io.quorate.storage.cluster.rpc.Leaders;
import io.quorate.storage.cluster.rpc.Service;
import io.quorate.storage.data.group.Groups;
import io.vertx.grpc.server.GrpcServer;

/** {@code quorate.internal.v1.ServerSettings}. */
public record SettingsService(
    LiveConfig<?> config, CatalogFeed feed, Groups groups, GatewayRelay relay) implements Service {
  @Override
  public void bind(GrpcServer server) {
    InboundCall.serveBlocking(
        server, Methods.SETTINGS_OF_NODE, request -> config.handle(request.getAction()));
    InboundCall.serveAsync(
        server,
        Methods.SETTINGS_OF_GATEWAYS,
        ErrorCode.DEADLINE_EXCEEDED,
        request -> {
          var _ = new Leaders(feed.require(), groups).require(CatalogKeys.GROUP, false);
          return relay.forward(request);
        });
  }
}
