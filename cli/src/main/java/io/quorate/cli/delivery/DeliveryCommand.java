package io.quorate.cli.delivery;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.Shell;
import io.quorate.cli.context.ResultCommand;
import io.quorate.cli.delivery.DeliveryText.InstanceRow;
import io.quorate.cli.output.Table;
import io.quorate.cli.prefix.FollowOptions;
import io.quorate.proto.error.QuorateException;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate kv delivery}: shows or resumes the delivery of a prefix. */
@Command(
    name = "delivery",
    header = "Show which instances have the current values of a prefix.",
    description = {
      "The instances are those of run and kv pull with --staged. Exit code 8: the change is",
      "halted, or an instance has not passed its check. Exit code 3: there is no instance."
    },
    footer = {
      "  quorate kv delivery --prefix web/",
      "  quorate kv delivery --prefix web/ --retry --wait"
    })
public final class DeliveryCommand extends ResultCommand {
  private static final Table<InstanceRow> TABLE =
      Table.of(InstanceRow.class)
          .text("INSTANCE", InstanceRow::instance)
          .text("STATUS", InstanceRow::status)
          .text("REASON", InstanceRow::reason);

  @Option(
      names = "--prefix",
      paramLabel = "PREFIX",
      required = true,
      description = "The prefix that the instances follow.")
  String prefix = "";

  @Option(names = "--retry", description = "Resume a halted change.")
  boolean retries;

  @Mixin WaitOptions wait = new WaitOptions();

  @Override
  public Integer call() throws InterruptedException {
    FollowOptions follow = FollowOptions.immediate(prefix, false, null);
    if (retries) {
      retry(follow);
    }
    if (wait.waits && !rows(follow).isEmpty()) {
      await(follow);
    }
    List<InstanceRow> rows = rows(follow);
    if (rows.isEmpty()) {
      throw CliException.notFound(
          "no instance follows exactly %s with --staged".formatted(Shell.quoted(follow.folder())));
    }
    print(TABLE, rows);
    return rows.stream().anyMatch(row -> Set.of("failed", "unhealthy").contains(row.status()))
        ? ExitCode.DEGRADED
        : ExitCode.OK;
  }

  private void await(FollowOptions follow) throws InterruptedException {
    try {
      new DeliveryWait(shell, this::client, follow.folder(), wait, connection.arguments())
          .await(values -> true);
    } catch (CliException e) {
      throw e.exitCode() == ExitCode.DEGRADED ? e.followedBy(List.of(undoAdvice(follow))) : e;
    }
  }

  /** The revert to the last state that has passed, which can lie several changes back. */
  private String undoAdvice(FollowOptions follow) throws InterruptedException {
    String prefix = "--prefix " + Shell.quoted(follow.folder());
    String search = "To find the change: quorate kv changes " + prefix + connection.arguments();
    try (DeliveryBoard board = new DeliveryBoard(follow, this::client, shell::say)) {
      PrefixHistory history = new PrefixHistory(board.client(), follow.folder());
      PrefixState current = history.current();
      return history
          .find(current, board.view().goodStatesBefore(current.digest()))
          .map(good ->
              "To undo this: quorate kv revert %s --before %s%s"
                  .formatted(prefix, good.replacedAt(), connection.arguments()))
          .orElse(search);
    } catch (QuorateException e) {
      shell.say("warning: can't read the history of the prefix: " + e.detail());
      return search;
    }
  }

  private void retry(FollowOptions follow) throws InterruptedException {
    try (DeliveryBoard board = new DeliveryBoard(follow, this::client, shell::say)) {
      DeliveryView view = board.view();
      List<DeliveryRecord.Turn> halts = view.record().turns().stream().filter(view::halts).toList();
      board.update(record -> record.without(halts::contains));
      shell.say(halts.isEmpty() ? "No change was halted." : "The change is resumed.");
    }
  }

  private List<InstanceRow> rows(FollowOptions follow) throws InterruptedException {
    try (DeliveryBoard board = new DeliveryBoard(follow, this::client, shell::say)) {
      String state = new PrefixHistory(board.client(), follow.folder()).current().digest();
      return DeliveryText.rows(board.view(), state).values().stream()
          .sorted(Comparator.comparing(InstanceRow::instance))
          .toList();
    }
  }
}
