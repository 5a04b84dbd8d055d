package io.quorate.cli.kv;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.cli.ExitCode;
import io.quorate.cli.TimeArgument;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.context.ResultCommand;
import io.quorate.cli.output.RecordFormatter;
import io.quorate.cli.output.RowWriter;
import io.quorate.cli.output.Table;
import io.quorate.client.QuorateClient;
import io.quorate.client.RecentChanges;
import io.quorate.proto.admin.ApiJson;
import io.quorate.proto.op.ChangeQuery;
import io.quorate.proto.op.Modification;
import io.quorate.proto.time.Timestamps;
import java.time.Instant;
import java.util.Iterator;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate kv changes}: lists what has changed below a prefix. */
@Command(
    name = "changes",
    header = "List the recent changes of the keys with a prefix, newest first.",
    description = {
      "The keys of a transaction have the same number and time. Beyond the history window, the list",
      "has the current versions, and the versions and deletions that a rule has kept.",
      "`quorate kv diff KEY` shows how a value has changed."
    },
    footer = {
      "  quorate kv changes --prefix config/ --since 2h",
      "  quorate kv changes --prefix config/ --deleted"
    })
final class ChangesCommand extends ResultCommand {
  @Mixin KeyOption keys = new KeyOption();

  @Option(names = "--prefix", paramLabel = "PREFIX", description = "The keys (default: all).")
  String prefix = "";

  @Option(names = "--deleted", description = "List only deletions.")
  boolean onlyDeletions;

  @Option(
      names = "--since",
      paramLabel = "TIME",
      converter = TimeArgument.Parser.class,
      description = "The earliest change: " + TimeArgument.FORMS + ".")
  @Nullable TimeArgument since;

  @Option(
      names = "--limit",
      paramLabel = "N",
      defaultValue = "20",
      description =
          "Maximum number of changes, each with all its keys (default: ${DEFAULT-VALUE}).")
  long limit;

  private record Row(long number, Modification modified, RecentChanges.ChangedKey key) {
    String type() {
      return key.isDeletion() ? "delete" : "put";
    }
  }

  private @Nullable Modification last;
  private long number;

  @Override
  public Integer call() {
    UsageChecks.check("--limit", limit, 1, Long.MAX_VALUE);
    QuorateClient client = client();
    Iterator<RecentChanges> pages =
        client
            .browse()
            .changes(
                keys.bytes(prefix),
                onlyDeletions,
                since == null ? null : since.forRequest(),
                ChangeQuery.MAX_LIMIT)
            .iterator();
    RecentChanges page;
    boolean isPartial = false;
    RowWriter<Row> rows = rows(table(new AuthorColumn(client.auth(), shell)));
    do {
      page = pages.next();
      isPartial |= page.isPartial();
      page.items().forEach(item -> write(item, rows));
    } while (number <= limit && !shell.out().checkError() && pages.hasNext());
    rows.end();
    shell.out().flush();
    explain(page.completeSince(), isPartial);
    return ExitCode.OK;
  }

  private void write(RecentChanges.Item item, RowWriter<Row> rows) {
    Modification modified = new Modification(item.time().toEpochMilli(), item.author());
    number += modified.equals(last) ? 0 : 1;
    last = modified;
    if (number <= limit) {
      item.keys().forEach(key -> rows.write(new Row(number, modified, key)));
    }
  }

  private void explain(Instant completeSince, boolean isPartial) {
    if (isPartial) {
      shell.say(
          "warning: the search ended early, so changes can be missing; use a longer --prefix or a later --since");
    }
    if (number > limit) {
      shell.say("There are older changes; raise --limit to see them.");
    }
    shell.say("Before " + completeSince + ", only current and kept versions are known.");
    if (number > 0) {
      shell.say("To see what changed in a key: quorate kv diff KEY" + connection.arguments());
    }
    shell.say(
        number == 0
            ? "No changes were found."
            : "To undo a %s and all later ones: quorate kv revert %s%s --before TIME%s"
                .formatted(
                    onlyDeletions ? "deletion" : "change",
                    prefix.isEmpty() ? "--all-keys" : keys.option("--prefix", prefix),
                    onlyDeletions ? " --only-deleted" : "",
                    connection.arguments()));
  }

  private static Table<Row> table(AuthorColumn authors) {
    return Table.<Row>of(ChangesCommand::json)
        .number("CHANGE", Row::number)
        .text("TIME", row -> Timestamps.of(row.modified().timeMs()))
        .text("AUTHOR", row -> authors.format(row.modified().author()))
        .text("TYPE", Row::type)
        .text("KEY", row -> RecordFormatter.text(row.key().key()));
  }

  private static JsonNode json(Row row) {
    ObjectNode json =
        JsonNodeFactory.instance.objectNode().put("change", row.number()).put("type", row.type());
    json.setAll(ApiJson.MAPPER.<ObjectNode>valueToTree(Map.of("key", row.key().key())));
    json.put("revision", row.key().revision()).put("version", row.key().version());
    return RecordFormatter.withModification(json, row.modified());
  }
}
