package io.quorate.system.simulation;

import io.quorate.internal.v1.CommitCommand;
import io.quorate.internal.v1.TxnCall;
import io.quorate.internal.v1.TxnReply;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.frame.Outcomes;
import io.quorate.proto.frame.ReadFrames;
import io.quorate.proto.frame.Reply;
import io.quorate.proto.op.Compare;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.Txn;
import io.quorate.proto.op.WriteContext;
import io.quorate.storage.data.apply.GroupStateMachine;
import io.quorate.storage.data.apply.state.OpenTransactions;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.command.EntryCodec;
import io.quorate.storage.data.command.GroupPart;
import io.quorate.storage.data.group.Group;
import java.lang.reflect.Field;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Plants bugs into transactions. Most of them change calls, so that each group follows its log, and
 * only the checks of the whole protocol can find them.
 */
final class TxnSabotage {
  private TxnSabotage() {}

  /** What the caller of another group takes for its reply. */
  static CompletionStage<TxnReply> reply(
      Mistake mistake, TxnCall call, CompletionStage<TxnReply> reply) {
    CommitCommand command = call.getCommand();
    if (mistake == Mistake.FINISH_BEFORE_RESOLVE && command.getResolve().getCommitsCount() > 0) {
      return reply.exceptionally(lost -> Outcomes.refusal(ErrorCode.OUTCOME_UNKNOWN));
    } else if ((mistake == Mistake.ORPHANS_STAY && command.hasInquire())
        || (mistake == Mistake.RECOVERY_IGNORES_RECEIPTS && command.hasFence())) {
      return reply.thenApply(_ -> TxnReply.getDefaultInstance());
    }
    return reply;
  }

  /** Serves a call of another group. */
  static CompletionStage<TxnReply> serve(Cluster cluster, Group group, TxnCall call) {
    Mistake mistake = cluster.mistake();
    TxnCall.Builder changed = call.toBuilder();
    if (mistake == Mistake.RESOLVE_IGNORES_REVISION && call.getCommand().hasResolve()) {
      for (CommitCommand.Resolve.Commit.Builder commit :
          changed.getCommandBuilder().getResolveBuilder().getCommitsBuilderList()) {
        OpenTransactions.Intent intent =
            group.machine().transactions().intent(call.getCommand().getTenantId(), commit.getId());
        if (intent != null) {
          commit.setIntentRevision(intent.revision());
        }
      }
    } else if ((mistake == Mistake.NO_SHARED_LOCKS || mistake == Mistake.RANGES_LOCK_EXISTING_KEYS)
        && call.getCommand().hasPrepare()) {
      return prepareWithFewerLocks(cluster, group, changed);
    } else if (mistake == Mistake.NO_FENCE && call.getCommand().hasFence()) {
      changed.getCommandBuilder().setFence(0);
    } else if (mistake == Mistake.RECEIPT_DELETED_EARLY) {
      call.getCommand()
          .getResolve()
          .getCommitsList()
          .forEach(
              commit -> changed.getCommandBuilder().getResolveBuilder().addAborts(commit.getId()));
    } else if (mistake == Mistake.TIMEOUT_DISCARDS_INTENT && call.getCommand().hasPrepare()) {
      CommitCommand.Builder abort = call.getCommand().toBuilder();
      abort.getResolveBuilder().addAborts(call.getCommand().getPrepare().getId());
      group.clock().timer().after(100, () -> group.step(Command.CommitStep.of(abort.build())));
    }
    return group.coordinator().serve(changed.build());
  }

