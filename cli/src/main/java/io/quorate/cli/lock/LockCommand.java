package io.quorate.cli.lock;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.context.ResultCommand;
import io.quorate.cli.output.Table;
import io.quorate.client.Lock;
import io.quorate.client.Locks;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate lock}: acquires a lock, and runs a command while it is held. */
@Command(
    name = "lock",
    header = "Acquire a lock, and run a command while holding it.",
    description = {
      "The command gets QUORATE_FENCING_TOKEN, QUORATE_KEY and QUORATE_LEASE in its",
      "environment, and its exit code is passed on. Before the lock is released, and when it",
      "is lost, all processes that the command started are ended, except daemons with a",
      "session of their own (setsid).",
      "",
      "Without a command, prints the fencing token and holds the lock until Ctrl-C. Exit code",
      "6: the lock was not acquired in time. Exit code 5: the lock was lost."
    },
    footer = {
      "  quorate lock deploy -- ./deploy.sh",
      "  quorate lock deploy --wait 0s -- ./deploy.sh || echo 'the lock is held'",
      "  quorate lock deploy --ttl 1m",
      "  quorate lock deploy --show"
    })
public final class LockCommand extends ResultCommand {
  @Mixin LockOptions time = new LockOptions();

  @Parameters(index = "0", paramLabel = "NAME", description = "The lock.")
  String name = "";

  @Parameters(
      index = "1..*",
      paramLabel = "COMMAND",
      description = "The command to run, with its arguments.")
  List<String> command = List.of();

  @Option(
      names = "--show",
      description = "Show the holder of the lock and the queue, without acquiring it.")
  boolean show;

  @Override
  public Integer call() throws IOException, InterruptedException {
    Locks locks = client().locks();
    if (show) {
      UsageChecks.check(command.isEmpty(), "--show can't be combined with a command");
      print(TABLE, locks.queue(name));
      return ExitCode.OK;
    }
    return GuardedCommand.run(shell, () -> take(locks), command);
  }

  private Lock take(Locks locks) {
    return locks
        .tryLock(name, time.ttl, time.wait)
        .orElseThrow(
            () ->
                CliException.conflict(
                    "the lock \"%s\" is held by another client; see: quorate lock %1$s --show"
                        .formatted(name)));
  }

  private static final Table<Locks.LockHolder> TABLE =
      Table.of(Locks.LockHolder.class)
          .text("LEASE", holder -> Long.toString(holder.leaseId()))
          .text("FENCING TOKEN", holder -> Long.toString(holder.fencingToken()));
}
