package io.quorate.system.simulation;

import io.quorate.internal.v1.MovePhase;
import io.quorate.internal.v1.MoveReply;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Operation;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.command.EntryBuilder;
import io.quorate.storage.data.command.EntryCodec;
import io.quorate.storage.data.command.LogEntry;
import java.util.ArrayList;
import java.util.List;

/** Plants bugs into a state machine by giving it an entry that differs from the log's. */
final class Sabotage {
  private static final long ANY_EPOCH = 1L << 40;

  private Sabotage() {}

  /** Whether this replica leaves the entry out. */
  static boolean skips(ReplicaSite site, long index) {
    return site.mistake() == Mistake.SKIPPED_ENTRY && site.nodeId().equals("n2") && index % 16 == 7;
  }

  static byte[] entry(ReplicaSite site, byte[] data, long term) {
    return changes(site.mistake()) ? encoded(entry(site, EntryCodec.read(data), term)) : data;
  }

  static LogEntry entry(ReplicaSite site, LogEntry entry, long term) {
    if (!changes(site.mistake())) {
      return entry;
    }
    if (site.mistake() == Mistake.OWN_CLOCK) {
      long ownMs = 2_000_000 + site.world().nowNanos() / World.MS;
      return new LogEntry(ownMs, entry.wallMs(), entry.commands());
    }
    List<Command> commands = new ArrayList<>();
    for (Command command : entry.commands()) {
      commands.add(
          command instanceof Command.Data data && !site.mistake().isOfTransactions()
              ? new Command.Data(changed(site.mistake(), data.operation()))
              : TxnSabotage.command(site.mistake(), command, term));
    }
    return new LogEntry(entry.stampMs(), entry.wallMs(), commands);
  }

  /** A group's reply to a move, with something left out. */
  static MoveReply reply(Mistake mistake, MoveReply reply) {
    MoveReply.Builder changed = reply.toBuilder();
    if (reply.hasPage() && mistake == Mistake.MOVE_LOSES_LEASES) {
      changed.getPageBuilder().clearLeases();
    } else if (reply.hasPage() && mistake == Mistake.MOVE_LOSES_REQUESTS) {
      changed.getPageBuilder().clearRequests();
    } else if (reply.getPage().getLast() && mistake == Mistake.SWITCH_BEFORE_DRAIN) {
      changed.getPageBuilder().clearKeys();
    } else if (reply.getStatus().getPhase() == MovePhase.MOVE_PHASE_MISMATCHED
        && mistake == Mistake.SWITCH_BEFORE_DRAIN) {
      changed.getStatusBuilder().setPhase(MovePhase.MOVE_PHASE_SEALED);
    }
    return changed.build();
  }

  private static boolean changes(Mistake mistake) {
    return mistake == Mistake.SKIPPED_CONDITION
        || mistake == Mistake.IGNORED_EPOCH
        || mistake == Mistake.OWN_CLOCK
        || mistake == Mistake.DECIDE_IGNORES_TERM;
  }

  private static Operation changed(Mistake mistake, Operation operation) {
    if (operation instanceof Operation.Idempotent idempotent) {
      return new Operation.Idempotent(
          idempotent.requestId(),
          idempotent.fingerprint(),
          changed(mistake, idempotent.operation()));
    }
    boolean skips = mistake == Mistake.SKIPPED_CONDITION;
    long epoch = mistake == Mistake.IGNORED_EPOCH ? ANY_EPOCH : operation.epoch();
    if (operation instanceof Operation.Put put) {
      return new Operation.Put(
          put.tenantId(),
          put.shard(),
          epoch,
          skips ? Condition.ALWAYS : put.condition(),
          put.key(),
          put.value(),
          put.lifetime());
    } else if (operation instanceof Operation.Delete delete) {
      return new Operation.Delete(
          delete.tenantId(),
          delete.shard(),
          epoch,
          skips ? Condition.ALWAYS : delete.condition(),
          delete.key());
    }
    if (operation instanceof Operation.OfLease) {
      return operation.withEpoch(epoch);
    }
    Operation.DeleteRange range = (Operation.DeleteRange) operation;
    return new Operation.DeleteRange(
        range.tenantId(), range.shard(), epoch, range.start(), range.end(), range.limit());
  }

  private static byte[] encoded(LogEntry entry) {
    EntryBuilder builder = new EntryBuilder();
    entry.commands().forEach(builder::add);
    return builder.build(entry.stampMs(), entry.wallMs()).bytes();
  }
}
