package io.quorate.cli.bulk;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.Signals;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.context.ConnectionOptions;
import io.quorate.cli.context.ResultCommand;
import io.quorate.proto.error.QuorateException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate kv import}: writes the records of an NDJSON file in parallel batches. */
@Command(
    name = "import",
    header = "Write the records of an NDJSON file.",
    description = {
      "Each line is {\"key\":\"…\",\"value\":\"…\"}, as `kv export` and `kv scan -o jsonl`",
      "print it; bytes that are not UTF-8 are {\"base64\":\"…\"}. Lines with the same key are",
      "applied in file order.",
      "",
      "\"expires_in_ms\" becomes the key's time to live. Keys attached to a lease, such as locks",
      "and elections, are skipped.",
      "",
      "Progress is saved in FILE.import-state, so the same command resumes after an",
      "interruption. Batches that were in flight then are written again, with the same result."
    },
    footer = {
      "  quorate kv import records.ndjson",
      "  quorate kv import records.ndjson --keep-going --connections 8",
      "  zcat records.ndjson.gz | quorate kv import - --state records.state",
      "  quorate kv import records.ndjson --dry-run"
    })
public final class ImportCommand extends ResultCommand {

  @Parameters(paramLabel = "FILE", description = "The file, or - for standard input.")
  String input;

  @Option(
      names = "--state",
      paramLabel = "FILE",
      description = "Save progress in this file (default: FILE.import-state; none for -).")
  @Nullable Path state;

  @Option(names = "--restart", description = "Start from the beginning; ignore saved progress.")
  boolean restart;

  @Option(
      names = "--keep-going",
      description = "Report rejected lines and continue; the exit code is still 1.")
  boolean keepGoing;

  @Option(
      names = "--connections",
      paramLabel = "N",
      defaultValue = "4",
      description = "Batches in flight, 1 to 64 (default: ${DEFAULT-VALUE}).")
  int connections;

  @Option(
      names = "--retry-for",
      paramLabel = "SECONDS",
      defaultValue = "60",
      description =
          "How long to retry a batch while the cluster is unavailable (default: ${DEFAULT-VALUE}).")
  int retryForSeconds;

  @Option(names = "--dry-run", description = "Check all lines without writing any.")
  boolean dryRun;

  /** The machine-readable output of an import. */
  private record Report(
      long imported, long skipped, long rejected, long resumedAtLine, long elapsedMs) {}

  /** The output of a dry run. */
  private record Checked(long records, long skipped, long rejected) {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    UsageChecks.check("--connections", connections, 1, 64);
    UsageChecks.check("--retry-for", retryForSeconds, 0, Integer.MAX_VALUE);
    boolean fromStdin = input.equals("-");
    Path file = Path.of(input);
    if (!fromStdin && !dryRun && !keepGoing && Files.isRegularFile(file)) {
      LineReader.check(file);
    }
    try (InputStream in = fromStdin ? shell.in() : Files.newInputStream(file)) {
      Progress progress =
          new Progress(shell, dryRun ? "checked" : "imported", fromStdin ? 0 : Files.size(file));
      return dryRun ? check(in, progress) : run(in, progress);
    }
  }

  private int run(InputStream in, Progress progress) throws IOException, InterruptedException {
    var target = connection.open(shell, ConnectionOptions.Audience.DATA);
    LineReader reader = new LineReader(in);
    ImportCheckpoint resumption = new ImportCheckpoint(stateFile(target.label()), progress);
    InputPosition start = resumption.start(reader, restart);
    if (start.lines() > 0) {
      shell.say("continuing after line " + start.lines());
    }
    BatchSender sender = new BatchSender(target.client().kv(), Duration.ofSeconds(retryForSeconds));
    Importer importer =
        new Importer(reader, sender::send, resumption, progress, keepGoing, connections);
    Thread onSignal = new Thread(() -> interrupted(importer, resumption, progress), "import-stop");
    Runtime.getRuntime().addShutdownHook(onSignal);
    Importer.Outcome outcome;
    try {
      outcome = importer.run();
    } catch (CliException | QuorateException e) {
      progress.clear();
      resumption.interrupted();
      throw e;
    } finally {
      Signals.release(onSignal);
    }
    progress.clear();
    resumption.complete();
    Report report =
        new Report(
            outcome.imported(),
            outcome.skipped(),
            outcome.rejected() + start.rejected(),
            start.lines(),
            progress.elapsedMs());
    output.print(shell, report, ImportCommand::text);
    return report.rejected() == 0 ? ExitCode.OK : ExitCode.ERROR;
  }

  private static String text(Report report) {
    return String.format(
            Locale.ROOT,
            "imported %,d records in %.1f s (%,d/s)",
            report.imported(),
            report.elapsedMs() / 1e3,
            report.imported() * 1_000 / report.elapsedMs())
        + Exporter.skippedText(report.skipped())
        + (report.rejected() == 0
            ? ""
            : String.format(Locale.ROOT, ", rejected %,d", report.rejected()));
  }

  private @Nullable StateFile<ImportState> stateFile(String target) {
    if (state == null && input.equals("-")) {
      return null;
    }
    Path file = state == null ? Path.of(input + ".import-state") : state;
    return new StateFile<>(file, ImportState.class, target);
  }

  /** The shutdown hook for a signal; the signal determines the exit code. */
  private void interrupted(Importer importer, ImportCheckpoint resumption, Progress progress) {
    try {
      importer.stop(Duration.ofSeconds(3));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    progress.say(
        String.format(Locale.ROOT, "interrupted; imported %,d records", importer.imported()));
    resumption.interrupted();
  }

  /** Runs a dry run: parses all lines and discards the batches. */
  private int check(InputStream in, Progress progress) throws IOException, InterruptedException {
    Importer.Sender discard = (puts, lines, rejections) -> {};
    ImportCheckpoint unsaved = new ImportCheckpoint(null, progress);
    Importer.Outcome outcome =
        new Importer(new LineReader(in), discard, unsaved, progress, true, 1).run();
    progress.clear();
    String text =
        String.format(
            Locale.ROOT,
            "%,d records would be imported, %,d lines rejected",
            outcome.imported(),
            outcome.rejected());
    output.print(
        shell,
        new Checked(outcome.imported(), outcome.skipped(), outcome.rejected()),
        checked -> text + Exporter.skippedText(checked.skipped()));
    return outcome.rejected() == 0 ? ExitCode.OK : ExitCode.ERROR;
  }
}
