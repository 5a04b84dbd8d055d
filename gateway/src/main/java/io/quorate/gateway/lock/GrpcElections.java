package io.quorate.gateway.lock;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.quorate.gateway.data.GrpcMethods;
import io.quorate.gateway.data.RequestKey;
import io.quorate.model.access.Authorizer;
import io.quorate.model.access.Principal;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.grpc.PublicMethods;
import io.quorate.proto.op.Keys;
import io.quorate.proto.queue.Candidate;
import io.quorate.proto.queue.QueueName;
import io.quorate.v1.CampaignResponse;
import io.quorate.v1.ElectionListResponse;
import io.quorate.v1.LeaderResponse;
import io.quorate.v1.ProclaimRequest;
import io.quorate.v1.ProclaimResponse;
import io.quorate.v1.ResignResponse;
import io.vertx.core.Future;
import org.jspecify.annotations.Nullable;

/** {@code quorate.v1.Election}, by the same rules as the HTTP routes. */
public record GrpcElections(Queues queues) {
  public void bind(GrpcMethods methods) {
    GrpcQueueCalls calls = new GrpcQueueCalls(queues, QueueName.Kind.ELECTION, methods);
    calls.claims(
        PublicMethods.CAMPAIGN,
        (call, request) -> {
          Keys.checkValue(request.getValue().size());
          return calls.options(
              call,
              request.getName(),
              request.getValue(),
              request.getLease(),
              request.getTtlMs(),
              request.getWaitMs(),
              request.getKeep(),
              request.getRequestId());
        },
        place -> CampaignResponse.newBuilder().setLeader(ShownPlace.own(place).message()).build());
    methods.unary(
        PublicMethods.PROCLAIM,
        Permission.DATA_WRITE,
        (caller, request, deadline) -> proclaim(calls, caller, request));
    methods.unary(
        PublicMethods.RESIGN,
        Permission.DATA_WRITE,
        (caller, request, deadline) ->
            calls
                .leave(caller, request.getName(), request.getLease(), request.getRequestId())
                .map(left -> ResignResponse.getDefaultInstance()));
    methods.unary(
        PublicMethods.LEADER,
        Permission.DATA_READ,
        (caller, request, deadline) ->
            queues
                .leader(caller, calls.name(request.getName()))
                .map(led -> message(led.leader()).setCandidates(led.candidates()).build()));
    methods.streaming(
        PublicMethods.OBSERVE,
        Permission.DATA_READ,
        (call, request) -> {
          QueueName name = calls.name(request.getName());
          Authorizer.requireRead(call.caller(), name);
          new LeaderStream(queues, name, call).open();
        });
    methods.unaryCall(
        PublicMethods.ELECTION_LIST,
        Permission.DATA_READ,
        (call, request) ->
            calls.list(call, request.getLimit(), request.getPageToken()).map(GrpcElections::list));
  }

  private static ElectionListResponse list(QueueListing.Page page) {
    ElectionListResponse.Builder response = ElectionListResponse.newBuilder();
    for (QueueListing.Item item : page.items()) {
      response.addItems(
          ElectionListResponse.Item.newBuilder()
              .setName(ByteString.copyFrom(item.name().name()))
              .setState(message(item.first()).setCandidates(item.waiting() + 1)));
    }
    return response.setNextPageToken(page.nextToken()).build();
  }

  private Future<ProclaimResponse> proclaim(
      GrpcQueueCalls calls, Principal caller, ProclaimRequest request) {
    Keys.checkValue(request.getValue().size());
    QueueName name = calls.name(request.getName());
    Authorizer.requireTurn(caller, name);
    return queues
        .proclaim(
            RequestKey.of(caller, request.getRequestId()),
            name,
            GrpcQueueCalls.lease(request.getLease()),
            request.getValue().toByteArray())
        .map(led -> ProclaimResponse.newBuilder().setModRevision(led.modRevision()).build());
  }

  /** Builds the response for a leader with its value; {@code leader} is null without a leader. */
  static LeaderResponse.Builder message(@Nullable Candidate leader) {
    LeaderResponse.Builder response = LeaderResponse.newBuilder();
    if (leader != null) {
      response
          .setLeader(ShownPlace.first(QueueName.Kind.ELECTION, leader).message())
          .setValue(UnsafeByteOperations.unsafeWrap(leader.entry().value()))
          .setModRevision(leader.entry().modRevision());
    }
    return response;
  }
}
