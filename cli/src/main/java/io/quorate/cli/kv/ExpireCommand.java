package io.quorate.cli.kv;

import io.quorate.cli.ExitCode;
import io.quorate.cli.TimeSpanArgument;
import io.quorate.client.WriteResult;
import io.quorate.proto.time.TimeSpan;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate kv expire}. */
@Command(
    name = "expire",
    header = "Set a key's time to live.",
    description = {
      "The time counts from now, and replaces any earlier TTL. The key keeps its value and its",
      "lease. To remove a TTL: quorate kv persist",
      "",
      "Exit code 3: there is no such key. Exit code 6: the condition does not hold."
    },
    footer = {
      "  quorate kv expire session/7 30s",
      "  quorate kv expire session/7 2h --if-revision 41"
    })
final class ExpireCommand extends KeyCommand {
  @Parameters(
      index = "1",
      paramLabel = "TIME",
      converter = TimeSpanArgument.class,
      description = "Time to live, such as 30s, 5m, 2h or 1d.")
  Duration ttl;

  @Option(
      names = "--if-revision",
      paramLabel = "N",
      description = "Only if the key's revision is N.")
  @Nullable Long revision;

  @Override
  public Integer call() {
    WriteResult result =
        client().kv().expire(keys.bytes(key), ttl, ConditionOptions.ofRevision(revision));
    print(
        result,
        r -> "TTL set to " + TimeSpan.text(ttl.toMillis()) + " at revision " + r.modRevision());
    return ExitCode.OK;
  }
}
