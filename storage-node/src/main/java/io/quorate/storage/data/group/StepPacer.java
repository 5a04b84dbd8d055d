package io.quorate.storage.data.group;

import io.quorate.internal.v1.CommitCommand;
import io.quorate.internal.v1.TxnReply;
import io.quorate.internal.v1.TxnVote;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.frame.Outcomes;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.runtime.fair.Work;
import io.quorate.runtime.fair.WorkGate;
import io.quorate.storage.data.apply.state.OpenTransactions;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.command.CommandResult;
import io.quorate.storage.data.command.GroupPart;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * Passes the steps of two-phase commits through the gate of a group's log, like any other write. A
 * step holds its permit only while it is in this log, and never while it waits for a lock or for
 * another group.
 *
 * <p>A participant writes when it resolves, so resolves are paced too, by what their prepares have
 * cost. Decides and resolves lead to the release of locks, so they go first, and the gate can only
 * delay them. Thread-safe and non-blocking.
 */
final class StepPacer {
  /** Well within the timeout of any call between groups. */
  private static final long DEFAULT_PATIENCE_MS = 500;

  /** A cut waits for decides and stages, and the commits of all tenants wait for the cut. */
  private static final long DECIDE_PATIENCE_MS = 100;

  private static final int MAX_REMEMBERED = 4_096;

  private static final TxnReply OVERLOADED =
      Outcomes.reply(
          new Outcome.Refused(
              ErrorCode.OVERLOADED,
              "the transaction waited too long for the tenant's share of a group, and changed nothing; send fewer costly requests at once, or retry later"));

  /** Proposes a command, and reports its real work before its result. */
  interface StepLog {
    CompletionStage<CommandResult> propose(Command command, long estimate, LongConsumer worked);
  }

  private final GroupWork work;
  private final GroupClock clock;
  private final Supplier<OpenTransactions> open;
  private final StepLog log;

  /** The expected work of resolving the latest prepares, by their ids. Guarded by this. */
  private final Map<Long, Long> resolveWork = new LinkedHashMap<>();

  StepPacer(GroupWork work, GroupClock clock, Supplier<OpenTransactions> open, StepLog log) {
    this.work = work;
    this.clock = clock;
    this.open = open;
    this.log = log;
  }

  CompletionStage<TxnReply> propose(Command.CommitStep step, long patienceMs) {
    GroupPart part = step.part();
    if (part != null) {
      return proposePart(
          step, part.operation(), patienceMs == 0 ? DEFAULT_PATIENCE_MS : patienceMs);
    }
    CompletionStage<TxnReply> reply =
        step.step().getResolve().getCommitsCount() > 0 && work.isShared()
            ? resolveOneTurn(step.step())
            : run(step, 0, WorkGate.Permit.FREE);
    return reply.thenApply(done -> forgetResolved(step.step().getResolve(), done));
  }

  private CompletionStage<TxnReply> proposePart(
      Command.CommitStep step, Operation part, long patienceMs) {
    long estimate = Math.max(work.estimates().of(part), workOfKeys(part));
    work.contention().saw(part.tenantId(), estimate, clock.nanoTime());
    CompletionStage<Optional<WorkGate.Permit>> granted =
        step.step().hasDecide() || step.step().getPrepare().hasStage()
            ? urgentPermit(part.tenantId(), estimate, DECIDE_PATIENCE_MS).thenApply(Optional::of)
            : permit(part.tenantId(), estimate, patienceMs);
    return granted
        .thenCompose(permit ->
            permit.isEmpty()
                ? CompletableFuture.completedStage(OVERLOADED)
                : run(step, estimate, permit.get()))
        .thenApply(reply -> {
          // A part that was rejected unread says nothing about the next one.
          if (reply.hasVote() || reply.hasRecord() || reply.getWork() > estimate) {
            work.estimates().correct(part, reply.getWork());
          }
          if (reply.hasVote() && !step.step().getPrepare().hasStage()) {
            remember(step.step().getPrepare().getId(), part, reply);
          }
          return reply;
        });
  }

