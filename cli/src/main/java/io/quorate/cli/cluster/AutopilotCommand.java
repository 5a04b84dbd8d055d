package io.quorate.cli.cluster;

import io.quorate.cli.CommandGroup;
import io.quorate.cli.context.GatewayOptions;
import io.quorate.cli.context.ResultOptions;
import io.quorate.cli.output.Units;
import io.quorate.client.admin.AutopilotRequests.DisableAutopilot;
import io.quorate.client.admin.AutopilotRequests.DisableBalancing;
import io.quorate.client.admin.AutopilotRequests.EnableAutopilot;
import io.quorate.client.admin.AutopilotRequests.EnableBalancing;
import io.quorate.client.admin.AutopilotRequests.GetAutopilot;
import io.quorate.client.admin.AutopilotRequests.GetAutopilotPlan;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code quorate cluster autopilot}: switches the autopilot, and shows what it does. */
@Command(
    name = "autopilot",
    header = "Control the replacement of failed nodes and the balancing of replicas and shards.",
    subcommands = AutopilotCommand.Balancing.class,
    footer = {"  quorate cluster autopilot status", "  quorate cluster autopilot plan"})
final class AutopilotCommand extends CommandGroup {
  /** {@code quorate cluster autopilot balancing}: switches all but the replacements. */
  @Command(
      name = "balancing",
      header = "Turn only the balancing off or on. Replacements continue.",
      footer = "  quorate cluster autopilot balancing off")
  static final class Balancing extends CommandGroup {
    @Command(
        name = "on",
        header = "Let the autopilot balance replicas and shards.",
        footer = "  quorate cluster autopilot balancing on")
    void on(@Mixin GatewayOptions options) {
      options.admin().call(new EnableBalancing());
      shell.say("Balancing is on. It runs while the autopilot is on.");
    }

    @Command(
        name = "off",
        header = "Let the autopilot only replace replicas that fail.",
        footer = "  quorate cluster autopilot balancing off")
    void off(@Mixin GatewayOptions options) {
      options.admin().call(new DisableBalancing());
      shell.say("Balancing is off. A job that has begun continues; see quorate job list.");
    }
  }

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
                + (status.balancingDisabled()
                    ? "\nTo turn balancing on: quorate cluster autopilot balancing on"
                    : "")
                + status.jobs().stream()
                    .map(job ->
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
                    .map(move ->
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
