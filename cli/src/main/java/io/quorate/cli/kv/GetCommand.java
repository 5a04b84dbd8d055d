package io.quorate.cli.kv;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.output.Format;
import io.quorate.cli.output.RecordFormatter;
import io.quorate.client.KeyValue;
import io.quorate.client.ReadOptions;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code quorate kv get}: prints the raw bytes of a value. */
@Command(
    name = "get",
    header = "Print a key's value.",
    description = {
      "Writes the bytes of the value to standard output, and nothing else. With -o the whole",
      "record is shown, with the time and the author of its last change.",
      "Exit code 3: the key does not exist."
    },
    footer = {
      "  quorate kv get greeting",
      "  quorate kv get photos/cat.jpg > cat.jpg",
      "  quorate kv get greeting --json",
      "  quorate kv get greeting --revision 41"
    })
final class GetCommand extends KeyCommand {
  @Option(
      names = "--revision",
      paramLabel = "N",
      description = "Read the value as of an earlier revision.")
  long revision;

  @Option(names = "--stale", description = "Read from any replica; the value may be outdated.")
  boolean stale;

  @Override
  public Integer call() {
    UsageChecks.check("--revision", revision, 0, Long.MAX_VALUE);
    KeyValue record =
        client()
            .kv()
            .get(keys.bytes(key), new ReadOptions(revision, stale))
            .orElseThrow(() -> CliException.notFound("no key " + key));
    Format format = format();
    if (format == null) {
      byte[] value = record.requireValue();
      shell.data().write(value, 0, value.length);
      if (shell.outIsTerminal() && value.length > 0 && value[value.length - 1] != '\n') {
        // Only on a terminal, where the shell prompt would look like part of the value.
        shell.out().println();
      }
    } else if (format == Format.TABLE) {
      print(ScanCommand.table(/* isLong= */ true, /* hasValues= */ true), List.of(record));
    } else {
      print(RecordFormatter.json(record), String::valueOf);
    }
    return ExitCode.OK;
  }
}
