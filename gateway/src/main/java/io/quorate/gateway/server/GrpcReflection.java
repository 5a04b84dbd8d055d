package io.quorate.gateway.server;

import io.quorate.gateway.data.GrpcMethods;
import io.quorate.gateway.data.GrpcReply;
import io.quorate.internal.v1.reflection.ServerReflectionRequest;
import io.quorate.internal.v1.reflection.ServerReflectionResponse;
import io.quorate.proto.rpc.Methods;
import io.quorate.runtime.grpc.PublicServices;
import io.quorate.runtime.grpc.ServerReflection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Server reflection. Like {@code /openapi.json}, it needs no token. One per event loop, used there
 * only.
 */
final class GrpcReflection {
  private final Set<GrpcReply<ServerReflectionResponse>> streams = new HashSet<>();

  void bind(GrpcMethods methods) {
    methods.anonymous(Methods.REFLECTION, this::open);
    methods.anonymous(Methods.REFLECTION_ALPHA, this::open);
  }

  private void open(GrpcReply<ServerReflectionResponse> reply) {
    streams.add(reply);
    reply.whenOver(() -> streams.remove(reply));
    reply.onMessages(
        ServerReflectionRequest.getDefaultInstance(),
        request -> reply.send(ServerReflection.respond(PublicServices.GATEWAY, request)),
        reply::end);
  }

  /** Cancels the streams that tools have left open, which would block the shutdown. */
  void close() {
    List.copyOf(streams).forEach(GrpcReply::cut);
  }
}
