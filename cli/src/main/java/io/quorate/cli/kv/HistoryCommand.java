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
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code quorate kv history}: lists the versions of a key. */
@Command(
    name = "history",
    header = "List the versions and deletions of a key, newest first.",
    description = "The list reaches back as far as the history window. JSON has the whole values.",
    footer = {
      "  quorate kv history config/checkout",
      "  quorate kv history greeting --limit 2 --json"
    })
final class HistoryCommand extends KeyCommand {
  private static final Table<Browse.HistoryEntry> VERSIONS =
      Table.<Browse.HistoryEntry>of(HistoryCommand::json)
          .number("REVISION", Browse.HistoryEntry::revision)
          .text("TIME", entry -> Objects.toString(entry.time(), "-"))
          .text("TYPE", HistoryCommand::type)
          .text(
              "VALUE",
              entry ->
                  entry.record() == null
                      ? "-"
                      : RecordFormatter.shortText(entry.record().requireValue()));

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "Maximum number of rows (default: all).")
  long limit = Long.MAX_VALUE;

  @Override
  public Integer call() {
    UsageChecks.check("--limit", limit, 1, Long.MAX_VALUE);
    Stream<Browse.HistoryEntry> entries = client().browse().history(keys.bytes(key));
    LongAdder listed = new LongAdder();
    try (RowWriter<Browse.HistoryEntry> rows = rows(VERSIONS)) {
      entries
          .limit(limit)
          .takeWhile(entry -> !shell.out().checkError())
          .forEach(
              entry -> {
                rows.write(entry);
                listed.increment();
              });
    }
    if (listed.sum() == 0) {
      shell.say("The history has no version of this key.");
    }
    return ExitCode.OK;
  }

  private static String type(Browse.HistoryEntry entry) {
    return entry.record() == null ? "delete" : "put";
  }

  private static JsonNode json(Browse.HistoryEntry entry) {
    ObjectNode json =
        JsonNodeFactory.instance
            .objectNode()
            .put("type", type(entry))
            .put("revision", entry.revision());
    if (entry.time() != null) {
      json.put("time", entry.time().toString());
    }
    if (entry.record() != null) {
      json.set("record", RecordFormatter.json(entry.record()));
    }
    return json;
  }
}