  /** Applies the first commits. The home group resends those for which it gets no outcome. */
  private CompletionStage<TxnReply> resolveOneTurn(CommitCommand command) {
    CommitCommand.Builder first = command.toBuilder();
    first.getResolveBuilder().clearCommits();
    long sum = 0;
    for (CommitCommand.Resolve.Commit commit : command.getResolve().getCommitsList()) {
      long next = estimateOf(command.getTenantId(), commit);
      if (sum > 0 && sum + next > Work.TURN) {
        break;
      }
      sum += next;
      first.getResolveBuilder().addCommits(commit);
    }
    long estimate = sum;
    return urgentPermit(command.getTenantId(), estimate, DEFAULT_PATIENCE_MS)
        .thenCompose(permit -> run(Command.CommitStep.of(first.build()), estimate, permit));
  }

  /** Locking a key costs about as much as writing it. */
  private static long workOfKeys(Operation part) {
    return part.plain() instanceof Operation.OfTxn of
        ? (long) Work.WRITTEN_ROW * of.txn().size()
        : 0;
  }

  private CompletionStage<WorkGate.Permit> urgentPermit(
      int tenantId, long estimate, long patienceMs) {
    CompletableFuture<WorkGate.Permit> granted = new CompletableFuture<>();
    work.logGate().submitUrgent(tenantId, estimate, patienceMs, granted::complete);
    return granted;
  }

  /** Completes without a permit if the gate rejects the step. */
  private CompletionStage<Optional<WorkGate.Permit>> permit(
      int tenantId, long estimate, long patienceMs) {
    long arrivedNanos = clock.nanoTime();
    CompletableFuture<Optional<WorkGate.Permit>> granted = new CompletableFuture<>();
    work.logGate()
        .submit(
            tenantId,
            estimate,
            patienceMs,
            permit -> {
              work.load().countWait(tenantId, clock.nanoTime() - arrivedNanos);
              granted.complete(Optional.of(permit));
            },
            () -> granted.complete(Optional.empty()));
    return granted;
  }

  private CompletionStage<TxnReply> run(
      Command.CommitStep step, long estimate, WorkGate.Permit permit) {
    AtomicLong worked = new AtomicLong();
    // The bytes of a part pass through the log even if its branch is not taken.
    return log.propose(
            step, estimate, units -> worked.set(Math.max(units, step.step().getSerializedSize())))
        .whenComplete((result, error) -> permit.release(worked.get()))
        .thenApply(result -> {
          TxnReply reply = ((CommandResult.Stepped) result).reply();
          return step.part() == null ? reply : reply.toBuilder().setWork(worked.get()).build();
        });
  }

  /** A resolve reads what its prepare has read, and also writes. */
  private synchronized void remember(long id, Operation part, TxnReply prepared) {
    TxnVote vote = prepared.getVote();
    long deletedKeys =
        Math.max(
            vote.getSuccess().getCost().getDeletedKeys(),
            vote.getFailure().getCost().getDeletedKeys());
    resolveWork.put(id, prepared.getWork() + workOfKeys(part) + deletedKeys * Work.WRITTEN_ROW);
    if (resolveWork.size() > MAX_REMEMBERED) {
      resolveWork.remove(resolveWork.keySet().iterator().next());
    }
  }

  private synchronized TxnReply forgetResolved(CommitCommand.Resolve resolve, TxnReply reply) {
    resolve.getAbortsList().forEach(resolveWork::remove);
    for (int i = 0; i < Math.min(resolve.getCommitsCount(), reply.getOutcomesCount()); i++) {
      resolveWork.remove(resolve.getCommits(i).getId());
    }
    return reply;
  }

  /** Of an intent that an earlier leader has prepared, only the size is known. */
  private synchronized long estimateOf(int tenantId, CommitCommand.Resolve.Commit commit) {
    OpenTransactions.Intent intent = open.get().intent(tenantId, commit.getId());
    long bySize =
        intent == null
            ? 0
            : intent.bytes() + (long) Work.WRITTEN_ROW * intent.locks().all().ranges().size();
    return resolveWork.getOrDefault(
        commit.getId(), Work.OPERATION + bySize + commit.getReadBytes());
  }
}
