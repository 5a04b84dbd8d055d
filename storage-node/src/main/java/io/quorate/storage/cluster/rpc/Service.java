package io.quorate.storage.cluster.rpc;

import io.vertx.grpc.server.GrpcServer;

/**
 * A set of gRPC methods. Bound once on each event loop; state created there is local to that loop.
 */
public interface Service {
  void bind(GrpcServer server);
}
