package io.quorate.storage.data.commit;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.CommitCommand;
import io.quorate.internal.v1.TxnCall;
import io.quorate.internal.v1.TxnReply;
import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.frame.Outcomes;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.runtime.fair.WorkEstimates;
import io.quorate.storage.data.apply.OperationValidation;
import io.quorate.storage.data.apply.state.KeyLocks;
import io.quorate.storage.data.apply.state.OpenTransactions;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.group.Coordinator;
import io.quorate.storage.data.group.Failures;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.group.LockWait;
import io.quorate.storage.data.group.TxnResultCounts;
import java.util.Collection;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * One replica's part in the two-phase commit: it runs the transactions of the tenants whose home
 * group this is, and serves the calls of other groups. It has no threads. Thread-safe and
 * non-blocking.
 */
public final class TxnCoordinator implements Coordinator {
  /**
   * How long a committed transaction's caller waits for the participants. They apply it regardless.
   */
  private static final long RESOLVE_MS = 10_000;

  private static final long RETRY_MS = 10;

  private static final Outcome OVERLOADED =
      new Outcome.Refused(
          ErrorCode.OVERLOADED,
          "the tenant has more transactions over several groups pending than can finish in time, so this one was not started; send fewer at once, or retry later");

  private final Group group;
  private final TxnPeers peers;
  private final ParallelCommits parallel;
  private final CommitResolver resolver;
  private final OrphanedIntents orphans;
  private final SuspectGroups suspects;
  private final AttemptAdmission admission;
  private final PrepareTurns turns;

  /** Of whole transactions, whereas the group estimates its own parts. */
  private final WorkEstimates estimates = new WorkEstimates();

  /** The attempts that may still propose their decide, or wait for its result. */
  private final Set<Long> undecided = ConcurrentHashMap.newKeySet();

  /** The state at the last publication; one that leaves the records unchanged needs no work. */
  private volatile OpenTransactions seen;

  private TxnCoordinator(Group group, TxnPeers peers) {
    this.group = group;
    this.peers = peers;
    this.parallel = new ParallelCommits(group, peers, undecided::contains);
    this.resolver = new CommitResolver(group, peers, parallel);
    this.orphans = new OrphanedIntents(group, peers);
    this.suspects = new SuspectGroups(group.clock(), peers);
    this.admission =
        new AttemptAdmission(
            tenantId ->
                group.work().contention().hasLightNeighbour(tenantId, group.clock().nanoTime()),
            group.clock()::nanoTime,
            group.clock().timer());
    this.turns = new PrepareTurns(group.locks(), group.clock().timer());
    this.seen = group.machine().transactions();
  }

  /** Gives a group its coordinator, which works whenever the replica leads. */
  public static void attach(Group group, TxnPeers peers) {
    TxnCoordinator coordinator = new TxnCoordinator(group, peers);
    group.coordinateBy(coordinator);
    group.onPublished(position -> coordinator.published());
    group.onLeadership(coordinator::proceed);
    coordinator.proceed();
  }

  private void published() {
    OpenTransactions open = group.machine().transactions();
    Set<Integer> changed = open.recordsChangedSince(seen);
    seen = open;
    if (!changed.isEmpty()) {
      proceed(changed);
    }
    orphans.watch();
  }

  private void proceed() {
    proceed(group.machine().transactions().committingTenants());
    orphans.watch();
  }

  private void proceed(Set<Integer> tenants) {
    resolver.proceed(tenants);
    tenants.forEach(parallel::proceed);
  }

