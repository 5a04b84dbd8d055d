package io.quorate.system.harness;

import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** A script's main class: its subcommands are the names that the script takes. */
public abstract class CommandGroup {
  @Option(
      names = "--built",
      scope = ScopeType.INHERIT,
      description = "Use what \"mvn verify\" has built, instead of building first.")
  boolean isBuilt; // The script acts on it.

  @Option(
      names = "--deadline",
      paramLabel = "MINUTES",
      scope = ScopeType.INHERIT,
      description = "Stop after this time, not counting the build.")
  int deadlineMinutes; // The script acts on it.

  @Option(
      names = "--help",
      usageHelp = true,
      scope = ScopeType.INHERIT,
      description = "Print this help.")
  boolean wantsHelp;

  public final CommandLine commandLine() {
    return new CommandLine(this).setCaseInsensitiveEnumValuesAllowed(true).setUsageHelpWidth(100);
  }

  /** Runs the named subcommand and exits with its code. Help alone covers all subcommands. */
  protected final void run(String[] arguments) {
    CommandLine line = commandLine();
    int code = line.execute(arguments);
    if (line.isUsageHelpRequested()) {
      for (CommandLine subcommand : line.getSubcommands().values()) {
        System.out.print("\n" + subcommand.getUsageMessage());
      }
    }
    System.exit(code);
  }
}
