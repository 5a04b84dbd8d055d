package io.quorate.cli.kv;

import io.quorate.cli.CliException;
import io.quorate.cli.Confirmation;
import io.quorate.cli.ExitCode;
import io.quorate.cli.SelectorOptions;
import io.quorate.cli.TimeArgument;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.context.ResultCommand;
import io.quorate.cli.diff.UndoState;
import io.quorate.cli.job.JobWait;
import io.quorate.cli.job.WaitOption;
import io.quorate.cli.restore.PauseOptions;
import io.quorate.client.Admin;
import io.quorate.client.QuorateClient;
import io.quorate.client.admin.JobInfo;
import io.quorate.client.admin.KeyMatch;
import io.quorate.client.admin.RestoreChanges;
import io.quorate.client.admin.RevertInfo;
import io.quorate.client.admin.RevertPreview;
import io.quorate.client.admin.RevertPreview.RevertedKey;
import io.quorate.client.admin.RevertRequests.GetRevert;
import io.quorate.client.admin.RevertRequests.PreviewRevert;
import io.quorate.client.admin.RevertRequests.StartRevert;
import io.quorate.model.kv.RevertEffect;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate kv revert}: previews a revert, starts its job, and waits for it. */
@Command(
    name = "revert",
    header = "Restore keys to what they were some time ago.",
    description = {
      "Needs no backup. It reaches back as far as the history (default: 10 minutes), and under a",
      "version rule as far as the kept versions. The cluster runs it as a job, which continues if",
      "this command is interrupted. Clients see all of its changes at once, or none. Keys get their",
      "earlier deadline or lease, and locks are left alone. Exit code 6: it had to skip keys, such as",
      "those that a client has written meanwhile, and lists them."
    },
    footer = {
      "  quorate kv revert --prefix users/ --before 5m --dry-run",
      "  quorate kv revert --prefix users/ --before 2026-12-31T14:05:00.120Z --only-deleted",
      "  quorate kv revert --prefix users/ --pattern 'teams/*/members/' --before 5m",
      "  quorate kv revert --key motto --before 5m"
    })
final class RevertCommand extends ResultCommand {
  private static final int PAGE_KEYS = 10_000;

  /** Nothing holds the history until the job starts, so the preview of a prompt must be short. */
  private static final long PROMPT_PREVIEW_NANOS = TimeUnit.SECONDS.toNanos(10);

  @Mixin KeyOption keys = new KeyOption();
  @Mixin SelectorOptions selected = new SelectorOptions();
  @Mixin Confirmation confirmation = new Confirmation();
  @Mixin WaitOption waitOption = new WaitOption();

  @Option(names = "--key", paramLabel = "KEY", description = "Only this key, instead of a prefix.")
  @Nullable String key;

  @Option(names = "--all-keys", description = "All keys of the tenant, instead of a prefix.")
  boolean allKeys;

  @Option(
      names = "--before",
      paramLabel = "TIME",
      required = true,
      converter = TimeArgument.OrPosition.class,
      description =
          "The state to return to: "
              + TimeArgument.FORMS
              + ", the time of the first change to undo, or a position such as g1:41,g2:17.")
  TimeArgument before;

  @Option(
      names = "--only-deleted",
      description = "Only bring back deleted keys, and change no key that exists.")
  boolean onlyDeleted;

  @Option(
      names = "--skip-undecided",
      description =
          "Skip keys whose earlier state the kept versions don't show, instead of failing.")
  boolean skipUndecided;

  @Mixin PauseOptions pause = new PauseOptions();

  @Option(
      names = "--fail-on-skip",
      description = "Exit with 6 for skipped keys also with --dry-run and --skip-undecided.")
  boolean failOnSkip;

  @Option(names = "--dry-run", description = "List and count the keys without changing them.")
  boolean dryRun;

  @Option(
      names = "--limit",
      paramLabel = "N",
      defaultValue = "10",
      description = "How many keys the preview lists for each effect (default: ${DEFAULT-VALUE}).")
  int limit;

