package io.quorate.storage.data.group;

import io.quorate.internal.v1.CommitCommand;
import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.command.CommandResult;
import io.quorate.storage.data.command.EntryBuilder;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;

/**
 * A queued internal command of the node.
 *
 * @param estimate its expected work; 0 if its size shows that
 */
record PendingCommand(
    Command command, long estimate, LongConsumer onWork, CompletableFuture<CommandResult> result)
    implements QueuedCommands {
  // A rough estimate: internal commands are rare, except for catalog writes.
  private static final long OVERHEAD_BYTES = 32;

  @Override
  public int operations() {
    return 1;
  }

  @Override
  public long bytes() {
    long bytes = OVERHEAD_BYTES;
    if (command instanceof Command.CatalogUpdate update) {
      for (Command.Mutation mutation : update.mutations()) {
        bytes += OVERHEAD_BYTES + mutation.key().length + mutation.value().length;
      }
    } else if (command instanceof Command.Move move) {
      bytes += move.step().getSerializedSize();
    } else if (command instanceof Command.CommitStep commit) {
      // An entry's results are in memory together, and those of a resolve can't be rejected.
      bytes +=
          commit.step().getSerializedSize()
              + commit.step().getResolve().getCommitsList().stream()
                  .mapToLong(CommitCommand.Resolve.Commit::getReadBytes)
                  .sum();
    }
    return bytes;
  }

  @Override
  public long work() {
    return Math.max(estimate, QueuedCommands.super.work());
  }

  @Override
  public void costs(Bill bill) {
    // Other commands are charged to no tenant, and those that release locks must not wait.
    if (command instanceof Command.CommitStep commit && commit.part() != null) {
      bill.add(commit.step().getTenantId(), work());
    }
  }

  @Override
  public boolean mayDelete() {
    return command.mayDelete();
  }

  @Override
  public void addTo(EntryBuilder entry) {
    entry.add(command);
  }

  @Override
  public void worked(long[] work, int from) {
    onWork.accept(work[from]);
  }

  @Override
  public void applied(List<CommandResult> results, EntryTimes times) {
    result.complete(results.get(0));
  }

  @Override
  public void failed(ErrorCode code, String detail) {
    result.completeExceptionally(code.error(detail));
  }
}
