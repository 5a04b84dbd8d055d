package io.quorate.storage.rpc.api;

import io.quorate.proto.auth.Authorizer;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.op.Keys;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.OperationCodec;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.rpc.KeyMessages;
import io.quorate.proto.rpc.Records;
import io.quorate.storage.catalog.KeyRouter;
import io.quorate.v1.DeleteRequest;
import io.quorate.v1.GetRequest;
import io.quorate.v1.PutRequest;

/**
 * Converts the messages of kv.proto to operations, validating the input and authorizing the caller.
 * Pure.
 */
final class KvMessages {
  private KvMessages() {}

  static ReadOperation.Get get(KvSession session, GetRequest request) {
    byte[] key = Keys.check(request.getKey().toByteArray());
    Authorizer.requireRead(session.caller(), key);
    KeyRouter.Route route = session.route(key);
    return new ReadOperation.Get(
        session.tenantId(),
        route.shard(),
        route.epoch(),
        request.getRevision(),
        request.getKeysOnly(),
        key);
  }

  static Operation.Put put(KvSession session, PutRequest request) {
    Keys.checkValue(request.getValue().size());
    byte[] key = Keys.check(request.getKey().toByteArray());
    Lifetime lifetime = Records.lifetime(request.getTtlMs(), request.getLease());
    Authorizer.requireWrite(session.caller(), key);
    Authorizer.requireAllLeases(session.caller(), lifetime);
    KeyRouter.Route route = session.route(key);
    return new Operation.Put(
        session.tenantId(),
        route.shard(),
        route.epoch(),
        KeyMessages.condition(request.getCondition()),
        key,
        request.getValue().toByteArray(),
        lifetime);
  }

  static Operation.Delete delete(KvSession session, DeleteRequest request) {
    byte[] key = Keys.check(request.getKey().toByteArray());
    Authorizer.requireWrite(session.caller(), key);
    KeyRouter.Route route = session.route(key);
    return new Operation.Delete(
        session.tenantId(),
        route.shard(),
        route.epoch(),
        KeyMessages.condition(request.getCondition()),
        key);
  }

  static byte[] encode(Operation operation) {
    return OperationCodec.write(operation, new ByteWriter(256)).toByteArray();
  }
}
