package io.quorate.cli.bulk;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.cli.CliException;
import io.quorate.cli.Confirmation;
import io.quorate.cli.EarlierVersions;
import io.quorate.cli.ExitCode;
import io.quorate.cli.ExpectedError;
import io.quorate.cli.SelectorOptions;
import io.quorate.cli.Signals;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.bulk.Conversion.Records;
import io.quorate.cli.context.ConnectionOptions;
import io.quorate.cli.context.ResultCommand;
import io.quorate.cli.diff.DiffOption;
import io.quorate.cli.output.Units;
import io.quorate.client.Auth;
import io.quorate.client.BulkAdvice;
import io.quorate.client.Kv;
import io.quorate.client.QuorateClient;
import io.quorate.client.ScanRequest;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate kv import}: writes the records of a file in parallel requests. */
@Command(
    name = "import",
    header = "Write the records of an NDJSON file, or the keys of etcd or Consul.",
    description = {
      "Each line is {\"key\":\"…\",\"value\":\"…\"}, as `kv export` and `kv scan -o jsonl`",
      "print it; bytes that are not UTF-8 are {\"base64\":\"…\"}. Lines with the same key are",
      "applied in file order. A JSON array of such records is read too.",
      "For a directory, or a .env, properties or YAML file, use `quorate kv push`.",
      "",
      "A record replaces the whole key, as a put does: \"expires_in_ms\" is its time to live, and",
      "without that it is permanent. Keys attached to a lease, such as locks and elections, are",
      "skipped, unless --keep-leases takes them from a snapshot of etcd. The exit code is 6 if a",
      "skipped key is no lock or election. A key ends by its \"expires_at\" at the latest, and is",
      "skipped after that time.",
      "",
      "FILE can also be the output of `etcdctl snapshot save`, `etcdctl get --prefix \"\" -w json`",
      "or `consul kv export`. Such a file is checked as a whole before a key is written. Any",
      "input can be compressed with gzip, and text can be UTF-16. All these need space for",
      "temporary files in $TMPDIR.",
      "A snapshot that is imported into a tenant with one shard also raises its revision and",
      "compacts its history, so that the caches of etcd's clients reload. That can't be undone,",
      "so it needs a confirmation if the tenant has keys or a history.",
      "",
      "Progress is saved in FILE.import-state, so the same command resumes after an",
      "interruption. It skips the requests that the cluster has acknowledged. It does not",
      "resume into a tenant that was reverted, restored or created again."
    },
    footer = {
      "  quorate kv import records.ndjson",
      "  quorate kv import records.ndjson --keep-going --connections 8",
      "  quorate kv import etcd-snapshot.db.gz",
      "  quorate kv import app.json --map --prefix app/ --skip-equal",
      "  zstdcat records.ndjson.zst | quorate kv import - --state records.state",
      "  quorate kv import records.ndjson --dry-run"
    })
public final class ImportCommand extends ResultCommand {

