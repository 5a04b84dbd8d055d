package io.quorate.cli.kv;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.cli.ExitCode;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.output.RecordFormatter;
import io.quorate.cli.output.RowWriter;
import io.quorate.cli.output.Table;
import io.quorate.client.Browse;
import io.quorate.client.QuorateClient;
import io.quorate.proto.op.Modification;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code quorate kv history}: lists the versions of a key. */
@Command(
    name = "history",
    header = "List the versions and deletions of a key, newest first.",
    description = {
      "The list has the changes of the history window, and then the older ones that a rule has",
      "kept. `kv diff` and `kv rollback` take the numbers of its rows. JSON has the whole values.",
      "A gap stands for changes that no rule has kept."
    },
    footer = {
      "  quorate kv history config/checkout",
      "  quorate kv history greeting --limit 2 --json"
    })
final class HistoryCommand extends KeyCommand {

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "Maximum number of rows (default: all).")
  long limit = Long.MAX_VALUE;

  @Override
  public Integer call() {
    UsageChecks.check("--limit", limit, 1, Long.MAX_VALUE);
    QuorateClient client = client();
    Stream<HistoryRow> history = HistoryRow.of(client.browse(), keys.bytes(key));
    LongAdder listed = new LongAdder();
    RowWriter<HistoryRow> rows = rows(table(new AuthorColumn(client.auth(), shell)));
    history
        .limit(limit)
        .takeWhile(row -> !shell.out().checkError())
        .forEach(row -> {
          rows.write(row);
          listed.increment();
        });
    rows.end();
    if (listed.sum() == 0) {
      shell.say("The history has no version of this key.");
    }
    return ExitCode.OK;
  }

  private static Table<HistoryRow> table(AuthorColumn authors) {
    return Table.<HistoryRow>of(HistoryCommand::json)
        .number("ROW", HistoryRow::number)
        .number("REVISION", row -> row.entry().revision())
        .text("KEPT BY", row -> row.entry().isKept() ? "rule" : "window")
        .text("AUTHOR", row -> authors.format(row.entry().author()))
        .text("TIME", row -> Objects.toString(row.entry().time(), "-"))
        .text(
            "TYPE",
            row ->
                type(row.entry())
                    + (row.hasEnded() ? ", ended" : "")
                    + (row.entry().hasGapAfter() ? ", then a gap" : ""))
        .text("VALUE", row -> value(row.entry()));
  }

  private static String type(Browse.HistoryEntry entry) {
    return entry.record() == null ? "delete" : "put";
  }

  private static String value(Browse.HistoryEntry entry) {
    return entry.record() == null ? "-" : RecordFormatter.shortText(entry.record().requireValue());
  }

  private static JsonNode json(HistoryRow row) {
    Browse.HistoryEntry entry = row.entry();
    ObjectNode json =
        JsonNodeFactory.instance
            .objectNode()
            .put("row", row.number())
            .put("type", type(entry))
            .put("revision", entry.revision());
    if (entry.time() != null) {
      json.put("time", entry.time().toString());
      RecordFormatter.withModification(
          json, new Modification(entry.time().toEpochMilli(), entry.author()));
    }
    if (entry.isKept()) {
      json.put("kept", true);
    }
    if (entry.hasGapAfter()) {
      json.put("gap_after", true);
    }
    if (entry.record() != null) {
      json.set("record", RecordFormatter.json(entry.record()));
    }
    return json;
  }
}
