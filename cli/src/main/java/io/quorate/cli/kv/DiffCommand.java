package io.quorate.cli.kv;

import io.quorate.cli.ExitCode;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.context.ResultCommand;
import io.quorate.cli.diff.ValueDiff;
import io.quorate.client.KeyValue;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate kv diff}: compares two versions of a key. */
@Command(
    name = "diff",
    header = "Compare two versions of a key.",
    description = {
      "Prints a unified diff of two rows of `quorate kv history`. A deletion counts as an empty",
      "value. Exit code 3: there is no such row."
    },
    footer = {"  quorate kv diff config/checkout", "  quorate kv diff config/checkout 3 2"})
final class DiffCommand extends ResultCommand {
  @Mixin KeyOption keys = new KeyOption();

  @Parameters(index = "0", paramLabel = "KEY", description = "The key.")
  String key;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "OLD",
      description = "The row of the old version (default: 2).")
  long oldRow = 2;

  @Parameters(
      index = "2",
      arity = "0..1",
      paramLabel = "NEW",
      description = "The row of the new version (default: 1, the newest).")
  long newRow = 1;

  @Option(names = "--raw", description = "Don't indent JSON that is stored on one line.")
  boolean isRaw;

  record Difference(long oldRevision, long newRevision, String diff) {}

  @Override
  public Integer call() {
    UsageChecks.check(oldRow > 0 && newRow > 0, "rows are numbered from 1");
    List<HistoryRow> rows =
        HistoryRow.of(client().browse(), keys.bytes(key))
            .limit(Math.max(oldRow, newRow))
            .filter(row -> row.number() == oldRow || row.number() == newRow)
            .toList();
    HistoryRow old = find(rows, oldRow);
    HistoryRow next = find(rows, newRow);
    String diff = ValueDiff.of(value(old), value(next), !isRaw);
    if (printsText()) {
      shell.data().print("--- " + old.label() + "\n+++ " + next.label() + "\n" + diff);
    } else {
      print(
          new Difference(old.entry().revision(), next.entry().revision(), diff), Difference::diff);
    }
    if (diff.isEmpty()) {
      shell.say("The values are equal.");
    }
    return ExitCode.OK;
  }

  private static HistoryRow find(List<HistoryRow> rows, long number) {
    return rows.stream()
        .filter(row -> row.number() == number)
        .findFirst()
        .orElseThrow(() -> HistoryRow.missing(number));
  }

  private static byte[] value(HistoryRow row) {
    KeyValue record = row.entry().record();
    return record == null ? new byte[0] : record.requireValue();
  }
}
