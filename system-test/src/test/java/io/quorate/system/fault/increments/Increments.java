package io.quorate.system.fault.increments;

import static io.quorate.system.harness.ResultTable.cell;

import io.quorate.system.fault.FaultCommand;
import io.quorate.system.harness.ResultPage;
import io.quorate.system.harness.ResultTable;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Increments with idempotency keys, which must each count once whoever is killed. */
@CommandLine.Command(
    name = "increments",
    description = "Retry increments while leaders, gateways and clients are killed (8 minutes).")
public final class Increments extends FaultCommand {
  @Mixin final ResultPage page = new ResultPage("internals/RELIABILITY.md");

  @Option(
      names = "--increments",
      paramLabel = "N",
      description = "Increments to send (${DEFAULT-VALUE}).")
  int increments = 10_000;

  @Option(names = "--kills", paramLabel = "N", description = "Servers to kill (${DEFAULT-VALUE}).")
  int kills = 40;

  @Option(
      names = "--client-kills",
      paramLabel = "N",
      description = "Clients to kill for each server (${DEFAULT-VALUE}).")
  int clientKills = 2;

  @Override
  protected boolean passes() throws Exception {
    System.out.println("seed " + seed);
    IncrementOutcome outcome =
        IncrementRun.run(
            new IncrementRun.Options("increments", seed, increments, kills, clientKills));
    System.out.println("killed " + outcome.kills() + ", retried after " + outcome.resends());
    page.publish("increments", table(outcome).text(page.caption()));
    return outcome.problems().isEmpty();
  }

  static ResultTable table(IncrementOutcome outcome) {
    ResultTable table = new ResultTable("Measure", "Result");
    table.note("The run took " + Math.round(outcome.seconds() / 60.0) + " minutes.");
    int killed = outcome.kills().values().stream().mapToInt(Integer::intValue).sum();
    table.add("Processes killed", cell("%,d", killed));
    table.add("Retries", cell("%,d", outcome.resent()));
    table.add("Increments acknowledged", cell("%,d of %,d", outcome.answered(), outcome.wanted()));
    table.add("Sum of the counters", cell("%,d", outcome.sum()));
    if (!outcome.problems().isEmpty()) {
      table.add("Problems", String.join("; ", outcome.problems()));
    }
    return table;
  }
}
