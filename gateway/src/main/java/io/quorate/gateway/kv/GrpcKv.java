package io.quorate.gateway.kv;

import static io.quorate.proto.error.QuorateException.invalid;

import io.quorate.gateway.batch.WriteOrigin;
import io.quorate.gateway.data.DataPlane;
import io.quorate.gateway.data.GrpcCall;
import io.quorate.gateway.data.GrpcMethods;
import io.quorate.gateway.data.RequestKey;
import io.quorate.proto.auth.Authorizer;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.auth.Principal;
import io.quorate.proto.op.Keys;
import io.quorate.proto.op.Limits;
import io.quorate.proto.rpc.KeyMessages;
import io.quorate.proto.rpc.Methods;
import io.quorate.proto.rpc.Records;
import io.quorate.proto.rpc.TxnMessages;
import io.quorate.v1.BatchRequest;
import io.quorate.v1.BatchResponse;
import io.quorate.v1.DeleteRequest;
import io.quorate.v1.DeleteResponse;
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
  public void bind(GrpcMethods methods) {
    methods.unary(Methods.KV_GET, Permission.DATA_READ, this::get);
    methods.unary(Methods.KV_PUT, Permission.DATA_WRITE, this::put);
    methods.unary(Methods.KV_DELETE, Permission.DATA_WRITE, this::delete);
    methods.unary(Methods.KV_BATCH, Permission.DATA_USE, this::batch);
    methods.unaryCall(Methods.KV_TXN, Permission.DATA_USE, this::txn);
  }

  private Future<GetResponse> get(Principal caller, GetRequest request, long deadline) {
    byte[] key = Keys.check(request.getKey().toByteArray());
    Authorizer.requireRead(caller, key);
    if (request.getRevision() < 0) {
      throw invalid("invalid revision: it must be less than 2^63");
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
    BatchOperation.Put put = put(request);
    put.requireRights(caller);
    WriteOrigin origin = RequestKey.of(caller.tenantId(), request.getRequestId()).only();
    return put.send(plane, caller, origin, deadline).map(KeyMessages::put);
  }

  private Future<DeleteResponse> delete(Principal caller, DeleteRequest request, long deadline) {
    BatchOperation.Delete delete = delete(request);
    delete.requireRights(caller);
    WriteOrigin origin = RequestKey.of(caller.tenantId(), request.getRequestId()).only();
    return delete.send(plane.dispatcher(), origin, deadline).map(KeyMessages::delete);
  }

  private Future<BatchResponse> batch(Principal caller, BatchRequest request, long deadline) {
    if (request.getOperationsCount() > Limits.MAX_BATCH_OPERATIONS) {
      throw invalid("a batch has at most " + Limits.MAX_BATCH_OPERATIONS + " operations");
    }
    List<BatchOperation> operations =
        request.getOperationsList().stream().map(GrpcKv::operation).toList();
    RequestKey requestKey = RequestKey.of(caller.tenantId(), request.getRequestId());
    return BatchExecution.run(plane, caller, requestKey, operations, deadline)
        .map(KeyMessages::batch);
  }

  private Future<TxnResponse> txn(GrpcCall<TxnRequest, TxnResponse> call, TxnRequest request) {
    Principal caller = call.caller();
    SocketAddress remote = call.request().connection().remoteAddress();
    RequestKey requestKey = RequestKey.of(caller.tenantId(), request.getRequestId());
    return transactions
        .commit(caller, remote, requestKey, TxnMessages.read(request), call.deadlineNanos())
        .map(TxnMessages::response);
  }

  private static BatchOperation operation(io.quorate.v1.BatchOperation operation) {
    return switch (operation.getOperationCase()) {
      case GET -> {
        GetRequest get = operation.getGet();
        if (get.getRevision() != 0 || get.getStale() || get.getKeysOnly()) {
          throw invalid("a get in a batch can't set revision, stale or keys_only");
        }
        yield new BatchOperation.Get(Keys.check(get.getKey().toByteArray()));
      }
      case PUT -> {
        requireNone(operation.getPut().getRequestId());
        yield put(operation.getPut());
      }
      case DELETE -> {
        requireNone(operation.getDelete().getRequestId());
        yield delete(operation.getDelete());
      }
      case OPERATION_NOT_SET -> throw invalid("an operation is empty");
    };
  }

  private static void requireNone(String requestId) {
    if (!requestId.isEmpty()) {
      throw invalid("set request_id on the batch, not on its operations");
    }
  }

  private static BatchOperation.Put put(PutRequest put) {
    Keys.checkValue(put.getValue().size());
    return new BatchOperation.Put(
        Keys.check(put.getKey().toByteArray()),
        put.getValue().toByteArray(),
        KeyMessages.condition(put.getCondition()),
        Records.lifetime(put.getTtlMs(), put.getLease()));
  }

  private static BatchOperation.Delete delete(DeleteRequest delete) {
    return new BatchOperation.Delete(
        Keys.check(delete.getKey().toByteArray()), KeyMessages.condition(delete.getCondition()));
  }
}
