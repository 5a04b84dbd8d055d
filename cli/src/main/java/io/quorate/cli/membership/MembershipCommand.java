package io.quorate.cli.membership;

import io.quorate.cli.Confirmation;
import io.quorate.cli.ExitCode;
import io.quorate.cli.context.ResultCommand;
import io.quorate.cli.job.JobCommand;
import io.quorate.cli.job.JobWait;
import io.quorate.cli.job.WaitOption;
import io.quorate.cli.output.Units;
import io.quorate.client.Admin;
import io.quorate.client.admin.AdminRequest;
import io.quorate.client.admin.GroupPlan;
import io.quorate.client.admin.JobInfo;
import io.quorate.client.admin.MembershipPlan;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Commands that change the members of groups: each shows its plan, asks for confirmation, starts a
 * job, and waits for it.
 */
abstract class MembershipCommand extends ResultCommand {
  @Mixin Confirmation confirmation = new Confirmation();

  @Option(names = "--dry-run", description = "Only show the plan.")
  boolean dryRun;

  @Mixin WaitOption waitOption = new WaitOption();

  /**
   * Builds the admin request.
   *
   * @param planId the id of the confirmed plan; null accepts whatever plan the server computes
   */
  abstract AdminRequest<MembershipPlan> request(boolean planOnly, @Nullable String planId);

  /** Returns the text that the user types to confirm. */
  abstract String word();

  String warning() {
    return "The members of these groups change.";
  }

  /** Called with the plan after it is shown and before it is confirmed. */
  void shown(MembershipPlan plan) {}

  boolean hasWork(MembershipPlan plan) {
    return !plan.groups().isEmpty();
  }

  /** Prints what else the user should know about a plan, also in a dry run. */
  void annotate(Admin admin, MembershipPlan plan) {}

  /** Called after the confirmation, and before the job starts. */
  void prepare(Admin admin) {}

  String emptyPlanText() {
    return "there is nothing to change";
  }

  /** Called when the plan is empty, for a command that has further steps to confirm. */
  void confirmEmptyPlan() {}

  @Override
  public Integer call() {
    Admin admin = admin();
    MembershipPlan plan = admin.call(request(true, null));
    if (dryRun) {
      print(plan, this::summary);
      annotate(admin, plan);
      return ExitCode.OK;
    }
    shell.err().println(summary(plan));
    annotate(admin, plan);
    shown(plan);
    if (!hasWork(plan)) {
      confirmEmptyPlan();
      return ExitCode.OK;
    }
    confirmation.ask(shell, warning(), word());
    prepare(admin);
    MembershipPlan begun = admin.call(request(false, plan.planId()));
    JobInfo job = begun.job();
    if (job == null) {
      print(begun, done -> done.groups().get(0).groupId());
      return ExitCode.OK;
    }
    return new JobWait(shell, admin).report(this, JobCommand.table(), job, waitOption.waits);
  }

  private String summary(MembershipPlan plan) {
    return plan.groups().isEmpty()
        ? emptyPlanText()
        : plan.groups().stream().map(MembershipCommand::text).collect(Collectors.joining("\n"));
  }

  private static String text(GroupPlan plan) {
    StringBuilder text = new StringBuilder();
    text.append(plan.groupId()).append(": voters ");
    if (!plan.votersBefore().isEmpty() && !plan.votersBefore().equals(plan.voters())) {
      text.append(String.join(", ", plan.votersBefore())).append(" -> ");
    }
    text.append(String.join(", ", plan.voters()));
    if (!plan.learners().isEmpty()) {
      text.append("; learners ").append(String.join(", ", plan.learners()));
    }
    text.append(
        "; it can lose %s (now %s)"
            .formatted(plan.failuresTolerated(), plan.failuresToleratedBefore()));
    if (plan.copyBytes() > 0) {
      text.append("; copies ").append(Units.bytes(plan.copyBytes()));
    }
    plan.warnings().forEach(warning -> text.append("\n  warning: ").append(warning));
    return text.toString();
  }
}
