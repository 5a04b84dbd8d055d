package io.quorate.cli.kv;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.context.GatewayCommand;
import io.quorate.cli.output.JsonOutput;
import io.quorate.cli.output.RecordFormatter;
import io.quorate.client.KeyValue;
import io.quorate.client.Watch;
import io.quorate.client.WatchEvent;
import io.quorate.client.WatchRequest;
import java.io.PrintStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate kv watch}: prints a stream of changes. */
@Command(
    name = "watch",
    header = "Watch keys and print their changes.",
    description = {
      "Runs until Ctrl-C. It reconnects after failures and shows each change once. With --json",
      "each line is an event, with a resume_token from which --after resumes. An event has a",
      "transaction's changes in one Raft group, or with --atomic in all groups."
    },
    footer = {
      "  quorate kv watch jobs/next",
      "  quorate kv watch --prefix jobs/ --filter put",
      "  quorate kv watch --prefix jobs/ --json --previous",
      "  quorate kv watch --prefix jobs/ --after g1:120,g2:77"
    })
final class WatchCommand extends GatewayCommand {
  @Mixin RangeOptions keys = new RangeOptions();

  @Parameters(arity = "0..1", paramLabel = "KEY", description = "One key (default: all keys).")
  @Nullable String key;

  @Option(
      names = "--filter",
      paramLabel = "KIND",
      description = "Only changes of this kind: put or delete.")
  @Nullable String filter;

  @Option(names = "--previous", description = "Also show previous values.")
  boolean previous;

  @Option(
      names = "--transactions",
      description = "Also show a transaction's parts without watched keys.")
  boolean transactions;

  @Option(
      names = "--atomic",
      description = "Show each transaction as one event, even if it spans Raft groups.")
  boolean atomic;

  @Option(
      names = "--after",
      paramLabel = "TOKEN",
      description = "Resume after the change with this resume_token.")
  @Nullable String after;

  @Option(
      names = "--start-revision",
      paramLabel = "N",
      description = "Start at this revision; the watched keys must be in one Raft group.")
  long startRevision;

  @Option(
      names = "--long",
      description = "Show the time and the author of each change (default: on a terminal).")
  boolean isLong;

  @Option(names = "--count", paramLabel = "N", description = "Exit after N events.")
  long count;

  @Option(names = "--json", description = "Print JSON, one event a line.")
  boolean json;

  @Override
  public Integer call() {
    WatchRequest request = request();
    try (Watch watch = client().kv().watch(request)) {
      // Stop when stdout is closed, for example by `head`.
      for (long shown = 0; (count == 0 || shown < count) && !shell.out().checkError(); shown++) {
        show(watch.next());
      }
    }
    return ExitCode.OK;
  }

  private WatchRequest request() {
    UsageChecks.check(
        (key == null ? 0 : 1) + (keys.prefix == null ? 0 : 1) + (keys.isRange() ? 1 : 0) <= 1,
        "give only one of KEY, --prefix, and --start with --end");
    UsageChecks.check("--count", count, 0, Long.MAX_VALUE);
    UsageChecks.check("--start-revision", startRevision, 0, Long.MAX_VALUE);
    UsageChecks.check(
        after == null || startRevision == 0, "--after can't be combined with --start-revision");
    WatchRequest request =
        key != null
            ? WatchRequest.key(keys.bytes(key))
            : keys.select(WatchRequest::prefix, WatchRequest::range);
    if (filter != null) {
      request =
          switch (filter) {
            case "put" -> request.putsOnly();
            case "delete" -> request.deletesOnly();
            default -> throw CliException.usage("invalid --filter: it must be put or delete");
          };
    }
    if (after != null) {
      request = request.after(after);
    } else if (startRevision != 0) {
      request = request.fromRevision(startRevision);
    }
    UsageChecks.check(!atomic || !transactions, "--atomic can't be combined with --transactions");
    if (atomic) {
      request = request.withAtomic();
    }
    if (transactions) {
      request = request.withTransactions();
    }
    return previous ? request.withPreviousValues() : request;
  }

  private void show(WatchEvent event) {
    PrintStream out = shell.out();
    if (json) {
      out.println(json(event));
    } else {
      if (event.transactionId() != 0 && atomic) {
        out.println("txn    %s  %s".formatted(event.transactionId(), event.resumeToken()));
      } else if (event.transactionId() != 0) {
        out.println(
            "txn    %s  %s:%s  one of %s parts"
                .formatted(event.transactionId(), event.group(), event.revision(), event.parts()));
      }
      event.changes().forEach(change -> out.println(line(event, change)));
    }
    out.flush();
  }

  private String line(WatchEvent event, WatchEvent.Change change) {
    KeyValue put = change.put();
    KeyValue before = change.previous();
    StringBuilder line = new StringBuilder();
    line.append(put == null ? "delete " : "put    ").append(RecordFormatter.text(change.key()));
    line.append("  ").append(atomic ? event.resumeToken() : event.group() + ':' + event.revision());
    // Scripts parse the short form.
    if (isLong || shell.outIsTerminal()) {
      line.append(
          RecordFormatter.modification(
              change.modifiedAt().orElse(null), change.modifiedBy().orElse(null)));
    }
    if (put != null) {
      line.append("  ").append(RecordFormatter.shortText(put.requireValue()));
    }
    if (before != null) {
      line.append("  was ").append(RecordFormatter.shortText(before.requireValue()));
    }
    return line.toString();
  }

  private static JsonNode json(WatchEvent event) {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("group", event.group()).put("revision", event.revision());
    if (event.transactionId() != 0) {
      json.put("transaction_id", event.transactionId()).put("parts", event.parts());
    }
    ArrayNode changes = json.putArray("changes");
    for (WatchEvent.Change change : event.changes()) {
      KeyValue put = change.put();
      KeyValue before = change.previous();
      ObjectNode item = changes.addObject().put("type", put == null ? "delete" : "put");
      if (put == null) {
        item.set("key", JsonOutput.bytes(change.key()));
        RecordFormatter.withModification(item, change.modified());
      } else {
        item.setAll((ObjectNode) RecordFormatter.json(put));
      }
      if (before != null) {
        item.set("previous", RecordFormatter.json(before));
      }
    }
    return json.put("resume_token", event.resumeToken());
  }
}
