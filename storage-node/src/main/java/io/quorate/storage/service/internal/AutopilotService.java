package io.quorate.storage.service.internal;

import io.quorate.internal.v1.AutopilotReply;
import io.quorate.internal.v1.AutopilotRequest;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ObservedCluster;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.admin.ApiJson;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.cluster.catalog.CatalogFeed;
import io.quorate.storage.cluster.rpc.InboundCall;
import io.quorate.storage.cluster.rpc.Leaders;
import io.quorate.storage.cluster.rpc.Service;
import io.quorate.storage.control.autopilot.Autopilot;
import io.quorate.storage.control.autopilot.Forecast;
import io.quorate.storage.control.autopilot.LoadDemand;
import io.quorate.storage.data.group.Groups;
import io.vertx.grpc.server.GrpcServer;
import java.util.Optional;
import java.util.function.Supplier;

/** {@code Node/Autopilot}: says what the autopilot does, or would do if it were on. */
public record AutopilotService(
    CatalogFeed feed, Groups groups, Supplier<Optional<ObservedCluster>> observation)
    implements Service {
  @Override
  public void bind(GrpcServer server) {
    InboundCall.serveBlocking(server, Methods.NODE_AUTOPILOT, this::explain);
  }

  private AutopilotReply explain(AutopilotRequest request) {
    CatalogView view = feed.require();
    var _ = new Leaders(view, groups).require(CatalogKeys.GROUP, false);
    ObservedCluster observed =
        observation
            .get()
            .orElseThrow(() ->
                ErrorCode.UNAVAILABLE.error(
                    "the controller has not observed the nodes yet; retry in a few seconds"));
    return AutopilotReply.newBuilder()
        .setState(
            Autopilot.of(observed).next(view, observed).reason()
                + LoadDemand.advice(view, observed))
        .setPlan(ApiJson.encode(Forecast.of(view, observed, request.getMaxSteps())))
        .build();
  }
}
