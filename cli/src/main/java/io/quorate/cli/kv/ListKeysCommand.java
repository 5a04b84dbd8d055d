package io.quorate.cli.kv;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.quorate.cli.ExitCode;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.context.ResultCommand;
import io.quorate.cli.output.JsonOutput;
import io.quorate.cli.output.RecordFormatter;
import io.quorate.cli.output.RowWriter;
import io.quorate.cli.output.Table;
import io.quorate.client.Browse;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate kv ls}: lists one level of keys, searches their names, or counts them. */
@Command(
    name = "ls",
    header = "List the keys and folders below a prefix.",
    footer = {
      "  quorate kv ls",
      "  quorate kv ls config/",
      "  quorate kv ls --contains timeout",
      "  quorate kv ls users/ --count"
    })
final class ListKeysCommand extends ResultCommand {
  private static final Table<Browse.Name> NAMES =
      Table.<Browse.Name>of(name ->
              JsonNodeFactory.instance
                  .objectNode()
                  .set(name.isFolder() ? "prefix" : "key", JsonOutput.bytes(name.bytes())))
          .text("TYPE", name -> name.isFolder() ? "folder" : "key")
          .text("NAME", name -> RecordFormatter.text(name.bytes()));

  @Mixin KeyOption keys = new KeyOption();

  @Parameters(arity = "0..1", paramLabel = "PREFIX", description = "The folder, such as config/.")
  String prefix = "";

  @Option(
      names = "--delimiter",
      paramLabel = "TEXT",
      description = "What ends a folder (default: /).")
  @Nullable String delimiter;

  @Option(
      names = "--contains",
      paramLabel = "TEXT",
      description = "List the keys of all levels whose name has this text after the prefix.")
  String contains = "";

  @Option(names = "--count", description = "Print only the number of keys, of all levels.")
  boolean counts;

  @Override
  public Integer call() {
    UsageChecks.check(
        delimiter == null || (contains.isEmpty() && !counts),
        "--delimiter can't be combined with --contains or --count, which read all levels");
    Browse browse = client().browse();
    byte[] folder = keys.bytes(prefix);
    if (counts) {
      long count = browse.count(folder, keys.bytes(contains));
      print(Map.of("count", count), result -> Long.toString(count));
      return ExitCode.OK;
    }
    Stream<Browse.Name> names =
        contains.isEmpty()
            ? browse.list(folder, delimiter == null ? new byte[] {'/'} : keys.bytes(delimiter))
            : browse.search(folder, keys.bytes(contains));
    RowWriter<Browse.Name> rows = rows(NAMES);
    // Stop when stdout is closed, for example by `head`.
    names.takeWhile(name -> !shell.out().checkError()).forEach(rows::write);
    rows.end();
    if (delimiter == null
        && contains.isEmpty()
        && folder.length > 0
        && folder[folder.length - 1] != '/') {
      shell.say("to list the content of a folder, end the prefix with /");
    }
    return ExitCode.OK;
  }
}
