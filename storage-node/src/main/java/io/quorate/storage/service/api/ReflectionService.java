package io.quorate.storage.service.api;

import io.quorate.internal.v1.reflection.ServerReflectionRequest;
import io.quorate.internal.v1.reflection.ServerReflectionResponse;
import io.quorate.proto.rpc.Methods;
import io.quorate.runtime.grpc.PublicServices;
import io.quorate.runtime.grpc.ServerReflection;
import io.quorate.storage.cluster.rpc.ServedCall;
import io.quorate.storage.cluster.rpc.Service;
import io.vertx.grpc.server.GrpcServer;
import io.vertx.grpc.server.GrpcServerRequest;
import java.util.List;

/** Server reflection at a storage node. Callers need no token. */
public final class ReflectionService implements Service {
  @Override
  public void bind(GrpcServer server) {
    for (var method : List.of(Methods.REFLECTION, Methods.REFLECTION_ALPHA)) {
      server.callHandler(method.server(), grpc -> new Lookups(grpc).openStream());
    }
  }

  /** One stream. It reads the next request when the last response is written. On its event loop. */
  private static final class Lookups
      extends ServedCall<ServerReflectionRequest, ServerReflectionResponse> {
    Lookups(GrpcServerRequest<ServerReflectionRequest, ServerReflectionResponse> grpc) {
      super(grpc);
    }

    @Override
    public void openStream() {
      grpc.endHandler(_ -> {
        if (end()) {
          grpc.response().end();
        }
      });
      super.openStream();
    }

    @Override
    protected void receive(ServerReflectionRequest request) {
      attempt(() -> start(request));
    }

    @Override
    protected void start(ServerReflectionRequest request) {
      ServerReflectionResponse response = ServerReflection.respond(PublicServices.NODE, request);
      grpc.pause();
      grpc.response().write(response).onComplete(written -> grpc.resume());
    }
  }
}
