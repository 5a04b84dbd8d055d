package io.quorate.cli.push;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.cli.CliException;
import io.quorate.cli.Confirmation;
import io.quorate.cli.DryRun;
import io.quorate.cli.ExitCode;
import io.quorate.cli.SelectorOptions;
import io.quorate.cli.Shell;
import io.quorate.cli.Signals;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.context.ResultCommand;
import io.quorate.cli.delivery.DeliveryWait;
import io.quorate.cli.delivery.WaitOptions;
import io.quorate.cli.diff.DiffOption;
import io.quorate.cli.diff.UndoState;
import io.quorate.cli.output.RecordFormatter;
import io.quorate.cli.output.Units;
import io.quorate.client.Kv;
import io.quorate.client.QuorateClient;
import io.quorate.client.Scan;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Limits;
import java.io.IOException;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate kv push}: makes the keys with a prefix match files. */
@Command(
    name = "push",
    header = "Make the keys with a prefix match a directory, or a file of settings.",
    description = {
      "Each file of DIR becomes one key. Text is stored as UTF-8 with LF, and JSON and YAML must",
      "be valid. Files that git ignores are skipped, like those of git, editors and `kv pull`.",
      "Each setting of a .env, properties, YAML or JSON FILE becomes one key, such as db/port,",
      "and keeps its spelling.",
      "",
      "It shows the differences, asks, writes only what differs, and prints its undo command.",
      "Up to 2,048 changes and about 4 MiB are one transaction; a larger push needs --online.",
      "Exit code 6: another client has changed the keys since the preview."
    },
    footer = {
      "  quorate kv push conf/ --prefix config/ --dry-run --diff",
      "  quorate kv push conf/ --prefix config/ --prune --yes",
      "  quorate kv push conf/ --prefix config/ --yes --wait",
      "  quorate kv push conf/ --prefix config/ --prune --exit-code",
      "  quorate kv push conf/ --prefix config/ --schema cart.json=cart.schema.json",
      "  quorate kv push .env --prefix env/shop/"
    })
public final class PushCommand extends ResultCommand {
  @Option(
      names = "--prefix",
      paramLabel = "PREFIX",
      required = true,
      description = "The folder of the keys, such as config/.")
  String prefix;

  @Option(
      names = "--prune",
      description = "Delete the keys that the files lack, except those with a lease or a TTL.")
  boolean prunes;

  @Option(
      names = "--max-deletes",
      paramLabel = "N",
      description = "How many deletions --yes confirms (default: half of the keys).")
  @Nullable Integer maxDeletes;

  @Option(
      names = "--exit-code",
      description = "Do a dry run, and exit with 9 if the keys differ from the files.")
  boolean reportsDrift;

  @Option(
      names = "--online",
      description =
          "Write transactions of 128 changes, between which readers see a part of the push.")
  boolean isOnline;

  @Mixin PushSource source = new PushSource();
  @Mixin DiffOption diff = new DiffOption();
  @Mixin DryRun dryRun = new DryRun();
  @Mixin Confirmation confirmation = new Confirmation();
  @Mixin WaitOptions wait = new WaitOptions();

  private record Row(String action, byte[] key, @Nullable String diff) {
    String text() {
      return action + " " + RecordFormatter.text(key) + "\n" + (diff == null ? "" : diff.indent(2));
    }
  }

