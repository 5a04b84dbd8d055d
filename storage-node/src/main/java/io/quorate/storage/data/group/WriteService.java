package io.quorate.storage.data.group;

import io.quorate.proto.bytes.MalformedException;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.frame.FrameTag;
import io.quorate.proto.frame.Reply;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.storage.data.apply.GroupStateMachine;
import io.quorate.storage.platform.memory.MemoryAccount;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Decodes a frame's writes, and passes those that are admitted to the proposer. Thread-safe. */
record WriteService(
    String groupId,
    GroupStateMachine machine,
    Proposer proposer,
    ReadService reads,
    GroupClock clock,
    GroupWork work,
    MemoryAccount leaseMemory,
    RequestIdAdmission requestIds,
    BooleanSupplier diskFull) {
  private static final String DISK_FULL = "disk full";
  private static final String NO_MEMORY_FOR_LEASES =
      "the node has no memory for more leases; retry after some have ended";

  /** Each deletion of a frame can copy a leaf, and the reserve must hold those copies. */
  private static final int MAX_KEYS_ON_FULL_DISK = 256;

  /** The heap that a lease takes in the lease table. */
  private static final int LEASE_BYTES = 160;

  /** Charges the group's leases, open transactions and request ids to the node's memory. */
  void countMemory() {
    leaseMemory.resize((long) LEASE_BYTES * machine.leases() + machine.transactions().bytes());
    requestIds.measure();
  }

  /** Why a part of a transaction over several groups is not admitted; null if it is. */
  Outcome.@Nullable Refused refusalOfPart(Operation part, int bytes, Admission rules) {
    Outcome.Refused refused = refusals(rules, false).apply(part);
    return refused == null && !leaseMemory.admits(bytes, false)
        ? new Outcome.Refused(ErrorCode.OVERLOADED)
        : refused;
  }

  /**
   * Submits a frame.
   *
   * @param isOfJob whether the writes bypass the tenants' rules, except for the format level
   */
  void write(
      List<byte[]> operations,
      @Nullable FrameTag tag,
      int patienceMs,
      Admission rules,
      boolean isOfJob,
      Consumer<Reply<Outcome>> done) {
    if (operations.isEmpty()) {
      done.accept(tag == null ? new Reply.Results<>(List.of()) : outcomesOf(tag));
      return;
    }
    ErrorCode refused = reads.refusal();
    if (refused == null && tag != null && tag.seen().term() != clock.now().term()) {
      refused = ErrorCode.NOT_LEADER;
    }
    if (refused == null && operations.size() > Limits.MAX_FRAME_OPERATIONS) {
      refused = ErrorCode.INVALID_ARGUMENT;
    }
    if (refused != null) {
      done.accept(new Reply.Failed<>(refused, refused.title()));
      return;
    }
    PendingWrite write;
    try {
      Function<Operation, Outcome.@Nullable Refused> refusals = refusals(rules, isOfJob);
      write =
          new PendingWrite(
              operations,
              tag,
              operation ->
                  needsOtherGroups(operation)
                      ? new Outcome.Refused(ErrorCode.CROSS_SHARD_TXN)
                      : refusals.apply(operation),
              work,
              clock.nanoTime(),
              done);
    } catch (MalformedException e) {
      String detail = "malformed operation: " + e.getMessage();
      done.accept(new Reply.Failed<>(ErrorCode.INVALID_ARGUMENT, detail));
      return;
    }
    if (isOfJob) {
      write.markAsJob();
    }
    if (write.operations() == 0) {
      write.allRefused(diskFull.getAsBoolean() ? DISK_FULL : NO_MEMORY_FOR_LEASES);
    } else {
      work.admit(write, patienceMs, proposer);
    }
  }

  /** The term is 0 unless this replica leads. */
  FrameTag.Seen seen() {
    return new FrameTag.Seen(clock.now().term(), machine.appliedIndex());
  }

  private Reply<Outcome> outcomesOf(FrameTag tag) {
    FrameTag.Seen leader = seen();
    ErrorCode refused = leader.term() == 0 ? ErrorCode.NOT_LEADER : reads.refusal();
    if (refused != null) {
      return new Reply.Failed<>(refused, refused.title());
    }
    return machine
        .frames()
        .outcomesOf(tag, leader)
        .<Reply<Outcome>>map(Reply.Results::new)
        .orElseGet(() ->
            new Reply.Failed<>(ErrorCode.OUTCOME_UNKNOWN, "the leader does not know the frame"));
  }

  /**
   * Such a transaction is admitted part by part, since quotas would take the other groups' keys for
   * new.
   */
  private boolean needsOtherGroups(Operation operation) {
    return operation.plain() instanceof Operation.TransactShards several
        && !machine.ownership().hasAll(several.tenantId(), several.shards());
  }

  /** The admission check for the operations of one frame; it samples the disk state once. */
  private Function<Operation, Outcome.@Nullable Refused> refusals(
      Admission admission, boolean isOfJob) {
    Admission rules = isOfJob ? Admission.FREE : admission;
    boolean isDiskFull = diskFull.getAsBoolean();
    AtomicInteger keys = new AtomicInteger();
    return operation -> {
      if (isDiskFull
          && operation.mayDelete()
          && keys.getAndAdd(keysOf(operation)) >= MAX_KEYS_ON_FULL_DISK) {
        return new Outcome.Refused(
            ErrorCode.OVERLOADED, DISK_FULL + ": too many deletions at once; retry");
      }
      if (isOfJob) {
        work.load().countBackground(operation.tenantId());
      } else {
        work.load().countWrite(operation);
      }
      ErrorCode ofFormat = admission.refusalOfFormat(operation);
      if (ofFormat != null) {
        return new Outcome.Refused(ofFormat);
      }
      Outcome.Refused refused = refusalOfNew(operation, rules, isDiskFull);
      Outcome.Refused ofId = refused == null && !isOfJob ? requestIds.refusalOf(operation) : null;
      if ((refused != null || ofId != null) && machine.hasApplied(operation)) {
        // A retry only gets its first outcome, even if the first attempt used up a quota.
        ErrorCode ofRead = rules.refusalOfRead(operation.tenantId());
        return ofRead == null ? null : new Outcome.Refused(ofRead);
      }
      if (ofId != null) {
        requestIds.countRejection();
        return ofId;
      }
      return refused;
    };
  }

  /** Why an operation is rejected unless it is a retry; null if it is admitted. */
  private Outcome.@Nullable Refused refusalOfNew(
      Operation operation, Admission rules, boolean isDiskFull) {
    if (isDiskFull
        && operation.adds()
        && !machine.ownership().pause(operation.tenantId()).isUndoneBy(operation)) {
      return new Outcome.Refused(ErrorCode.OVERLOADED, DISK_FULL);
    }
    return grantsLease(operation) && !leaseMemory.admits(LEASE_BYTES, false)
        ? new Outcome.Refused(ErrorCode.OVERLOADED)
        : rules.refusalOfWrite(groupId, operation, machine);
  }

  /** The keys of a range are adjacent, so they count as one. */
  private static int keysOf(Operation deletion) {
    return deletion.plain() instanceof Operation.OfTxn txn ? (int) txn.txn().steps().count() : 1;
  }

  private static boolean grantsLease(Operation operation) {
    return operation.plain() instanceof Operation.GrantLease;
  }
}
