package io.quorate.system.fault;

import io.quorate.system.fault.increments.Increments;
import io.quorate.system.fault.retries.LateRetries;
import io.quorate.system.harness.CommandGroup;
import picocli.CommandLine;

/** The main class of {@code system-test/fault}. */
@CommandLine.Command(
    name = "system-test/fault",
    description = {
      "Run a cluster under load and faults, and check what its clients saw. Needs root.",
      "Exits with 1 if a check fails. The results are in docs/internals/RELIABILITY.md.",
      "The deadline is 60 minutes, or 15 more than twice --minutes."
    },
    subcommands = {
      Soak.class,
      LeaderKills.class,
      Increments.class,
      LateRetries.class,
      Upgrade.class,
    })
public final class FaultTests extends CommandGroup {
  public static void main(String[] arguments) {
    new FaultTests().run(arguments);
  }
}