  /** The group gets fewer comparisons, and so locks less. The model votes on the true ones. */
  private static CompletionStage<TxnReply> prepareWithFewerLocks(
      Cluster cluster, Group group, TxnCall.Builder call) {
    GroupPart part = GroupPart.read(call.getCommand().getPrepare().getPart());
    Operation.TransactShards plain = part.plain();
    ReferenceCommits model = cluster.reference(group.groupId()).state().commits;
    List<Compare> compares = plain.txn().compares();
    ReferenceTxn before = model.start(plain.tenantId(), part.shards());
    var _ = before.vote(compares);
    List<Compare> locked =
        before.read().stream()
            .filter(key -> cluster.mistake() == Mistake.RANGES_LOCK_EXISTING_KEYS)
            .<Compare>map(key ->
                new Compare.OfNumber(
                    SimulatedKeys.bytes(key),
                    Compare.Field.MOD_REVISION,
                    Compare.Relation.GREATER_OR_EQUAL,
                    0))
            .toList();
    Operation fewer =
        new Operation.TransactShards(
            plain.tenantId(),
            plain.shard(),
            plain.epoch(),
            plain.shardCount(),
            new Txn(locked, plain.txn().success(), plain.txn().failure()));
    if (part.operation() instanceof Operation.Idempotent request) {
      fewer = new Operation.Idempotent(request.requestId(), request.fingerprint(), fewer);
    }
    call.getCommandBuilder()
        .getPrepareBuilder()
        .setPart(new GroupPart(fewer, part.shards(), WriteContext.NONE).encode());
    return group
        .coordinator()
        .serve(call.build())
        .thenApply(reply ->
            reply.hasVote()
                ? reply.toBuilder()
                    .mergeVote(model.start(plain.tenantId(), part.shards()).vote(compares).build())
                    .build()
                : reply);
  }

  /** Changes the reply to a frame of reads. */
  static Consumer<Reply<ReadResult>> reads(
      Mistake mistake, Group group, ReadFrames.Request frame, Consumer<Reply<ReadResult>> done) {
    return reply -> {
      List<ReadResult> results =
          reply instanceof Reply.Results<ReadResult> served ? served.results() : List.of();
      if (mistake == Mistake.GET_IGNORES_INTENTS
          && frame.operations().get(0) instanceof ReadOperation.Get
          && results.contains(new ReadResult.Refused(ErrorCode.KEY_LOCKED, ""))) {
        // The leader has just confirmed its state, and a stale read differs only by ignoring locks.
        group.read(new ReadFrames.Request(frame.groupId(), true, frame.operations()), done);
      } else if (mistake == Mistake.SCAN_IGNORES_COMMITS
          && !results.isEmpty()
          && results.get(0) instanceof ReadResult.Page page) {
        done.accept(Reply.of(new ReadResult.Page(page.revision(), page.more(), page.entries())));
      } else {
        done.accept(reply);
      }
    };
  }

  /** The command that a state machine gets in an entry of a term. */
  static Command command(Mistake mistake, Command command, long term) {
    if (mistake == Mistake.DECIDE_IGNORES_TERM
        && command instanceof Command.CommitStep step
        && step.step().hasDecide()) {
      CommitCommand.Builder changed = step.step().toBuilder();
      changed.getDecideBuilder().setTerm(term);
      return Command.CommitStep.of(changed.build());
    }
    return command;
  }

  /**
   * Hides a state machine's open transactions from an entry that has only a freeze or an expiry. No
   * change of the entry has that effect, so this empties their index.
   *
   * @return restores the index, after the entry
   */
  static Runnable hideTransactions(Mistake mistake, GroupStateMachine machine, byte[] entry) {
    if (mistake != Mistake.FREEZE_IGNORES_TRANSACTIONS
        && mistake != Mistake.EXPIRY_IGNORES_TRANSACTIONS) {
      return () -> {};
    }
    Predicate<Command> ignores =
        mistake == Mistake.EXPIRY_IGNORES_TRANSACTIONS
            ? command -> command instanceof Command.Expire
            : command -> command instanceof Command.Move move && move.step().hasFreeze();
    if (!EntryCodec.read(entry).commands().stream().allMatch(ignores)) {
      return () -> {};
    }
    Object open = replaceIndex(machine, OpenTransactions.NONE);
    return () -> replaceIndex(machine, open);
  }

  private static Object replaceIndex(GroupStateMachine machine, Object index) {
    try {
      Object table = machine;
      for (String name : List.of("applier", "transactions", "table")) {
        table = field(table, name).get(table);
      }
      Object before = field(table, "open").get(table);
      field(table, "open").set(table, index);
      return before;
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("the index of open transactions has moved", e);
    }
  }

  private static Field field(Object owner, String name) throws NoSuchFieldException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }
}
