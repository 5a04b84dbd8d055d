package io.quorate.storage.data.group;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.storage.data.apply.GroupStateMachine;
import io.quorate.storage.data.apply.write.DeduplicationTable;
import io.quorate.storage.platform.memory.RequestIdBudget;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Admission control for request ids. It charges a replica's ids to the node's {@link
 * RequestIdBudget}, and rejects the new ids of a tenant that has used up its share. Thread-safe.
 */
public final class RequestIdAdmission implements AutoCloseable {
  private static final Outcome.Refused REJECTION =
      new Outcome.Refused(
          ErrorCode.TOO_MANY_REQUESTS,
          "a storage node has no memory for more idempotency keys of this tenant; retry later, or ask an operator to give the nodes more memory");

  private final GroupStateMachine machine;
  private final RequestIdBudget budget;
  private final LongAdder rejections = new LongAdder();
  private volatile BooleanSupplier peerLacksMemory = () -> false;

  // Guarded by this.
  private long chargedBytes;
  private Map<Integer, Long> attributedBytes = Map.of();
  private boolean isClosed;

  RequestIdAdmission(GroupStateMachine machine, RequestIdBudget budget) {
    this.machine = machine;
    this.budget = budget;
  }

  /** Charges the current size of the index. */
  synchronized void measure() {
    long bytes = isClosed ? 0 : machine.requests().indexBytes();
    if (bytes != chargedBytes) {
      budget.add(bytes - chargedBytes);
      chargedBytes = bytes;
      attribute(isClosed ? Map.of() : machine.requests().largeIndexBytes());
    }
  }

  private synchronized void attribute(Map<Integer, Long> current) {
    Map<Integer, Long> changes = new HashMap<>(current);
    attributedBytes.forEach((tenantId, bytes) -> changes.merge(tenantId, -bytes, Long::sum));
    changes.values().removeIf(change -> change == 0);
    changes.forEach(budget::attribute);
    attributedBytes = current;
  }

  /** Why an operation can't have its id kept; null if it can, or has none. */
  Outcome.@Nullable Refused refusalOf(Operation operation) {
    if (!(operation instanceof Operation.Idempotent)) {
      return null;
    }
    DeduplicationTable.Size size = machine.requests().sizeOf(operation.tenantId());
    boolean isAdmitted =
        budget.admits(operation.tenantId(), size.ids(), size.indexBytes())
            && (size.ids() < RequestIdBudget.GUARANTEED_IDS || !peerLacksMemory.getAsBoolean());
    return isAdmitted ? null : REJECTION;
  }

  /** A follower must keep every id that its leader admits, so its memory limits the group too. */
  public void limitByPeers(BooleanSupplier lacksMemory) {
    peerLacksMemory = lacksMemory;
  }

  /** Whether this replica's node has no memory for the ids of busy tenants. */
  public boolean lacksMemory() {
    return !budget.hasShares();
  }

  /** Whether a move may copy more ids to this group. */
  public boolean admitsMove() {
    return budget.admitsMove() && !peerLacksMemory.getAsBoolean();
  }

  void countRejection() {
    rejections.increment();
  }

  /** The writes that were rejected since the replica was opened. */
  public long rejections() {
    return rejections.sum();
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    measure();
  }
}
