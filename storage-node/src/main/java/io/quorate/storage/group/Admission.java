package io.quorate.storage.group;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Operation;
import io.quorate.storage.apply.GroupStateMachine;
import org.jspecify.annotations.Nullable;

/**
 * Admission control for reads and writes. A rejected operation never reaches the log, so replicas
 * need not agree on the decision. Called for each operation, by any thread; must not block.
 */
public interface Admission {
  /** Lets everybody in. */
  Admission FREE = new Admission() {};

  /** Why a tenant may not read; null: it may. */
  default @Nullable ErrorCode refusalOfRead(int tenantId) {
    return null;
  }

  /** Why a write is not to be done by this group, which holds that state; null: it is. */
  default @Nullable ErrorCode refusalOfWrite(
      String groupId, Operation operation, GroupStateMachine machine) {
    return null;
  }
}