  @Override
  public Integer call() {
    selected.checkPrefixes("give --all-keys instead");
    UsageChecks.check(
        allKeys ? selected.isEmpty() && key == null : selected.isEmpty() != (key == null),
        "give either --prefix or --key or --all-keys; --pattern counts as a prefix");
    if (allKeys) {
      selected = SelectorOptions.of(List.of(""));
    }
    UsageChecks.check(!failOnSkip || waitOption.waits, "--fail-on-skip excludes --no-wait");
    UsageChecks.check("--limit", limit, 0, 100_000);
    QuorateClient client = client();
    Admin admin = client.admin();
    // Connecting and signing in must not delay the request that carries an age.
    var _ = client.auth().whoami();
    if (confirmation.isSkipped() && !dryRun) {
      return run(admin, before.forRequest(), null);
    }
    RevertPreview first = page(admin, before.forRequest(), null);
    RevertSummary plan = preview(admin, first);
    if (first.warning() != null) {
      shell.say("warning: " + first.warning());
    }
    if (!skipUndecided && (plan.undecided() > 0 || first.warning() != null)) {
      String advice =
          "the kept versions don't show the earlier state of all keys; revert the others with --skip-undecided, choose a key's version with `quorate kv rollback`, or restore a backup";
      if (!dryRun) {
        shell.err().print(plan.keyLines());
        throw ErrorCode.REVISION_COMPACTED.error("nothing was changed: " + advice);
      }
      shell.say("note: " + advice);
    }
    if (dryRun || (plan.restored() + plan.deleted() == 0 && !plan.partial())) {
      print(plan, shown -> shown.keyLines() + (dryRun ? "would be: " : "keys: ") + shown);
      warnIfNothingIsRestored(plan);
      return exitCode(plan);
    }
    warnIfNothingIsRestored(plan);
    shell.err().print(plan.keyLines());
    confirmation.ask(
        shell,
        "Nothing has changed yet. The plan for the keys: " + plan + ".",
        named().isEmpty() ? "all keys" : named());
    return run(admin, plan.position(), plan.asOf());
  }

  private RevertSummary preview(Admin admin, RevertPreview first) {
    Map<String, Long> counts = new HashMap<>();
    List<RevertedKey> listed = new ArrayList<>();
    NavigableMap<byte[], KeyMatch> matched = new TreeMap<>(Arrays::compareUnsigned);
    long endNanos = System.nanoTime() + PROMPT_PREVIEW_NANOS;
    RevertPreview page = first;
    while (true) {
      for (RevertedKey item : page.items()) {
        if (counts.merge(item.effect(), 1L, Long::sum) <= limit) {
          listed.add(item);
        }
      }
      page.matchedPrefixes()
          .forEach(match -> matched.merge(match.name(), match, RevertCommand::sum));
      while (matched.size() > KeyMatch.MAX_PREFIXES) {
        matched.remove(matched.lastKey());
      }
      if (page.nextStart() == null || (!dryRun && System.nanoTime() - endNanos > 0)) {
        break;
      }
      page = page(admin, first.position(), page.nextStart());
    }
    ToLongFunction<RevertEffect> count = effect -> counts.getOrDefault(effect.text(), 0L);
    return new RevertSummary(
        count.applyAsLong(RevertEffect.UNDELETE) + count.applyAsLong(RevertEffect.OVERWRITE),
        count.applyAsLong(RevertEffect.DELETE),
        count.applyAsLong(RevertEffect.SKIP),
        counts.getOrDefault(RevertEffect.UNDECIDED, 0L),
        first.asOf(),
        first.position(),
        listed,
        null,
        page.nextStart() != null,
        first.warning(),
        List.copyOf(matched.values()));
  }

  private static KeyMatch sum(KeyMatch one, KeyMatch other) {
    RestoreChanges first = one.changes();
    RestoreChanges second = other.changes();
    return new KeyMatch(
        one.name(),
        one.keys() + other.keys(),
        new RestoreChanges(
            first.undeleted() + second.undeleted(),
            first.overwritten() + second.overwritten(),
            first.deleted() + second.deleted(),
            first.skipped() + second.skipped()));
  }

  private RevertPreview page(Admin admin, String state, byte @Nullable [] start) {
    return admin.call(previewRequest(state, start, PAGE_KEYS));
  }

