package io.quorate.cli.audit;

import io.quorate.cli.TimeArgument;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options that select a log and filter its entries, named as the API's parameters. */
final class AuditFilterOptions {
  @Option(
      names = "--tenant",
      paramLabel = "NAME",
      description = "The tenant's log (default: your own; for operators, the cluster's).")
  @Nullable String tenant;

  @Option(
      names = "--since",
      paramLabel = "TIME",
      converter = TimeArgument.Parser.class,
      description = "Start time: " + TimeArgument.FORMS + ".")
  @Nullable TimeArgument since;

  @Option(
      names = "--until",
      paramLabel = "TIME",
      converter = TimeArgument.Parser.class,
      description = "End time, exclusive; as --since.")
  @Nullable TimeArgument until;

  @Option(names = "--actor", paramLabel = "TENANT/USER", description = "Only actions of this user.")
  @Nullable String actor;

  @Option(
      names = "--action",
      paramLabel = "ACTION",
      description = "Only this action, such as tenant.update, or a prefix with *.")
  @Nullable String action;

  @Option(
      names = "--target",
      paramLabel = "TARGET",
      description = "Only this target, such as tenant/default.")
  @Nullable String target;

  @Option(
      names = "--result",
      paramLabel = "RESULT",
      description =
          "Only this result: \"ok\", \"begun\", \"failed\", \"cancelled\" or an error code.")
  @Nullable String result;

  @Option(names = "--address", paramLabel = "ADDRESS", description = "Only this client address.")
  @Nullable String address;

  Map<String, String> parameters() {
    Map<String, String> all = new TreeMap<>();
    put(all, "tenant", tenant);
    put(all, "since", time(since));
    put(all, "until", time(until));
    put(all, "actor", actor);
    put(all, "action", action);
    put(all, "target", target);
    put(all, "result", result);
    put(all, "address", address);
    return all;
  }

  private static void put(Map<String, String> all, String name, @Nullable String value) {
    if (value != null) {
      all.put(name, value);
    }
  }

  private static @Nullable String time(@Nullable TimeArgument time) {
    return time == null ? null : time.absolute();
  }
}