  private record Report(
      boolean dryRun,
      List<Row> changes,
      long unchanged,
      boolean atomic,
      @Nullable String undoBefore) {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    long startNanos = System.nanoTime();
    DesiredKeys desired = readFiles();
    if (wait.waits) {
      delivery().requireInstances();
    }
    QuorateClient client = client();
    PushPlan plan =
        new PushPlan(
            desired,
            prunes,
            client.kv().scan(desired.range()),
            (before, after) -> diff.of(shell, before, after));
    List<List<PushChange>> transactions =
        plan.transactions(isOnline ? Limits.MAX_TXN_OPERATIONS : Limits.MAX_WIDE_OPERATIONS);
    List<Row> rows =
        plan.changes().stream()
            .map(change -> new Row(change.action(), change.key(), change.diff()))
            .toList();
    String preview = rows.stream().map(Row::text).collect(Collectors.joining());
    boolean isAtomic = transactions.size() <= 1;
    String changes =
        Units.count(rows.size(), "change")
            + (isAtomic ? " in one transaction" : " in " + transactions.size() + " transactions");
    boolean isDryRun = dryRun.isRequested() || reportsDrift;
    if (rows.isEmpty() || isDryRun) {
      print(
          new Report(isDryRun, rows, plan.unchanged(), isAtomic, null),
          planned ->
              rows.isEmpty()
                  ? "No changes: the keys match the files."
                  : preview + "This would apply " + changes + ". This was a dry run.");
      shell.out().flush();
      warn(plan, isAtomic);
      if (wait.waits && !isDryRun) {
        awaitDelivery(
            plan,
            "To find the change: quorate kv changes --prefix "
                + Shell.quoted(prefix)
                + connection.arguments());
      }
      return reportsDrift && !rows.isEmpty() ? ExitCode.DIFFERENT : ExitCode.OK;
    }
    if (!isAtomic && !isOnline) {
      throw CliException.conflict(
          "this push needs %s, so readers could see a part of it; nothing was changed. Push fewer changes at once, or accept that with --online"
              .formatted(Units.count(transactions.size(), "transaction")));
    }
    shell.err().print(preview);
    warn(plan, isAtomic);
    confirm(plan, changes);
    PushUndo undo = new PushUndo(client, plan);
    undo.separateFromEarlierWrites(startNanos);
    String position = write(client, plan, transactions);
    String before = undoPoint(undo, transactions.get(0), position);
    print(
        new Report(false, rows, plan.unchanged(), isAtomic, before),
        applied -> "Applied " + changes + ".");
    shell.out().flush();
    String advice = undoAdvice(plan, before);
    shell.say(advice);
    if (wait.waits) {
      awaitDelivery(plan, advice);
    }
    return ExitCode.OK;
  }

  private DeliveryWait delivery() {
    return new DeliveryWait(shell, this::client, prefix, wait, connection.arguments());
  }

  private void awaitDelivery(PushPlan plan, String advice) throws InterruptedException {
    try {
      delivery()
          .await(values ->
              plan.desired().values().entrySet().stream()
                      .allMatch(file ->
                          Arrays.equals(
                              file.getValue(), values.get(relative(file.getKey().toByteArray()))))
                  && plan.changes().stream()
                      .filter(PushChange::isDeletion)
                      .noneMatch(change -> values.containsKey(relative(change.key()))));
    } catch (CliException e) {
      // After a conflict, the undo would also remove somebody else's change.
      throw e.exitCode() == ExitCode.CONFLICT ? e : e.followedBy(List.of(advice));
    } catch (QuorateException e) {
      throw new CliException(
          ExitCode.of(e.code()),
          List.of(
              "the keys are written, but their delivery can't be followed: " + e.detail(), advice),
          e);
    }
  }

  private String relative(byte[] key) {
    return new String(key, UTF_8).substring(prefix.length());
  }

  private DesiredKeys readFiles() throws IOException {
    UsageChecks.check(!prefix.isEmpty(), "--prefix is empty; name a folder, such as config/");
    UsageChecks.check(
        prefix.matches("(?s).*[/:.]"),
        "--prefix %s would also cover keys such as %s2/a; end it with a slash: %s/"
            .formatted(prefix, prefix, prefix));
    UsageChecks.check("--max-deletes", maxDeletes, 0, Integer.MAX_VALUE);

    DesiredKeys desired = source.read(prefix, shell);
    if (desired.values().isEmpty() && !prunes) {
      throw CliException.error(source.input + " has nothing to push; check its name");
    }
    return desired;
  }

