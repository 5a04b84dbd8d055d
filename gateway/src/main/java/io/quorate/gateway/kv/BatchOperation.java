package io.quorate.gateway.kv;

import io.quorate.gateway.batch.Dispatcher;
import io.quorate.gateway.batch.WriteOrigin;
import io.quorate.gateway.data.DataPlane;
import io.quorate.proto.auth.Authorizer;
import io.quorate.proto.auth.Principal;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Outcome;
import io.vertx.core.Future;
import java.util.List;
import java.util.stream.LongStream;

/** An operation on one key, by itself or in a batch. */
public sealed interface BatchOperation {
  byte[] key();

  /**
   * Checks that the caller may perform this operation.
   *
   * @throws QuorateException PERMISSION_DENIED
   */
  default void requireRights(Principal caller) {
    if (this instanceof Get) {
      Authorizer.requireRead(caller, key());
    } else {
      Authorizer.requireWrite(caller, key());
    }
  }

  /** Returns the lease id that each operation attaches its key to; 0 for none. */
  static LongStream leaseIds(List<BatchOperation> operations) {
    return operations.stream()
        .mapToLong(operation -> operation instanceof Put put ? put.lifetime().leaseId() : 0);
  }

  record Get(byte[] key) implements BatchOperation {}

  /** A write, which its group applies under a condition. */
  sealed interface Write extends BatchOperation {
    Future<Outcome> send(Dispatcher dispatcher, WriteOrigin origin, long deadlineNanos);
  }

  record Put(byte[] key, byte[] value, Condition condition, Lifetime lifetime) implements Write {
    @Override
    public Future<Outcome> send(Dispatcher dispatcher, WriteOrigin origin, long deadlineNanos) {
      return dispatcher.put(origin, condition, key, value, lifetime, deadlineNanos);
    }

    /** Sends the put after checking that the caller may use its lease. */
    Future<Outcome> send(
        DataPlane plane, Principal caller, WriteOrigin origin, long deadlineNanos) {
      return lifetime.leaseId() == 0
          ? send(plane.dispatcher(), origin, deadlineNanos)
          : plane
              .leases()
              .require(caller, lifetime.leaseId(), deadlineNanos)
              .compose(may -> send(plane.dispatcher(), origin, deadlineNanos));
    }
  }

  record Delete(byte[] key, Condition condition) implements Write {
    @Override
    public Future<Outcome> send(Dispatcher dispatcher, WriteOrigin origin, long deadlineNanos) {
      return dispatcher.delete(origin, condition, key, deadlineNanos);
    }
  }
}