  @Override
  public CompletionStage<Outcome> run(Command.Data transaction, int waitMs) {
    Operation operation = transaction.operation();
    return CompletableFuture.completedStage(operation)
        .thenCompose(now -> {
          ErrorCode invalid = OperationValidation.invalid(operation);
          if (invalid != null) {
            return CompletableFuture.completedStage(new Outcome.Refused(invalid));
          }
          TxnPlan plan = new TxnPlan(transaction, peers.routing());
          LockWait request =
              new LockWait(
                  LockWait.Kind.COORDINATE, operation.tenantId(), KeyLocks.NONE, plan.bytes());
          return group
              .locks()
              .inTurn(
                  request,
                  waitMs,
                  () ->
                      plan.home().equals(group.groupId())
                          ? attempt(plan, waitMs, false)
                          : forward(plan, waitMs));
        });
  }

  private CompletionStage<Outcome> attempt(TxnPlan plan, int waitMs, boolean hasMetLock) {
    Operation operation = plan.operation();
    AttemptAdmission.Slot slot =
        admission.enter(operation.tenantId(), estimates.of(operation), waitMs);
    return slot.isAdmitted()
        .thenCompose(isAdmitted -> {
          if (isAdmitted) {
            return start(plan, slot, hasMetLock);
          }
          group.txnResults().count(TxnResultCounts.Result.ABORTED);
          return CompletableFuture.completedStage(OVERLOADED);
        });
  }

  private CompletionStage<Outcome> start(
      TxnPlan plan, AttemptAdmission.Slot slot, boolean hasMetLock) {
    long term = group.leaderTerm();
    if (term == 0) {
      slot.release(false);
      throw ErrorCode.NOT_LEADER.error("this node does not lead group " + group.groupId());
    }
    long id = peers.randomId();
    undecided.add(id);
    CompletableFuture<Collection<Outcome>> resolved = resolver.expect(id);
    int tenantId = plan.operation().tenantId();
    PreparePhase prepares = new PreparePhase(group, peers, suspects, plan, id, term, slot);
    TxnAttempt attempt =
        new TxnAttempt(group, peers, parallel, prepares, () -> proceed(Set.of(tenantId)));
    return attempt
        .run(
            hasMetLock,
            () -> {
              undecided.remove(id);
              parallel.proceed(tenantId);
            })
        .thenCompose(reply -> {
          Outcome outcome = Outcomes.of(reply);
          if (!reply.hasRecord()) {
            return CompletableFuture.completedStage(outcome);
          }
          Runnable cancel =
              group
                  .clock()
                  .timer()
                  .after(RESOLVE_MS, () -> resolved.completeExceptionally(stillApplying()));
          return resolved
              .whenComplete((outcomes, error) -> cancel.run())
              .thenApply(outcomes -> TxnResults.merge(reply.getRecord(), outcome, outcomes));
        })
        .whenComplete((outcome, error) -> {
          resolver.forget(id);
          boolean hasCommitted = outcome instanceof Outcome.Committed;
          if (hasCommitted || prepares.work() > estimates.of(plan.operation())) {
            estimates.correct(plan.operation(), prepares.work());
          }
          slot.release(hasCommitted);
        })
        .thenCompose(outcome ->
            prepares.orRepeated(
                outcome, leftMs -> attempt(plan, leftMs, hasMetLock || prepares.hasYielded())));
  }

  /** Passes a transaction on to its home group, and repeats that while it was certainly not run. */
  private CompletionStage<Outcome> forward(TxnPlan plan, int waitMs) {
    long startNanos = group.clock().nanoTime();
    TxnCall call =
        TxnCall.newBuilder()
            .setGroupId(plan.home())
            .setWaitMs(waitMs)
            .setRun(ByteString.copyFrom(plan.transaction().encode()))
            .build();
    return peers
        .call(call, waitMs + RESOLVE_MS)
        .thenApply(Outcomes::of)
        .exceptionallyCompose(failure -> {
          QuorateException error = Failures.of(failure);
          long leftMs =
              waitMs
                  - RETRY_MS
                  - TimeUnit.NANOSECONDS.toMillis(group.clock().nanoTime() - startNanos);
          if (error.code() == ErrorCode.NODE_UNREACHABLE) {
            throw ErrorCode.OUTCOME_UNKNOWN.error(error.detail(), error);
          } else if (error.code() != ErrorCode.NOT_LEADER) {
            throw error;
          } else if (leftMs <= 0) {
            throw ErrorCode.UNAVAILABLE.error(
                "the transaction did not reach a leader of its home group %s (%s); retry later"
                    .formatted(plan.home(), error.detail()));
          }
          return group
              .clock()
              .timer()
              .delay(RETRY_MS)
              .thenCompose(due -> forward(plan, (int) leftMs));
        });
  }

