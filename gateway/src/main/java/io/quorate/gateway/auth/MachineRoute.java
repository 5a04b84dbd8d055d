package io.quorate.gateway.auth;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.client.admin.Schema;
import io.quorate.gateway.catalog.AuthorityCalls;
import io.quorate.gateway.catalog.RequestOrigin;
import io.quorate.gateway.http.RequestReader;
import io.quorate.gateway.http.RouteModule;
import io.quorate.internal.v1.MachineReply;
import io.quorate.internal.v1.SignedMachineRequest;
import io.quorate.internal.v1.TokenCreator;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.rpc.Methods;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.Base64;

/**
 * Relays the signed requests of {@code quorate join} and {@code quorate machine} to a storage node,
 * which authenticates them. One per event loop.
 */
final class MachineRoute implements RouteModule {
  /** Each can take a turn in the queue of catalog changes, where sign-ins wait too. */
  private static final int MAX_IN_FLIGHT = 16;

  private record MachineCall(@Schema(maxLength = 32_768) String message) {}

  private final AuthorityCalls authorities;
  private final SignIn signIn;
  private final UnverifiedLimit limit = new UnverifiedLimit(MAX_IN_FLIGHT);

  MachineRoute(AuthorityCalls authorities, SignIn signIn) {
    this.authorities = authorities;
    this.signIn = signIn;
  }

  @Override
  public void mount(Router router) {
    router.post("/v1/auth/machine").handler(this::relay);
  }

  private void relay(RoutingContext context) {
    RequestOrigin origin = RequestOrigin.of(context);
    SignedMachineRequest request =
        parse(RequestReader.read(MachineCall.class, context).message()).toBuilder()
            .setClientAddress(origin.address())
            .setRequestId(origin.requestId())
            .build();
    AuthRoutes.send(
        context,
        limit
            .run(origin.address(), () -> authorities.call(Methods.MACHINES_CALL, request))
            .compose(reply -> response(reply, origin)));
  }

  private static SignedMachineRequest parse(String message) {
    try {
      return SignedMachineRequest.parseFrom(Base64.getDecoder().decode(message));
    } catch (IllegalArgumentException | InvalidProtocolBufferException e) {
      throw ErrorCode.INVALID_ARGUMENT.error("'message' is not a request of a machine", e);
    }
  }

  private Future<JsonObject> response(MachineReply reply, RequestOrigin origin) {
    JsonObject json =
        JsonObject.of(
            "message",
            Base64.getEncoder()
                .encodeToString(reply.toBuilder().clearCreator().build().toByteArray()));
    TokenCreator creator = reply.getCreator();
    if (creator.getUsername().isEmpty()) {
      return Future.succeededFuture(json);
    }
    return signIn
        .byMachineToken(creator, origin)
        .map(session ->
            json.put("username", creator.getUsername())
                .put("session", signIn.tokens().sessionResponse(session)));
  }
}
