package io.quorate.gateway.watch;

import io.quorate.gateway.data.GrpcCall;
import io.quorate.gateway.data.GrpcMethods;
import io.quorate.model.access.Authorizer;
import io.quorate.model.watch.WatchMessages;
import io.quorate.model.watch.WatchStart;
import io.quorate.model.watch.WatchedKeys;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.grpc.PublicMethods;
import io.quorate.v1.WatchRequest;
import io.quorate.v1.WatchResponse;
import io.vertx.core.Future;

/** {@code Watch/Watch}: the same watches as over HTTP. */
public record GrpcWatch(WatchHub hub) {
  public void bind(GrpcMethods methods) {
    methods.streaming(PublicMethods.WATCH, Permission.DATA_READ, this::open);
  }

  private void open(GrpcCall<WatchResponse> call, WatchRequest request) {
    WatchedKeys keys = WatchMessages.keys(call.caller().tenantId(), request);
    Authorizer.requireRead(call.caller(), keys.start(), keys.end());
    Runnable access =
        () ->
            Authorizer.requireRead(
                call.requireStill(Permission.DATA_READ), keys.start(), keys.end());
    GrpcSink sink = new GrpcSink(call.reply(), hub.budget().of(keys.tenantId()));
    WatchStart start = WatchMessages.start(request);
    Future<?> opened =
        request.getAtomic()
            ? hub.openAtomic(keys, start, access, sink)
            : hub.open(keys, start, access, sink);
    opened.onFailure(call.reply()::fail);
  }
}
