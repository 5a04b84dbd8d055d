package io.quorate.gateway.server;

import io.quorate.gateway.upstream.UpstreamOptions;
import io.quorate.internal.v1.NodeStatus;
import io.quorate.internal.v1.StatusRequest;
import io.quorate.proto.config.HostPort;
import io.quorate.proto.rpc.Methods;
import io.quorate.runtime.discovery.DiscoverCommand;
import io.quorate.runtime.discovery.DiscoveryReport;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.grpc.client.GrpcClient;
import io.vertx.grpc.client.GrpcClientResponse;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Entry point of {@code quorate gateway --config FILE --discover}. It needs no cluster. */
public final class GatewayDiscoverMain {
  private static final int TIMEOUT_MS = 10_000;
  private static final long MAX_STATUS_BYTES = 16 << 20;

  private GatewayDiscoverMain() {}

  public static void main(String[] args) {
    DiscoverCommand.run("gateway", args, GatewayDiscoverMain::discover);
  }

  private static DiscoveryReport discover(Path file) {
    GatewayConfig config = GatewayConfigFile.read(file, System.getenv());
    Vertx vertx = DiscoveryReport.newVertx();
    // The gateway's own timeouts are too short for the first connection of a JVM.
    UpstreamOptions options =
        new UpstreamOptions(
                config.upstream().clusterKey(), Optional.empty(), TIMEOUT_MS, TIMEOUT_MS)
            .withTls(Certificates.open(vertx, config.tls()).upstream());
    GrpcClient client = options.grpcClient(vertx, MAX_STATUS_BYTES);
    return DiscoveryReport.collect(
        vertx, config.seeds(), address -> status(client, options, address));
  }

  private static Future<NodeStatus> status(
      GrpcClient client, UpstreamOptions options, HostPort address) {
    return client
        .request(address.socketAddress(), Methods.NODE_STATUS.client())
        .compose(call -> {
          options.identify(call.headers());
          return call.send(StatusRequest.getDefaultInstance()).compose(GrpcClientResponse::last);
        })
        .timeout(TIMEOUT_MS, TimeUnit.MILLISECONDS);
  }
}
