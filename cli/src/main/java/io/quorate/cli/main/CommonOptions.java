package io.quorate.cli.main;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Lets every command take the options that scripts pass out of habit. A command that never asks has
 * nothing to confirm, and one that starts no job has nothing to wait for, so they ignore these
 * options. {@code --dry-run} is never ignored.
 */
final class CommonOptions {
  /**
   * Here such a word may be a value, or belong to the command to run, so ignoring it would do harm.
   */
  static final Set<String> WITH_FREE_ARGUMENTS =
      Set.of("quorate kv put", "quorate kv append", "quorate lock", "quorate elect");

  private CommonOptions() {}

  /** Adds the options that a command and its subcommands lack. */
  static void addTo(CommandLine command) {
    CommandSpec spec = command.getCommandSpec();
    if (WITH_FREE_ARGUMENTS.contains(spec.qualifiedName())) {
      return;
    }
    spec.version(VersionCommand.text());
    spec.addOption(
        OptionSpec.builder("--version")
            .versionHelp(true)
            .hidden(spec.parent() != null)
            .description("Print the version.")
            .build());
    for (String name : List.of("--yes", "--wait", "--no-wait")) {
      ignore(spec, name);
    }
    // A prefix may begin with a dash, and picocli would take "-yx" for a cluster of options.
    if (!spec.qualifiedName().startsWith("quorate kv")) {
      ignore(spec, "-y");
    }
    command.getSubcommands().values().stream().distinct().forEach(CommonOptions::addTo);
  }

  private static void ignore(CommandSpec spec, String name) {
    // A visible --wait brings its own negation.
    boolean isTaken =
        spec.findOption(name) != null
            || (name.equals("--no-wait") && isOwn(spec.findOption("--wait")));
    if (!isTaken && spec.subcommands().isEmpty()) {
      spec.addOption(OptionSpec.builder(name).arity("0").type(boolean.class).hidden(true).build());
    }
  }

  private static boolean isOwn(@Nullable OptionSpec option) {
    return option != null && !option.hidden();
  }
}
