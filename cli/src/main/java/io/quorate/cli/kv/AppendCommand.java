package io.quorate.cli.kv;

import io.quorate.cli.ExitCode;
import io.quorate.client.WriteResult;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code quorate kv append}. */
@Command(
    name = "append",
    header = "Append to a key's value.",
    description = {
      "VALUE is the text itself, @FILE for a file's content, or - for standard input. A key that",
      "does not exist is created. Exit code 6: the condition does not hold."
    },
    footer = {
      "  quorate kv append log 'one more line;'",
      "  date | quorate kv append runs -",
      "  quorate kv append log @today.log --if-present"
    })
final class AppendCommand extends KeyCommand {
  @Parameters(
      index = "1",
      paramLabel = "VALUE",
      description = "What to append: text, @FILE, or - for standard input.")
  String value;

  @ArgGroup @Nullable ConditionOptions condition;

  @Override
  public Integer call() throws IOException {
    byte[] suffix = ValueInput.read(shell, value);
    WriteResult result =
        client().kv().append(keys.bytes(key), suffix, ConditionOptions.parse(condition));
    print(result, r -> (r.created() ? "created" : "appended") + " at revision " + r.modRevision());
    return ExitCode.OK;
  }
}
