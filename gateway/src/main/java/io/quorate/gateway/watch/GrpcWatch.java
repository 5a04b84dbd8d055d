package io.quorate.gateway.watch;

import io.quorate.gateway.data.GrpcCall;
import io.quorate.gateway.data.GrpcMethods;
import io.quorate.proto.auth.Authorizer;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.key.KeyRange;
import io.quorate.proto.rpc.Methods;
import io.quorate.proto.rpc.WatchMessages;
import io.quorate.proto.watch.WatchedKeys;
import io.quorate.v1.WatchRequest;
import io.quorate.v1.WatchResponse;

/** {@code Watch/Watch}: the same watches as over HTTP. */
public record GrpcWatch(WatchHub hub) {
  public void bind(GrpcMethods methods) {
    methods.streaming(Methods.WATCH, Permission.DATA_READ, this::open);
  }

  private void open(GrpcCall<WatchRequest, WatchResponse> call, WatchRequest request) {
    KeyRange range = WatchMessages.range(request);
    int tenantId = call.caller().tenantId();
    Authorizer.requireRead(call.caller(), range.start(), range.end());
    Runnable access =
        () ->
            Authorizer.requireRead(
                call.requireStill(Permission.DATA_READ), range.start(), range.end());
    hub.open(
            new WatchedKeys(tenantId, range.start(), range.end(), WatchMessages.filter(request)),
            start(request),
            access,
            new GrpcSink(call.reply(), hub.budget().of(tenantId)))
        .onFailure(call.reply()::fail);
  }

  private static WatchHub.Start start(WatchRequest message) {
    if (!message.getResumeToken().isEmpty()) {
      return new WatchHub.Start.Resume(message.getResumeToken());
    }
    return message.getStartRevision() != 0
        ? new WatchHub.Start.FromRevision(message.getStartRevision())
        : new WatchHub.Start.Now();
  }
}
