package io.quorate.storage.control.job.move;

import io.quorate.internal.v1.MoveCall;
import io.quorate.internal.v1.MoveCommand;
import io.quorate.internal.v1.MoveReply;
import io.quorate.internal.v1.MoveStatus;
import io.quorate.model.catalog.MoveCodec;
import io.quorate.model.catalog.MoveOutcome;
import io.quorate.model.catalog.MovePhases;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.cluster.catalog.CatalogFeed;
import io.quorate.storage.cluster.rpc.InboundCall;
import io.quorate.storage.cluster.rpc.Leaders;
import io.quorate.storage.cluster.rpc.Service;
import io.quorate.storage.data.apply.handover.MoveRun;
import io.quorate.storage.data.apply.handover.ShardExport;
import io.quorate.storage.data.apply.state.HistoryHold.Holder;
import io.quorate.storage.data.apply.state.HistoryHold.Kind;
import io.quorate.storage.data.apply.state.LastCommit;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.apply.state.TimeMark;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.command.CommandResult;
import io.quorate.storage.data.group.Failures;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.group.Groups;
import io.quorate.storage.data.group.LockWait;
import io.quorate.storage.data.mvcc.RevisionException;
import io.vertx.grpc.server.GrpcServer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** {@code quorate.internal.v1.Moves}: a data group's side of moves, at its leader. Thread-safe. */
public record MoveService(Groups groups, CatalogFeed feed) implements Service {
  private static final int PAGE_ROWS = 2_000;

  @Override
  public void bind(GrpcServer server) {
    InboundCall.serveAsync(server, Methods.MOVES_CALL, ErrorCode.DEADLINE_EXCEEDED, this::call);
  }

  CompletionStage<MoveReply> call(MoveCall call) {
    if (MoveCodec.outcome(call.getCommand().getResolveTarget()) instanceof MoveOutcome.Forced forced
        && forced.epoch() > feed.tenants().view().getEpoch()) {
      // The copy may be incomplete, and only the catalog of that epoch keeps it from serving.
      return CompletableFuture.failedStage(
          ErrorCode.UNAVAILABLE.error("this node does not have the current catalog yet"));
    }
    return call(new Leaders(feed.require(), groups).led(call.getGroupId()), call, PAGE_ROWS);
  }

  /** Serves a call. It fails with CONFLICT if the move must be aborted. */
  public static CompletionStage<MoveReply> call(Group group, MoveCall call, int pageRows) {
    if (call.getCommand().hasStage() && group.isDiskFull()) {
      return CompletableFuture.failedStage(
          ErrorCode.CONFLICT.error(
              "the disk of the leader of group " + group.groupId() + " is full"));
    }
    if (call.getCommand().getStage().getRequestsCount() > 0 && !group.requestIds().admitsMove()) {
      return CompletableFuture.failedStage(
          ErrorCode.CONFLICT.error(
              "the leader of group %s has no memory for the tenant's idempotency keys; give the nodes more memory, or lower the tenant's rate limit"
                  .formatted(group.groupId())));
    }
    MoveReply.Builder reply = MoveReply.newBuilder();
    return switch (call.getCallCase()) {
      case COMMAND -> command(group, call);
      case EXPORT ->
          group.readState(view -> {
            long moveId = call.getExport().getMove().getMoveId();
            group.historyHolds().requireIntact(new Holder(Kind.MOVE, moveId));
            return reply
                .setDiskFull(group.isDiskFull())
                .setPage(ShardExport.read(view, call.getExport(), group.nowMs(), pageRows))
                .build();
          });
      case INVENTORY ->
          group.readState(view -> reply.setInventory(view.ownership().inventory()).build());
      case CALL_NOT_SET ->
          CompletableFuture.failedStage(
              QuorateException.invalid("unknown call of a move; upgrade this node"));
    };
  }

  /** A step that pauses the tenant first waits for its transactions over several groups to end. */
  private static CompletionStage<MoveReply> command(Group group, MoveCall call) {
    MoveCommand command = call.getCommand();
    Supplier<CompletionStage<MoveReply>> propose =
        () -> group.propose(new Command.Move(command)).thenApply(result -> reply(group, result));
    if (!MoveRun.pauses(command)) {
      return propose.get();
    }
    long drainMs =
        call.getDrainMs() <= 0
            ? MoveWaits.MIN_DRAIN_MS
            : Math.min(call.getDrainMs(), MoveWaits.MAX_DRAIN_MS);
    return group
        .locks()
        .inTurn(LockWait.drain(command.getMove().getTenantId()), drainMs, propose)
        .exceptionally(failure -> {
          QuorateException error = Failures.of(failure);
          if (error.code() != ErrorCode.KEY_LOCKED) {
            throw error;
          } else if (call.getDrainMs() == 0) {
            // An earlier version would repeat the call, and then blame a missing leader.
            throw MoveWaits.notDrained(group.groupId());
          }
          return MoveReply.newBuilder().setHasTransactions(true).build();
        });
  }

  private static MoveReply reply(Group group, CommandResult result) {
    try (StateView view = group.machine().view()) {
      MoveStatus status = ((CommandResult.Moved) result).status();
      return MoveReply.newBuilder().setStatus(withHistoryId(view, status)).build();
    }
  }

  /** A restore needs the points at which the groups' archives join. */
  static MoveStatus withHistoryId(StateView view, MoveStatus status) {
    if (!MovePhases.isPaused(status.getPhase())) {
      return status;
    }
    try {
      return status.toBuilder()
          .setHistoryId(TimeMark.historyIdAt(view, status.getRevision()))
          .setLastCommit(
              LastCommit.at(view, status.getMove().getTenantId(), view.position().revision())
                  .number())
          .build();
    } catch (RevisionException e) {
      return status.toBuilder().setHistoryLost(true).build();
    }
  }
}
