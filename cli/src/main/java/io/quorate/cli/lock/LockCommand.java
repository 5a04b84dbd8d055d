package io.quorate.cli.lock;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.context.ResultCommand;
import io.quorate.cli.output.Table;
import io.quorate.cli.process.ProgramOptions;
import io.quorate.client.Lock;
import io.quorate.client.Locks;
import io.quorate.proto.error.QuorateException;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/** {@code quorate lock}: acquires a lock, and runs a command while it is held. */
@Command(
    name = "lock",
    header = "Run a command while holding a lock, or list the locks.",
    description = {
      "The command gets QUORATE_FENCING_TOKEN, QUORATE_KEY and QUORATE_LEASE in its",
      "environment, and its exit code is passed on. Before the lock is released, and when it",
      "is lost, all processes that the command started are ended, except daemons with a",
      "session of their own (setsid).",
      "",
      "Without a command, prints the fencing token and holds the lock until Ctrl-C. Exit code",
      "6: the lock was not acquired in time. Exit code 5: the lock was lost.",
      "",
      "\"quorate lock list\" lists the held locks. With a command, --ttl, --wait or --show,",
      "\"list\" is the name of a lock.",
      "",
      "A custom role needs a grant for the lock: quorate role update ROLE --add --lock NAME"
    },
    footer = {
      "  quorate lock deploy -- ./deploy.sh",
      "  quorate lock deploy --wait 0s -- ./deploy.sh || echo 'the lock is held'",
      "  quorate lock deploy --ttl 1m",
      "  quorate lock deploy --show",
      "  quorate lock list"
    })
public final class LockCommand extends ResultCommand {
  @Spec CommandSpec spec;

  @Mixin LockOptions time = new LockOptions();
  @Mixin ProgramOptions program = new ProgramOptions();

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
      List<Locks.LockHolder> queue = locks.queue(name);
      print(table(queue), queue);
      return ExitCode.OK;
    } else if (isList()) {
      print(LOCKS, locks.list());
      return ExitCode.OK;
    }
    return GuardedCommand.run(shell, () -> take(locks), command, program);
  }

  /** Whether the command line is {@code lock list}, with nothing that only a lock would need. */
  private boolean isList() {
    ParseResult given = spec.commandLine().getParseResult();
    return name.equals("list")
        && command.isEmpty()
        && !given.hasMatchedOption("--ttl")
        && !given.hasMatchedOption("--wait");
  }

  private Lock take(Locks locks) {
    return locks
        .tryLock(name, time.ttl, time.wait)
        .orElseThrow(() ->
            CliException.conflict(
                "the lock \"%s\" is held by %s; see: quorate lock %1$s --show"
                    .formatted(name, holder(locks))));
  }

  /** Describes the holder of a lock that could not be acquired. */
  private String holder(Locks locks) {
    try {
      return locks.queue(name).stream()
          .limit(1)
          .filter(holder -> holder.user() != null)
          .map(holder ->
              holder.user()
                  + (holder.address() == null ? "" : " from " + holder.address())
                  + (holder.since() == null ? "" : " since " + since(holder)))
          .findAny()
          .orElse("another client");
    } catch (QuorateException e) {
      // The exit code must still say that the lock is held.
      return "a client that could not be looked up (" + e.getMessage() + ")";
    }
  }

  private static @Nullable String since(Locks.LockHolder holder) {
    Instant since = holder.since();
    return since == null ? null : since.truncatedTo(ChronoUnit.SECONDS).toString();
  }

  private static Table<Locks.LockHolder> table(List<Locks.LockHolder> queue) {
    return Table.of(Locks.LockHolder.class)
        .text("LEASE", holder -> Long.toString(holder.leaseId()))
        .text("FENCING TOKEN", holder -> Long.toString(holder.fencingToken()))
        .text("USER", Locks.LockHolder::user)
        .text("ADDRESS", Locks.LockHolder::address)
        .text("STATE", place -> place.equals(queue.get(0)) ? "holds" : "waits")
        .text("SINCE", LockCommand::since);
  }

  private static final Table<Locks.LockInfo> LOCKS =
      Table.of(Locks.LockInfo.class)
          .text("NAME", Locks.LockInfo::name)
          .text("USER", lock -> lock.holder().user())
          .text("ADDRESS", lock -> lock.holder().address())
          .text("SINCE", lock -> since(lock.holder()))
          .text("LEASE", lock -> Long.toString(lock.holder().leaseId()))
          .number("WAITING", Locks.LockInfo::waiting);
}
