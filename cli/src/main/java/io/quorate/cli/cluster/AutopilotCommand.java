package io.quorate.cli.cluster;

import io.quorate.cli.CommandGroup;
import io.quorate.cli.context.GatewayOptions;
import io.quorate.cli.context.ResultOptions;
import io.quorate.cli.output.Units;
import io.quorate.client.admin.AutopilotRequests.DisableAutopilot;
import io.quorate.client.admin.AutopilotRequests.EnableAutopilot;
import io.quorate.client.admin.AutopilotRequests.GetAutopilot;
import io.quorate.client.admin.AutopilotRequests.GetAutopilotPlan;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code quorate cluster autopilot}: switches the autopilot, and shows what it does. */
@Command(
    name = "autopilot",
    header = "Control the replacement of dead nodes and the balancing of replicas and shards.",
    footer = {"  quorate cluster autopilot status", "  quorate cluster autopilot plan"})
final class AutopilotCommand extends CommandGroup {
  @Command(
      name = "on",
      header = "Turn the autopilot on.",
      footer = "  quorate cluster autopilot on")
  void on(@Mixin GatewayOptions options) {
    options.admin().call(new EnableAutopilot());
    shell.say("The autopilot is on.");
  }

  @Command(
      name = "off",
      header = "Turn the autopilot off.",
      footer = "  quorate cluster autopilot off")
  void off(@Mixin GatewayOptions options) {
    options.admin().call(new DisableAutopilot());
    shell.say("The autopilot is off. A job that it has begun continues; see quorate job list.");
  }

  @Command(
      name = "status",
      header = "Show what the autopilot does and has done, and why.",
      footer = "  quorate cluster autopilot status")
  void status(@Mixin ResultOptions options) {
    options.print(
        options.admin().call(new GetAutopilot()),
        status ->
            (status.enabled() ? "The autopilot is on: " : "The autopilot is off. If it were on: ")
                + status.reason()
                + "."
                + status.jobs().stream()
                    .map(
                        job ->
                            "\n%s  job %s  %s  %s"
                                .formatted(
                                    job.startedAt(), job.jobId(), job.state(), job.description()))
                    .collect(Collectors.joining()));
  }

  @Command(
      name = "plan",
      header = "Show the moves that the autopilot would make, even while it is off.",
      footer = "  quorate cluster autopilot plan")
  void plan(@Mixin ResultOptions options) {
    options.print(
        options.admin().call(new GetAutopilotPlan()),
        plan ->
            plan.moves().stream()
                    .map(
                        move ->
                            "Move %s (%s) from %s to %s: %s.\n"
                                .formatted(
                                    move.group(),
                                    Units.bytes(move.sizeBytes()),
                                    move.from(),
                                    move.to(),
                                    move.reason()))
                    .collect(Collectors.joining())
                + (plan.moves().isEmpty() ? "No replica moves: " : "After that, ")
                + plan.end()
                + "."
                + (plan.moves().isEmpty()
                    ? ""
                    : "\nWhether and when these moves start: quorate cluster autopilot status"));
  }
}
