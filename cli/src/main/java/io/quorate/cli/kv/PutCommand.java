package io.quorate.cli.kv;

import io.quorate.cli.ExitCode;
import io.quorate.cli.TimeSpanArgument;
import io.quorate.client.PutOptions;
import io.quorate.client.WriteResult;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate kv put}. */
@Command(
    name = "put",
    header = "Write a key.",
    description = {
      "VALUE is the text itself, @FILE for a file's content, or - for standard input. A value",
      "that begins with a hyphen goes after --.",
      "",
      "A put with neither --ttl nor --lease clears the key's TTL or lease: it no longer expires.",
      "Exit code 6: the condition does not hold. Exit code 3: there is no such lease."
    },
    footer = {
      "  quorate kv put greeting hello",
      "  quorate kv put photos/cat.jpg @cat.jpg",
      "  date | quorate kv put last-run -",
      "  quorate kv put lock me --if-absent",
      "  quorate kv put greeting hi --if-revision 41",
      "  quorate kv put jvm -- -Xmx512m",
      "  quorate kv put session/7 data --ttl 30m",
      "  quorate kv put workers/7 here --lease 7312"
    })
final class PutCommand extends KeyCommand {
  @Parameters(
      index = "1",
      paramLabel = "VALUE",
      description = "The value: text, @FILE, or - for standard input.")
  String value;

  @ArgGroup @Nullable ConditionOptions condition;

  @Option(
      names = "--ttl",
      paramLabel = "TIME",
      converter = TimeSpanArgument.class,
      description = "Time to live, such as 30s, 5m, 2h or 1d.")
  @Nullable Duration ttl;

  @Option(
      names = "--lease",
      paramLabel = "ID",
      description = "Delete the key when this lease expires or is revoked.")
  @Nullable Long lease;

  @Override
  public Integer call() throws IOException {
    byte[] content = ValueInput.read(shell, value);
    WriteResult result = client().kv().put(keys.bytes(key), content, options());
    print(result, r -> (r.created() ? "created" : "updated") + " at revision " + r.modRevision());
    return ExitCode.OK;
  }

  private PutOptions options() {
    PutOptions options = PutOptions.DEFAULT.when(ConditionOptions.parse(condition));
    if (ttl != null) {
      options = options.endsAfter(ttl);
    }
    return lease == null ? options : options.endsWith(lease);
  }
}