  private void warn(PushPlan plan, boolean isAtomic) {
    diff.explain(shell);
    if (plan.others() > 0) {
      shell.say(
          "note: keeping "
              + Units.count(plan.others(), "key")
              + " that the files lack"
              + (prunes
                  ? ", because of a lease, a TTL, or an excluded or ignored name"
                  : "; --prune deletes such keys"));
    }
    if (!isAtomic) {
      shell.say(
          "warning: this push is not atomic, because it exceeds one transaction; it needs --online, and readers can see a part of it");
    }
    if (deletesTooMany(plan)) {
      shell.say(
          "warning: this deletes %s of %s; check the directory and the prefix"
              .formatted(plan.deletions(), Units.count(plan.managed(), "key")));
    }
  }

  private boolean deletesTooMany(PushPlan plan) {
    return plan.deletions() > Objects.requireNonNullElse(maxDeletes, plan.managed() / 2);
  }

  private void confirm(PushPlan plan, String changes) {
    if (deletesTooMany(plan) && (confirmation.isSkipped() || shell.console() == null)) {
      throw new CliException(
          ExitCode.CONFIRMATION_NEEDED,
          "nothing was changed; confirm so many deletions with --yes --max-deletes "
              + plan.deletions());
    }
    confirmation.ask(
        shell,
        "This applies "
            + changes
            + (plan.deletions() == 0
                ? "."
                : ", and deletes " + Units.count(plan.deletions(), "key") + "."),
        deletesTooMany(plan) ? prefix : "push");
  }

  /** Returns the position before the first write. */
  private String write(QuorateClient client, PushPlan plan, List<List<PushChange>> transactions)
      throws InterruptedException {
    Kv kv = client.kv();
    Scan current = kv.scan(plan.desired().range().withKeysOnly(true));
    plan.requireCurrent(current);
    // The writes continue while the shutdown hook runs, so it must not wait for the time.
    String undo = undoAdvice(plan, current.position());
    PushWriter writer = new PushWriter(kv, plan);
    Thread onSignal =
        new Thread(
            () ->
                List.of("\ninterrupted; the same command applies the rest", undo)
                    .forEach(shell::say),
            "push-stop");
    Runtime.getRuntime().addShutdownHook(onSignal);
    try {
      transactions.forEach(writer::commit);
    } catch (QuorateException | CliException e) {
      if (writer.applied() == 0 && !writer.isUncertain()) {
        shell.say("nothing was changed");
        throw e;
      }
      shell.say(
          "stopped after %s of %s%s; the same command applies the rest"
              .formatted(
                  writer.applied(),
                  Units.count(plan.changes().size(), "change"),
                  writer.isUncertain() ? ", and one more transaction may be applied" : ""));
      shell.say(undoAdvice(plan, UndoState.ofPrefix(shell, client, prefix, current.position())));
      throw e;
    } finally {
      Signals.release(onSignal);
    }
    return current.position();
  }

  /** The push has succeeded, so a failure of these reads must not fail the command. */
  private String undoPoint(PushUndo undo, List<PushChange> first, String position) {
    String before = position;
    try {
      before =
          undo.timeBefore(first)
              .map(Instant::toString)
              .orElseGet(() -> UndoState.ofPrefix(shell, undo.client(), prefix, position));
      if (undo.lacksVersionRule()) {
        shell.say(
            "note: the undo works only within the history window. To keep versions for later pushes: quorate kv version-rule set "
                + Shell.quoted(prefix)
                + " 10"
                + connection.arguments());
      }
    } catch (QuorateException e) {
      shell.say("warning: the undo may work only within the history window: " + e.detail());
    }
    return before;
  }

  private String undoAdvice(PushPlan plan, String before) {
    Optional<String> changed =
        SelectorOptions.argumentsOfKeys(plan.changes().stream().map(PushChange::key).toList());
    return "To undo this%s: quorate kv revert %s --before %s%s"
        .formatted(
            changed.isPresent() ? "" : ", and all later changes of the prefix",
            changed.orElseGet(() -> SelectorOptions.of(List.of(prefix)).arguments()),
            before,
            connection.arguments());
  }
}
