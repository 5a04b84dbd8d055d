package io.quorate.cli.kv;

import io.quorate.cli.ExitCode;
import io.quorate.client.WriteResult;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code quorate kv persist}. */
@Command(
    name = "persist",
    header = "Remove a key's time to live.",
    description = {
      "The key keeps its value. A key with a lease still expires with that lease.",
      "",
      "Exit code 3: there is no such key. Exit code 6: the condition does not hold."
    },
    footer = {"  quorate kv persist session/7"})
final class PersistCommand extends KeyCommand {
  @Option(
      names = "--if-revision",
      paramLabel = "N",
      description = "Only if the key's revision is N.")
  @Nullable Long revision;

  @Override
  public Integer call() {
    WriteResult result =
        client().kv().persist(keys.bytes(key), ConditionOptions.ofRevision(revision));
    print(result, r -> "TTL removed at revision " + r.modRevision());
    return ExitCode.OK;
  }
}