  @Override
  public CompletionStage<TxnReply> serve(TxnCall call) {
    CommitCommand command = call.getCommand();
    if (call.hasRun()) {
      Command.Data transaction = Command.Data.read(new ByteReader(call.getRun().toByteArray()));
      // Nodes with different routes must not pass a transaction back and forth.
      return new TxnPlan(transaction, peers.routing()).home().equals(group.groupId())
          ? run(transaction, call.getWaitMs()).thenApply(Outcomes::reply)
          : CompletableFuture.completedStage(Outcomes.refusal(ErrorCode.STALE_EPOCH));
    }
    return switch (command.getStepCase()) {
      case PREPARE ->
          CompletableFuture.completedStage(call)
              .thenCompose(this::prepare)
              .exceptionally(TxnCoordinator::refusalIfOverloaded);
      case RESOLVE -> {
        command.getResolve().getAbortsList().forEach(turns::leave);
        yield group.step(Command.CommitStep.of(command));
      }
      case INQUIRE -> inquire(command);
      case FENCE -> group.step(Command.CommitStep.of(command));
      case DECIDE, CONFIRM, FINISH, RECALL, STEP_NOT_SET ->
          throw QuorateException.invalid("unknown call of a transaction; upgrade this node");
    };
  }

  private CompletionStage<TxnReply> prepare(TxnCall call) {
    Command.CommitStep step = Command.CommitStep.of(call.getCommand());
    long id = call.getCommand().getPrepare().getId();
    int tenantId = step.step().getTenantId();
    if (group.machine().transactions().intent(tenantId, id) != null) {
      // A repetition must not wait for its own locks.
      turns.leave(id);
      return group.step(step, call.getPatienceMs());
    }
    KeyLocks locks = KeyLocks.of(Objects.requireNonNull(step.part()).operation());
    LockWait request =
        new LockWait(LockWait.Kind.PREPARE, tenantId, locks, step.step().getSerializedSize());
    return turns.inTurn(
        id, request, call.getWaitMs(), () -> group.step(step, call.getPatienceMs()));
  }

  /** The caller would take a failed call for a sign that the leader is elsewhere. */
  private static TxnReply refusalIfOverloaded(Throwable failure) {
    QuorateException error = Failures.of(failure);
    if (error.code() != ErrorCode.OVERLOADED) {
      throw error;
    }
    return Outcomes.refusal(error.code());
  }

  /**
   * An attempt that is not undecided here has proposed its decide before, or will never do so in
   * this term. The inquiry follows that decide in the log, so it finds the record if there will be
   * one.
   */
  private CompletionStage<TxnReply> inquire(CommitCommand command) {
    Set<Long> ids = new TreeSet<>(command.getInquire().getIdsList());
    ids.removeIf(undecided::contains);
    group
        .machine()
        .transactions()
        .committing(command.getTenantId())
        .forEach(record -> ids.remove(record.getId()));
    if (ids.isEmpty()) {
      return CompletableFuture.completedStage(TxnReply.getDefaultInstance());
    }
    return group.step(
        Command.CommitStep.of(
            command.toBuilder()
                .setInquire(CommitCommand.Inquire.newBuilder().addAllIds(ids))
                .build()));
  }

  static QuorateException stillApplying() {
    return ErrorCode.OUTCOME_UNKNOWN.error(
        "the transaction is committed, but not all of its groups have applied it yet; retry with the same idempotency key to get its results");
  }
}
