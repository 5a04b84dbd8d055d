package io.quorate.cli.cluster;

import io.quorate.cli.Confirmation;
import io.quorate.cli.ExitCode;
import io.quorate.cli.context.ResultCommand;
import io.quorate.cli.job.JobCommand;
import io.quorate.cli.job.JobWait;
import io.quorate.cli.job.PriorityOption;
import io.quorate.cli.job.WaitOption;
import io.quorate.cli.output.Units;
import io.quorate.client.Admin;
import io.quorate.client.admin.AdminRequest;
import io.quorate.client.admin.JobInfo;
import io.quorate.client.admin.MoveRequests.MovePlan;
import io.quorate.client.admin.MoveRequests.MoveTenant;
import io.quorate.client.admin.MoveRequests.PlannedShards;
import io.quorate.client.admin.MoveRequests.RemoveGroup;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Commands that move shards: each shows its plan, asks for confirmation, starts a job, and waits
 * for it.
 */
public abstract class MoveCommand extends ResultCommand {
  @Mixin Confirmation confirmation = new Confirmation();

  @Option(names = "--dry-run", description = "Only show the plan.")
  boolean dryRun;

  @Mixin WaitOption waitOption = new WaitOption();
  @Mixin PriorityOption priority = new PriorityOption();

  abstract AdminRequest<MovePlan> request(boolean planOnly, @Nullable String planId);

  abstract String emptyPlanText();

  /** Asks for confirmation, and returns whether there is anything to do. */
  abstract boolean confirm(MovePlan plan);

  @Override
  public Integer call() {
    Admin admin = admin();
    MovePlan plan = admin.call(request(true, null));
    if (dryRun) {
      print(plan, this::summary);
      return ExitCode.OK;
    }
    shell.err().println(summary(plan));
    JobInfo job = confirm(plan) ? admin.call(request(false, plan.planId())).job() : null;
    return job == null
        ? ExitCode.OK
        : new JobWait(shell, admin).report(this, JobCommand.table(), job, waitOption.waits);
  }

  private String summary(MovePlan plan) {
    StringJoiner text = new StringJoiner("\n").setEmptyValue(emptyPlanText());
    for (PlannedShards move : plan.moves()) {
      text.add(
          "%s: %s from %s to %s; copies about %s"
              .formatted(
                  move.tenant(),
                  move.firstShard() == move.lastShard()
                      ? "shard " + move.firstShard()
                      : "shards " + move.firstShard() + "-" + move.lastShard(),
                  move.from(),
                  move.to(),
                  Units.bytes(move.sizeBytes())));
    }
    if (plan.totalMoves() > plan.moves().size()) {
      text.add(
          "and %s more moves; %s in all"
              .formatted(plan.totalMoves() - plan.moves().size(), Units.bytes(plan.copyBytes())));
    }
    plan.warnings().forEach(warning -> text.add("  warning: " + warning));
    return text.toString();
  }

  /** {@code quorate tenant move}. */
  @Command(
      name = "move",
      header = "Move a tenant, or some of its shards, to another group.",
      description = {
        "The tenant keeps serving while its keys are copied, and its requests pause briefly at each",
        "handover. If the job is cancelled, shards that were handed over stay in the new group."
      },
      footer = {
        "  quorate tenant move acme --to g2 --dry-run",
        "  quorate tenant move acme --to g3 --shards 8-15"
      })
  public static final class OfTenant extends MoveCommand {
    @Parameters(paramLabel = "NAME", description = "The tenant.")
    String tenant;

    @Option(
        names = "--to",
        paramLabel = "GROUP",
        required = true,
        description = "The group that gets the shards.")
    String to;

    @Option(
        names = "--shards",
        paramLabel = "RANGE",
        description = "One shard, or a range such as 0-7 (default: all).")
    @Nullable String shards;

    @Override
    AdminRequest<MovePlan> request(boolean planOnly, @Nullable String planId) {
      return new MoveTenant(tenant, to, shards, planOnly, priority.name, planId);
    }

    @Override
    String emptyPlanText() {
      return "these shards of %s are already in %s".formatted(tenant, to);
    }

    @Override
    boolean confirm(MovePlan plan) {
      if (plan.totalMoves() > 0) {
        confirmation.ask(shell, "The tenant's requests pause briefly.", tenant);
      }
      return plan.totalMoves() > 0;
    }
  }

  @Command(
      name = "remove-group",
      header = "Move all shards out of a group, and remove it.",
      description =
          "Its tenants keep serving. The nodes delete its replicas, and its id is not used again.",
      footer = {
        "  quorate cluster remove-group g4 --dry-run",
        "  quorate cluster remove-group g4 --to g1"
      })
  static final class OfGroup extends MoveCommand {
    @Parameters(paramLabel = "GROUP", description = "The group, such as g4.")
    String group;

    @Option(
        names = "--to",
        paramLabel = "GROUP",
        description = "The group that gets the shards (default: one is chosen for each tenant).")
    @Nullable String to;

    @Override
    AdminRequest<MovePlan> request(boolean planOnly, @Nullable String planId) {
      return new RemoveGroup(group, to, planOnly, priority.name, planId);
    }

    @Override
    String emptyPlanText() {
      return group + " has no shards, and is ready to be removed";
    }

    @Override
    boolean confirm(MovePlan plan) {
      confirmation.ask(
          shell,
          "This moves the tenants of %s away, and removes the group.".formatted(group),
          group);
      return true;
    }
  }
}
