package io.quorate.storage.service.internal;

import io.quorate.internal.v1.ShareRequest;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.grpc.Method;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.cluster.catalog.CatalogFeed;
import io.quorate.storage.cluster.rpc.InboundCall;
import io.quorate.storage.cluster.rpc.Leaders;
import io.quorate.storage.cluster.rpc.Service;
import io.quorate.storage.data.group.Groups;
import io.quorate.storage.service.rates.RateShares;
import io.vertx.grpc.server.GrpcServer;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * {@code quorate.internal.v1.Rates}, served by the leader of {@code meta}.
 *
 * @param reports receives each report of a gateway
 */
public record RatesService(
    CatalogFeed feed,
    Groups groups,
    RateShares shares,
    Consumer<ShareRequest> reports,
    GatewayRelay relay)
    implements Service {

  @Override
  public void bind(GrpcServer server) {
    serve(
        server,
        Methods.RATES_SHARE,
        report -> {
          reports.accept(report);
          return shares.share(report).toBuilder()
              .putAllSettingsRequests(relay.exchange(report))
              .build();
        });
    serve(server, Methods.RATES_TRAFFIC, request -> shares.traffic(request.getTenantId()));
  }

  private <Q, R> void serve(GrpcServer server, Method<Q, R> method, Function<Q, R> handler) {
    InboundCall.serveInline(
        server,
        method,
        request -> {
          var _ = new Leaders(feed.require(), groups).require(CatalogKeys.GROUP, false);
          return handler.apply(request);
        });
  }
}
