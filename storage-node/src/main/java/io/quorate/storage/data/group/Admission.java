package io.quorate.storage.data.group;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.ReadOperation;
import io.quorate.storage.data.apply.GroupStateMachine;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Admission control for reads and writes. A rejected operation never reaches the log, so replicas
 * need not agree on the decision. Called for each operation, by any thread; must not block.
 */
public interface Admission {
  /** Admits every operation. */
  Admission FREE = new Admission() {};

  /** False until a node that has started gets the catalog; it may know earlier rules meanwhile. */
  default boolean hasCatalog() {
    return true;
  }

  /** Whether all replicas can read the commands that record times and authors. */
  default boolean hasAuthors() {
    return false;
  }

  /** Whether all replicas can keep every request id until it expires. */
  default boolean keepsRequestIds() {
    return false;
  }

  /** Why a tenant may not read; null: it may. */
  default @Nullable ErrorCode refusalOfRead(int tenantId) {
    return null;
  }

  /** Why a tenant may not make this read; null: it may. */
  default @Nullable ErrorCode refusalOfRead(ReadOperation read) {
    return refusalOfRead(read.tenantId());
  }

  /** Why not all replicas could apply a write; null: they can. It binds restores too. */
  default @Nullable ErrorCode refusalOfFormat(Operation operation) {
    return null;
  }

  /** Why this group, in its current state, rejects a write; null to admit it. */
  default Outcome.@Nullable Refused refusalOfWrite(
      String groupId, Operation operation, GroupStateMachine machine) {
    return null;
  }

  /** The tenants whose clients can't renew their leases, or could not until a moment ago. */
  default Stream<Integer> cannotRenew() {
    return Stream.empty();
  }
}