  private PreviewRevert previewRequest(String state, byte @Nullable [] start, int pageKeys) {
    return new PreviewRevert(
        allKeys ? null : bytes(selected.prefix()),
        bytes(key),
        state,
        onlyDeleted,
        start,
        pageKeys,
        allBytes(selected.prefixes()),
        allBytes(selected.patterns()),
        allKeys ? true : null);
  }

  private int run(Admin admin, String state, @Nullable String plannedTime) {
    RevertInfo begun =
        admin.call(
            new StartRevert(
                allKeys ? null : bytes(selected.prefix()),
                bytes(key),
                state,
                onlyDeleted,
                skipUndecided ? true : null,
                allBytes(selected.prefixes()),
                allBytes(selected.patterns()),
                pause.online,
                pause.controllersStopped,
                allKeys ? true : null));
    GetRevert request = new GetRevert(begun.job().jobId());
    if (!waitOption.waits) {
      print(
          begun,
          started -> "started job " + request.job() + "; `quorate kv reverts` shows its result");
      return ExitCode.OK;
    }
    JobInfo job =
        new JobWait(shell, admin).untilEnded(begun.job(), () -> admin.call(request).job());
    RevertInfo ended = admin.call(request);
    if (!job.state().equals("ok")) {
      throw failure(job, ended.errorCode());
    }
    RevertSummary done =
        new RevertSummary(
            ended.restored(),
            ended.deleted(),
            ended.skipped(),
            0,
            plannedTime == null ? ended.asOf() : plannedTime,
            ended.position(),
            List.of(),
            job.jobId(),
            false,
            job.warning(),
            List.of());
    print(done, shown -> "keys: " + shown);
    shell.out().flush();
    if (job.warning() != null) {
      shell.say("warning: " + job.warning());
    }
    warnIfNothingIsRestored(done);
    if (done.restored() + done.deleted() > 0) {
      shell.say(
          "To undo this: quorate kv revert %s --before %s%s"
              .formatted(
                  key == null
                      ? (keys.hex ? "--hex-key " : "") + selected.arguments()
                      : keys.option("--key", key),
                  UndoState.of(shell, admin, previewRequest(ended.undoPosition(), null, 0)),
                  connection.arguments()));
    }
    if (done.skipped() > 0) {
      nameSkippedKeys(admin, done);
    }
    return exitCode(done);
  }

  /** A job only counts its skipped keys, so another preview finds those that still differ. */
  private void nameSkippedKeys(Admin admin, RevertSummary done) {
    try {
      shell
          .err()
          .print(preview(admin, page(admin, done.position(), null)).skippedLines(done.skipped()));
      shell.err().flush();
    } catch (QuorateException e) {
      shell.say("note: the keys that were left alone can't be listed: " + e.detail());
    }
  }

  private int exitCode(RevertSummary summary) {
    return (failOnSkip || !(dryRun || skipUndecided)) && summary.skipped() + summary.undecided() > 0
        ? ExitCode.CONFLICT
        : ExitCode.OK;
  }

  /** The code of a failed job decides the exit code. */
  private static RuntimeException failure(JobInfo job, @Nullable String errorCode) {
    Optional<ErrorCode> code = Optional.ofNullable(errorCode).flatMap(ErrorCode::named);
    if (code.isPresent()) {
      return new CliException(ExitCode.of(code.get()), String.valueOf(job.error()));
    }
    return ErrorCode.CONFLICT.error(
        "job %s is %s%s"
            .formatted(
                job.jobId(), job.state(), job.warning() == null ? "" : ": " + job.warning()));
  }

  private void warnIfNothingIsRestored(RevertSummary summary) {
    if (summary.restored() + summary.skipped() + summary.undecided() == 0
        && !summary.partial()
        && summary.asOf() != null) {
      shell.say(
          "note: there is nothing to restore; if keys are missing, choose an earlier time, and check the spelling"
              + (named().contains("%")
                  ? " (the audit log percent-encodes keys, and this command does not decode them)"
                  : ""));
    }
  }

  /** The key, or the first prefix or pattern. */
  private String named() {
    return key == null ? selected.all().get(0) : key;
  }

  private @Nullable List<byte[]> allBytes(@Nullable List<String> texts) {
    return texts == null ? null : texts.stream().map(keys::bytes).toList();
  }

  private byte @Nullable [] bytes(@Nullable String text) {
    return text == null ? null : keys.bytes(text);
  }
}
