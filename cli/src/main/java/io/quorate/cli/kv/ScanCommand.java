package io.quorate.cli.kv;

import io.quorate.cli.ExitCode;
import io.quorate.cli.TimeArgument;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.bulk.ConsistencyOption;
import io.quorate.cli.bulk.FailureMark;
import io.quorate.cli.context.ResultCommand;
import io.quorate.cli.output.RecordFormatter;
import io.quorate.cli.output.RowWriter;
import io.quorate.cli.output.Table;
import io.quorate.client.KeyValue;
import io.quorate.client.Kv;
import io.quorate.client.Scan;
import io.quorate.client.ScanRequest;
import java.io.IOException;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate kv scan}: lists keys in order. */
@Command(
    name = "scan",
    header = "List keys in order.",
    description = {
      "All keys are from one instant. Keys and values that are not UTF-8 are shown as",
      "base64. The output of -o jsonl can be imported; for a resumable export, use",
      "`quorate kv export`."
    },
    footer = {
      "  quorate kv scan --prefix users/ --limit 10",
      "  quorate kv scan --start a --end c --keys-only",
      "  quorate kv scan --prefix users/ --before 5m",
      "  quorate kv scan --prefix log/ --reverse --limit 1 --json"
    })
final class ScanCommand extends ResultCommand {
  private static final Table<KeyValue> KEYS =
      Table.<KeyValue>of(RecordFormatter::json)
          .text("KEY", row -> RecordFormatter.text(row.key()))
          .number("REVISION", KeyValue::modRevision)
          .number("VERSION", KeyValue::version);

  @Mixin RangeOptions keys = new RangeOptions();
  @Mixin ConsistencyOption consistency = new ConsistencyOption();

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "Maximum number of rows (default: all).")
  long limit;

  @Option(
      names = "--before",
      paramLabel = "TIME",
      converter = TimeArgument.OrPosition.class,
      description = "List the keys as they were then: " + TimeArgument.FORMS + ", or a position.")
  @Nullable TimeArgument before;

  @Option(names = "--keys-only", description = "Omit the values.")
  boolean keysOnly;

  @Option(
      names = "--long",
      description = "Add the time and the author of each key's last change to the table.")
  boolean isLong;

  @Option(names = "--reverse", description = "In descending order.")
  boolean reverse;

  @Override
  public Integer call() throws IOException, InterruptedException {
    UsageChecks.check(
        keys.prefix == null || !keys.isRange(),
        "--prefix can't be combined with --start and --end");
    UsageChecks.check("--limit", limit, 0, Long.MAX_VALUE);
    UsageChecks.check(
        before == null || before.isNow() || !consistency.isSnapshot(),
        "--before can't be combined with --consistency snapshot, which reads the present");
    if (output.isJsonLines()) {
      FailureMark.guard(shell, this::scan);
    } else {
      scan();
    }
    return ExitCode.OK;
  }

  private void scan() {
    ScanRequest range = keys.select(ScanRequest::prefix, ScanRequest::range);
    range = range.withLimit(limit).withKeysOnly(keysOnly).withReverse(reverse);
    Kv kv = client().kv();
    Scan scan =
        kv.scan(
            range
                .withAsOf(before == null || before.isNow() ? "" : before.forRequest())
                .withSnapshot(consistency.isSnapshot()));
    scan.asOf().ifPresent(time -> shell.say("as of " + time));
    RowWriter<KeyValue> rows = rows(table(isLong, !keysOnly));
    // Stop when stdout is closed, for example by `head`.
    while (scan.hasNext() && !shell.out().checkError()) {
      for (int i = 0; i < ScanRequest.DEFAULT_PAGE_SIZE && scan.hasNext(); i++) {
        rows.write(scan.next());
      }
    }
    rows.end();
  }

  static Table<KeyValue> table(boolean isLong, boolean hasValues) {
    Table<KeyValue> table =
        isLong
            ? KEYS.text("MODIFIED", row -> row.modifiedAt().map(Instant::toString).orElse(null))
                .text("AUTHOR", row -> RecordFormatter.author(row.modifiedBy().orElse(null)))
            : KEYS;
    return hasValues
        ? table.text("VALUE", row -> RecordFormatter.shortText(row.requireValue()))
        : table;
  }
}
