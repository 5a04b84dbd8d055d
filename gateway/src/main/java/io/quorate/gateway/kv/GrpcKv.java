package io.quorate.gateway.kv;

import static io.quorate.proto.error.QuorateException.invalid;

import io.quorate.gateway.batch.WriteOrigin;
import io.quorate.gateway.data.DataPlane;
import io.quorate.gateway.data.GrpcCall;
import io.quorate.gateway.data.GrpcMethods;
import io.quorate.gateway.data.RequestKey;
import io.quorate.gateway.fair.OperationSlots;
import io.quorate.model.access.Authorizer;
import io.quorate.model.access.Principal;
import io.quorate.model.kv.KeyMessages;
import io.quorate.model.kv.KeyOperation;
import io.quorate.model.kv.TxnMessages;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.grpc.PublicMethods;
import io.quorate.proto.op.Keys;
import io.quorate.runtime.fair.Work;
import io.quorate.v1.BatchOperation;
import io.quorate.v1.BatchRequest;
import io.quorate.v1.BatchResponse;
import io.quorate.v1.DeleteRequest;
import io.quorate.v1.DeleteResponse;
import io.quorate.v1.ExpireRequest;
import io.quorate.v1.GetRequest;
import io.quorate.v1.GetResponse;
import io.quorate.v1.PutRequest;
import io.quorate.v1.PutResponse;
import io.quorate.v1.TxnRequest;
import io.quorate.v1.TxnResponse;
import io.vertx.core.Future;
import io.vertx.core.net.SocketAddress;
import java.util.List;

/** The unary methods of {@code quorate.v1.Kv}, by the same rules as the HTTP routes. */
public record GrpcKv(DataPlane plane, TxnRoute transactions) {
  /** The heap that a parsed operation takes, besides its key and value. */
  private static final long OPERATION_BYTES = 160;

  public void bind(GrpcMethods methods) {
    methods.unary(PublicMethods.KV_GET, Permission.DATA_READ, this::get);
    methods.unary(PublicMethods.KV_PUT, Permission.DATA_WRITE, this::put);
    methods.unary(PublicMethods.KV_DELETE, Permission.DATA_WRITE, this::delete);
    methods.unary(PublicMethods.KV_EXPIRE, Permission.DATA_WRITE, this::expire);
    methods.unaryCall(PublicMethods.KV_BATCH, Permission.DATA_USE, this::batch);
    methods.unaryCall(PublicMethods.KV_TXN, Permission.DATA_USE, this::txn);
  }

  private Future<GetResponse> get(Principal caller, GetRequest request, long deadline) {
    byte[] key = Keys.check(request.getKey().toByteArray());
    Authorizer.requireRead(caller, key);
    if (request.getRevision() < 0) {
      throw invalid("revision", "invalid revision: it must be less than 2^63");
    }
    return plane
        .dispatcher()
        .get(
            caller.tenantId(),
            key,
            request.getRevision(),
            request.getKeysOnly(),
            request.getStale(),
            deadline,
            () -> request.getKeysOnly() || plane.hasRoomForValue(caller.tenantId()))
        .map(KeyMessages::get);
  }

  private Future<PutResponse> put(Principal caller, PutRequest request, long deadline) {
    KeyOperation.Put put = KeyMessages.operation(request);
    put.requireRights(caller);
    WriteOrigin origin = RequestKey.of(caller, request.getRequestId()).only();
    return KvRoutes.send(plane, caller, origin, put, deadline).map(KeyMessages::put);
  }

  private Future<DeleteResponse> delete(Principal caller, DeleteRequest request, long deadline) {
    KeyOperation.Delete delete = KeyMessages.operation(request);
    delete.requireRights(caller);
    WriteOrigin origin = RequestKey.of(caller, request.getRequestId()).only();
    return plane.dispatcher().write(origin, delete, deadline).map(KeyMessages::delete);
  }

  private Future<PutResponse> expire(Principal caller, ExpireRequest request, long deadline) {
    KeyOperation.Update expire = KeyMessages.operation(request);
    expire.requireRights(caller);
    WriteOrigin origin = RequestKey.of(caller, request.getRequestId()).only();
    return plane.dispatcher().write(origin, expire, deadline).map(KeyMessages::updated);
  }

  private Future<BatchResponse> batch(GrpcCall<BatchResponse> call, BatchRequest request) {
    int tenantId = call.caller().tenantId();
    int count = KeyMessages.operations(request).size();
    long bytes = request.getSerializedSize() + OPERATION_BYTES * count;
    return plane
        .slots()
        .run(
            tenantId,
            count,
            bytes,
            plane.halfwayTo(call.deadlineNanos()),
            permit ->
                plane
                    .loop()
                    .inTurn(tenantId, (long) Work.OPERATION * count, request)
                    .compose(admitted -> run(call, admitted, permit)));
  }

  private Future<BatchResponse> run(
      GrpcCall<BatchResponse> call, BatchRequest request, OperationSlots.Permit permit) {
    if (call.reply().isOver()) {
      throw ErrorCode.UNAVAILABLE.error("the client has disconnected");
    }
    Principal caller = call.caller();
    List<KeyOperation> operations =
        KeyMessages.operations(request).stream().map(GrpcKv::operation).toList();
    RequestKey requestKey = RequestKey.of(caller, request.getRequestId());
    return BatchExecution.run(plane, caller, requestKey, operations, permit, call.deadlineNanos())
        .map(KeyMessages::batch);
  }

  private Future<TxnResponse> txn(GrpcCall<TxnResponse> call, TxnRequest request) {
    Principal caller = call.caller();
    SocketAddress remote = call.exchange().request().remoteAddress();
    RequestKey requestKey = RequestKey.of(caller, request.getRequestId());
    return transactions
        .commit(caller, remote, requestKey, TxnMessages.read(request), call.deadlineNanos())
        .map(TxnMessages::response);
  }

  private static KeyOperation operation(BatchOperation message) {
    GetRequest get = message.getGet();
    if (get.getRevision() != 0 || get.getStale()) {
      throw invalid("a get in a batch can't set revision or stale");
    }
    return KeyMessages.operation(message);
  }
}
