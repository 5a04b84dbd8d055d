package io.quorate.cli.main;

import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Lets commands take {@code --version}, {@code --yes} even if they never ask, and {@code --json}
 * even if they print nothing or always print JSON. No other option is ignored, since a script
 * relies on {@code --wait} and {@code --dry-run}.
 */
final class CommonOptions {
  /**
   * Here such a word may be a value, or belong to the command to run, so ignoring it would do harm.
   */
  static final Set<String> WITH_FREE_ARGUMENTS =
      Set.of(
          "quorate kv put",
          "quorate kv append",
          "quorate lock",
          "quorate elect",
          "quorate run",
          "quorate kv pull");

  /** Their standard output can have a file, a script, a log, or the output of another program. */
  private static final Set<String> WITHOUT_JSON =
      Set.of(
          "quorate backup download",
          "quorate backup extract",
          "quorate snapshot download",
          "quorate completion",
          "quorate run",
          "quorate kv pull",
          "quorate dev",
          "quorate test-server",
          "quorate node",
          "quorate gateway");

  private CommonOptions() {}

  /** Adds the options that a command and its subcommands lack. */
  static void addTo(CommandLine command, String... args) {
    CommandSpec spec = command.getCommandSpec();
    // With other arguments, as in "kv delete k --version 3", it is a mistake and must not succeed.
    boolean asksVersion =
        (spec.qualifiedName() + " --version").equals("quorate " + String.join(" ", args));
    if (asksVersion || args.length == 0 || (spec.parent() == null && args[0].startsWith("-"))) {
      spec.version(VersionCommand.text());
      spec.addOption(
          OptionSpec.builder("--version")
              .versionHelp(true)
              .hidden(spec.parent() != null)
              .description("Print the version.")
              .build());
    }
    if (spec.subcommands().isEmpty()
        && spec.findOption("--yes") == null
        && !WITH_FREE_ARGUMENTS.contains(spec.qualifiedName())) {
      // A prefix may begin with a dash, and picocli would take "-yx" for a cluster of options.
      String[] names =
          spec.qualifiedName().startsWith("quorate kv")
              ? new String[] {"--yes"}
              : new String[] {"--yes", "-y"};
      spec.addOption(ignored(names));
    }
    if (spec.subcommands().isEmpty()
        && spec.findOption("--json") == null
        && !WITHOUT_JSON.contains(spec.qualifiedName())) {
      spec.addOption(ignored("--json"));
    }
    command.getSubcommands().values().stream().distinct().forEach(sub -> addTo(sub, args));
  }

  private static OptionSpec ignored(String... names) {
    return OptionSpec.builder(names).arity("0").type(boolean.class).hidden(true).build();
  }
}
