package io.quorate.gateway.lock;

import com.google.protobuf.ByteString;
import io.quorate.gateway.data.GrpcMethods;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.grpc.PublicMethods;
import io.quorate.proto.queue.Candidate;
import io.quorate.proto.queue.QueueName;
import io.quorate.v1.LockGetResponse;
import io.quorate.v1.LockListResponse;
import io.quorate.v1.LockResponse;
import io.quorate.v1.UnlockResponse;
import java.util.List;

/** {@code quorate.v1.Lock}, by the same rules as the HTTP routes. */
public record GrpcLocks(Queues queues) {
  public void bind(GrpcMethods methods) {
    GrpcQueueCalls calls = new GrpcQueueCalls(queues, QueueName.Kind.LOCK, methods);
    calls.claims(
        PublicMethods.LOCK,
        (call, request) ->
            calls.options(
                call,
                request.getName(),
                ByteString.EMPTY,
                request.getLease(),
                request.getTtlMs(),
                request.getWaitMs(),
                request.getKeep(),
                request.getRequestId()),
        place -> LockResponse.newBuilder().setHolder(ShownPlace.own(place).message()).build());
    methods.unary(
        PublicMethods.UNLOCK,
        Permission.DATA_WRITE,
        (caller, request, deadline) ->
            calls
                .leave(caller, request.getName(), request.getLease(), request.getRequestId())
                .map(left -> UnlockResponse.getDefaultInstance()));
    methods.unary(
        PublicMethods.LOCK_GET,
        Permission.DATA_READ,
        (caller, request, deadline) ->
            queues.places(caller, calls.name(request.getName())).map(GrpcLocks::message));
    methods.unaryCall(
        PublicMethods.LOCK_LIST,
        Permission.DATA_READ,
        (call, request) ->
            calls.list(call, request.getLimit(), request.getPageToken()).map(GrpcLocks::list));
  }

  private static LockListResponse list(QueueListing.Page page) {
    LockListResponse.Builder response = LockListResponse.newBuilder();
    for (QueueListing.Item item : page.items()) {
      response.addItems(
          LockListResponse.Item.newBuilder()
              .setName(ByteString.copyFrom(item.name().name()))
              .setHolder(ShownPlace.first(QueueName.Kind.LOCK, item.first()).message())
              .setWaiting(item.waiting()));
    }
    return response.setNextPageToken(page.nextToken()).build();
  }

  private static LockGetResponse message(List<Candidate> places) {
    LockGetResponse.Builder response = LockGetResponse.newBuilder();
    if (!places.isEmpty()) {
      response.setHolder(ShownPlace.first(QueueName.Kind.LOCK, places.get(0)).message());
      Queues.waiters(places)
          .forEach(place -> response.addQueue(ShownPlace.waiter(place).message()));
      response.setWaiting(places.size() - 1);
    }
    return response.build();
  }
}