  /** Parsing a larger file twice would slow its import down noticeably. */
  private static final long CHECKED_FIRST_BYTES = 16 << 20;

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
      description = "Requests in flight, 1 to 64 (default: ${DEFAULT-VALUE}).")
  int connections;

  @Option(
      names = "--retry-for",
      paramLabel = "SECONDS",
      defaultValue = "60",
      description =
          "How long to retry a request while the cluster is unavailable (default: ${DEFAULT-VALUE}).")
  int retryForSeconds;

  @Option(
      names = "--dry-run",
      description = "Check all lines and list the changes, without writing any.")
  boolean dryRun;

  @Option(names = "--map", description = "Read one JSON object that maps keys to values.")
  boolean isMap;

  @Option(
      names = "--json-values",
      description =
          "Store objects, arrays, numbers, booleans and null as their JSON text. {\"base64\":…} still means bytes.")
  boolean jsonValues;

  @Option(names = "--prefix", paramLabel = "PREFIX", description = "Put this text before each key.")
  @Nullable String givenPrefix;

  private String prefix = "";

  @Option(
      names = "--skip-equal",
      description =
          "Read each key first, and don't write it if it has the same value and no expiry.")
  boolean skipsEqual;

  @Option(
      names = "--keep-leases",
      description =
          "Grant the leases of an etcd snapshot with their remaining time, and import their keys.")
  boolean keepsLeases;

  @Mixin Confirmation confirmation = new Confirmation();
  @Mixin DiffOption diff = new DiffOption();
  @Mixin ConversionOptions conversionOptions = new ConversionOptions();

  /** The machine-readable output of an import. */
  private record Report(
      long imported,
      long unchanged,
      long skipped,
      long rejected,
      long oversized,
      long flagsDropped,
      long resumedAtLine,
      long elapsedMs) {}

  /** The output of a dry run. */
  private record Checked(
      long records,
      long unchanged,
      long skipped,
      long rejected,
      long oversized,
      long flagsDropped,
      @Nullable Long overwritten) {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    SelectorOptions.checkPrefix(givenPrefix, "omit it");
    prefix = Objects.requireNonNullElse(givenPrefix, "");
    UsageChecks.check(
        !(isMap || jsonValues) || !(keepGoing || conversionOptions.skipOversized),
        "--map and --json-values check the whole file, so they can't be combined with --keep-going or --skip-oversized");
    UsageChecks.check("--connections", connections, 1, 64);
    UsageChecks.check("--retry-for", retryForSeconds, 0, Integer.MAX_VALUE);
    try (BulkInput in = BulkInput.open(input, shell)) {
      UsageChecks.check(
          !keepsLeases || in.format() == InputFormat.ETCD_SNAPSHOT,
          "--keep-leases needs a snapshot of etcd, since no other format has leases");
      LeasedKeys leased = keepsLeases ? new LeasedKeys(in.scratch(), prefix.getBytes(UTF_8)) : null;
      return dryRun
          ? check(records(in, leased), leased == null ? 0 : leased.count())
          : run(in, leased);
    }
  }

  private Records records(BulkInput in, @Nullable LeasedKeys leased) throws IOException {
    if (in.format() == InputFormat.JSON_MAP && !isMap && !keepGoing) {
      throw CliException.error(
          in.name()
              + " does not begin with a record such as {\"key\":\"a\",\"value\":\"1\"}; if it is one object that maps keys to values, add --map");
    }
    if (isMap || jsonValues) {
      return Conversion.ofJson(in, isMap, jsonValues, shell);
    }
    if (in.format() != InputFormat.RECORDS && in.format() != InputFormat.JSON_MAP) {
      return Conversion.of(in, conversionOptions, true, leased, shell);
    }
    if (in.size() == 0 || dryRun || keepGoing) {
      return new Records(in.stream(), in.size());
    }
    LineReader.check(in.stream(), in.name());
    if (in.size() <= CHECKED_FIRST_BYTES) {
      RecordParser.check(Channels.newInputStream(in.file().position(0)), in.name(), prefix);
    }
    return new Records(Channels.newInputStream(in.file().position(0)), in.size());
  }

  private int run(BulkInput in, @Nullable LeasedKeys leased)
      throws IOException, InterruptedException {
    // A conversion can take minutes, so a missing login is reported first.
    var target = connection.open(shell, ConnectionOptions.Audience.DATA);
    Records records = records(in, leased);
    Progress progress = new Progress(shell, "imported", records.bytes());
    LineReader reader = new LineReader(records.lines());
    Kv kv = target.client().kv();
    Duration retryFor = Duration.ofSeconds(retryForSeconds);
    if (leased != null) {
      leased.checkIds(target.client().leases(), retryFor);
    }
    ImportCheckpoint resumption =
        new ImportCheckpoint(
            stateFile(
                target.label() + (prefix.isEmpty() ? "" : " --prefix " + prefix),
                target.client().auth(),
                retryFor),
            progress);
    InputPosition start =
        resumption.start(
            reader, restart, new SkippedKeys(kv, retryFor, progress, new RecordParser(prefix)));
    if (start.lines() > 0) {
      shell.say("continuing after line " + start.lines());
    }
    BulkSender sender = BulkSender.connect(kv, retryFor);
    boolean isOfEtcd = in.format() == InputFormat.ETCD_SNAPSHOT && sender.advice().shards() == 1;
    if (isOfEtcd
        && start.lines() == 0
        && !confirmation.isSkipped()
        && mayHaveData(target.client())) {
      confirmation.ask(
          shell,
          "The tenant may have keys, or deleted ones that `kv revert` can bring back. This import compacts its history, so neither can be undone.",
          "import");
    }
    boolean replacesEtcd = isOfEtcd && raise(kv, records.revision());
    ImportUndo undo = new ImportUndo(sender, target.client());
    // A resumed import has missed the state before its first write, and a compaction discards it.
    boolean hasUndo = start.lines() == 0 && !replacesEtcd;
    WindowWriter.Sender writes = hasUndo ? undo : sender;
    AtomicLong unchanged = new AtomicLong();
    Importer importer =
        new Importer(
            reader,
            new RecordParser(prefix),
            skipsEqual ? new EqualValueFilter(writes, kv, retryFor, unchanged) : writes,
            sender.advice(),
            resumption,
            progress,
            keepGoing,
            connections);
    Thread onSignal =
        new Thread(() -> interrupted(importer, resumption, progress, undo), "import-stop");
    Runtime.getRuntime().addShutdownHook(onSignal);
    Importer.Outcome outcome;
    try {
      outcome = importer.run();
      if (leased != null) {
        if (hasUndo) {
          leased.forEachKey(undo::include);
        }
        long expired = leased.write(kv, target.client().leases(), retryFor);
        outcome =
            new Importer.Outcome(
                outcome.imported() + leased.count() - expired,
                outcome.skipped() + expired,
                outcome.rejected());
      }
    } catch (CliException | QuorateException e) {
      progress.clear();
      resumption.interrupted();
      undo.show(shell, connection.arguments());
      throw e;
    } finally {
      Signals.release(onSignal);
    }
    progress.clear();
    if (replacesEtcd) {
      var _ = kv.compact(0);
    }
    resumption.complete();
    if (importer.expired() > 0) {
      shell.say(
          "skipped " + Units.count(importer.expired(), "key") + " whose expires_at has passed");
    }
    boolean lacksLeases = importer.firstLeasedLine() > 0;
    if (lacksLeases) {
      shell.say(
          "the keys with a lease were not imported, first that of record %s; to get them too, %s"
              .formatted(
                  importer.firstLeasedLine(),
                  in.format() == InputFormat.ETCD_SNAPSHOT
                      ? "add --keep-leases"
                      : "restore a backup or import a snapshot of etcd instead"));
    }
    if (reader.line() == 0 && (leased == null || leased.count() == 0)) {
      shell.say("warning: " + in.name() + " has no records; check that its export succeeded");
    }
    Report report =
        new Report(
            outcome.imported() - unchanged.get(),
            unchanged.get(),
            outcome.skipped(),
            outcome.rejected() + start.rejected(),
            records.oversized(),
            records.flagsDropped(),
            start.lines(),
            progress.elapsedMs());
    print(report, ImportCommand::text);
    shell.out().flush();
    undo.show(shell, connection.arguments());
    return report.rejected() > 0 ? ExitCode.ERROR : lacksLeases ? ExitCode.CONFLICT : ExitCode.OK;
  }

  /**
   * Raises the revision before any key is written, so that no key gets a revision that it had in
   * etcd.
   */
  private boolean raise(Kv kv, long snapshotRevision) {
    try {
      if (kv.raiseRevision().values().stream().anyMatch(now -> now <= snapshotRevision)) {
        shell.say(
            "warning: the snapshot's revision is above the tenant's, so clients with a cache can miss changes; restart etcd's clients, or let an operator run: quorate cluster raise-revisions --above "
                + snapshotRevision);
      }
      return true;
    } catch (QuorateException e) {
      if (!Set.of(ErrorCode.NOT_FOUND, ErrorCode.OPERATION_UNKNOWN, ErrorCode.PERMISSION_DENIED)
          .contains(e.code())) {
        throw e;
      }
      shell.say(
          "warning: the revision was not raised ("
              + e.detail()
              + "); restart etcd's clients after the import");
      return false;
    }
  }

  /** A caller may compact the history without the right to read it. */
  private static boolean mayHaveData(QuorateClient client) {
    ScanRequest first = ScanRequest.all().withLimit(1).withKeysOnly(true);
    return ExpectedError.emptyIf(
            ErrorCode.PERMISSION_DENIED,
            () ->
                client.kv().scan(first).hasNext() || EarlierVersions.mayExist(client, new byte[0]))
        .orElse(true);
  }

  private static String text(Report report) {
    return String.format(
            Locale.ROOT,
            "imported %s in %.1f s (%,d/s)",
            Units.count(report.imported(), "record"),
            report.elapsedMs() / 1e3,
            report.imported() * 1_000 / report.elapsedMs())
        + unchangedText(report.unchanged())
        + Exporter.skippedText(report.skipped())
        + (report.rejected() == 0
            ? ""
            : String.format(Locale.ROOT, ", rejected %,d", report.rejected()));
  }

  private static String unchangedText(long records) {
    return records == 0 ? "" : ", skipped " + Units.count(records, "equal value");
  }

  private @Nullable StateFile<ImportState> stateFile(String target, Auth auth, Duration retryFor)
      throws InterruptedException {
    if (state == null && input.equals("-")) {
      return null;
    }
    Path file = state == null ? Path.of(input + ".import-state") : state;
    return new StateFile<>(
        file, ImportState.class, target, new Backoff(retryFor).retry(auth::dataId).orElse(null));
  }

  /** The shutdown hook for a signal; the signal determines the exit code. */
  private void interrupted(
      Importer importer, ImportCheckpoint resumption, Progress progress, ImportUndo undo) {
    try {
      importer.stop(Duration.ofSeconds(3));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    progress.say("interrupted; imported " + Units.count(importer.imported(), "record"));
    resumption.interrupted();
    undo.show(shell, connection.arguments());
  }

  /** Runs a dry run: parses all lines and discards the requests. */
  private int check(Records records, long leased) throws IOException, InterruptedException {
    Progress progress = new Progress(shell, "checked", records.bytes());
    ImportPreview existing = new ImportPreview(shell, diff, skipsEqual);
    ImportCheckpoint unsaved = new ImportCheckpoint(null, progress);
    Importer.Outcome outcome =
        new Importer(
                new LineReader(records.lines()),
                new RecordParser(prefix),
                existing,
                BulkAdvice.UNAVAILABLE,
                unsaved,
                progress,
                true,
                1)
            .run();
    progress.clear();
    Long overwritten = existing.read(() -> client().kv());
    long imported = outcome.imported() + leased - existing.unchanged();
    String text =
        "%s would be imported, %s rejected"
                .formatted(Units.count(imported, "record"), Units.count(outcome.rejected(), "line"))
            + (overwritten == null || overwritten == 0
                ? ""
                : ", " + Units.count(overwritten, "existing key") + " overwritten");
    print(
        new Checked(
            imported,
            existing.unchanged(),
            outcome.skipped(),
            outcome.rejected(),
            records.oversized(),
            records.flagsDropped(),
            overwritten),
        checked ->
            text + unchangedText(checked.unchanged()) + Exporter.skippedText(checked.skipped()));
    return outcome.rejected() == 0 ? ExitCode.OK : ExitCode.ERROR;
  }
}
