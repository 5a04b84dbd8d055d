package io.quorate.cli.cluster;

import io.quorate.cli.CliException;
import io.quorate.cli.Confirmation;
import io.quorate.cli.ExitCode;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.context.ResultCommand;
import io.quorate.cli.output.Units;
import io.quorate.client.Admin;
import io.quorate.client.admin.AdminRequest;
import io.quorate.client.admin.GroupPlan;
import io.quorate.client.admin.JobInfo;
import io.quorate.client.admin.MemberRequests.AddMember;
import io.quorate.client.admin.MemberRequests.CreateGroup;
import io.quorate.client.admin.MemberRequests.DemoteMember;
import io.quorate.client.admin.MemberRequests.DrainNode;
import io.quorate.client.admin.MemberRequests.PromoteMember;
import io.quorate.client.admin.MemberRequests.RecoverGroup;
import io.quorate.client.admin.MemberRequests.RemoveMember;
import io.quorate.client.admin.MemberRequests.RemoveNode;
import io.quorate.client.admin.MemberRequests.RepairMember;
import io.quorate.client.admin.MembershipPlan;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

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
      return ExitCode.OK;
    }
    shell.say(summary(plan));
    shown(plan);
    if (plan.groups().isEmpty()) {
      confirmEmptyPlan();
      return ExitCode.OK;
    }
    confirmation.ask(shell, warning(), word());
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

  /** A membership change of one node in one group. */
  abstract static class OfGroup extends MembershipCommand {
    @Parameters(paramLabel = "GROUP", description = "The group, such as g1.")
    String group;

    @Parameters(paramLabel = "NODE", description = "The node, such as n4.")
    String node;

    @Override
    String word() {
      return group;
    }
  }

  @Command(
      name = "add",
      header = "Add a node to a group.",
      description = "A voter copies the group's state before it counts for the quorum.",
      footer = {"  quorate cluster add g1 n4", "  quorate cluster add g1 n4 --learner"})
  static final class Add extends OfGroup {
    @Option(names = "--learner", description = "Add it without a vote.")
    boolean learner;

    @Mixin PriorityOption priority = new PriorityOption();

    @Override
    AdminRequest<MembershipPlan> request(boolean planOnly, @Nullable String planId) {
      return new AddMember(group, node, learner, planOnly, planId, priority.name);
    }
  }

  @Command(
      name = "remove",
      header = "Remove a node from a group.",
      description = "The node deletes its replica of the group.",
      footer = "  quorate cluster remove g1 n4")
  static final class Remove extends OfGroup {
    @Override
    AdminRequest<MembershipPlan> request(boolean planOnly, @Nullable String planId) {
      return new RemoveMember(group, node, planOnly, planId);
    }
  }

  @Command(
      name = "promote",
      header = "Make a learner a voter.",
      footer = "  quorate cluster promote g1 n4")
  static final class Promote extends OfGroup {
    @Override
    AdminRequest<MembershipPlan> request(boolean planOnly, @Nullable String planId) {
      return new PromoteMember(group, node, planOnly, planId);
    }
  }

  @Command(
      name = "demote",
      header = "Make a voter a learner.",
      footer = "  quorate cluster demote g1 n4")
  static final class Demote extends OfGroup {
    @Override
    AdminRequest<MembershipPlan> request(boolean planOnly, @Nullable String planId) {
      return new DemoteMember(group, node, planOnly, planId);
    }
  }

  @Command(
      name = "repair",
      header = "Rebuild a damaged replica from the others.",
      description = "The node leaves the group, deletes its replica, and joins the group again.",
      footer = "  quorate cluster repair n2 g1")
  static final class Repair extends MembershipCommand {
    @Mixin PriorityOption priority = new PriorityOption();

    @Parameters(paramLabel = "NODE", description = "The node of the replica.")
    String node;

    @Parameters(paramLabel = "GROUP", description = "The group, such as g1.")
    String group;

    @Override
    AdminRequest<MembershipPlan> request(boolean planOnly, @Nullable String planId) {
      return new RepairMember(group, node, planOnly, planId, priority.name);
    }

    @Override
    String warning() {
      return "%s deletes its replica of %s.".formatted(node, group);
    }

    @Override
    String word() {
      return node;
    }
  }

  @Command(
      name = "recover",
      header = "Recover a group that has lost its quorum permanently.",
      description = {
        "The group continues from the most up-to-date replica. Writes that existed only on the",
        "lost replicas are lost. If the group \"meta\" has no quorum either, recover it first, on",
        "a node that has a replica of it: quorate node --config FILE --recover-meta"
      },
      footer = {"  quorate cluster recover g1 --dry-run", "  quorate cluster recover g1"})
  static final class Recover extends MembershipCommand {
    @Parameters(paramLabel = "GROUP", description = "The group, such as g1.")
    String group;

    @Override
    AdminRequest<MembershipPlan> request(boolean planOnly, @Nullable String planId) {
      return new RecoverGroup(group, planOnly, planId);
    }

    @Override
    String warning() {
      return "Writes that only the lost replicas had are lost.";
    }

    @Override
    String word() {
      return "lose data of " + group;
    }
  }

  /** A membership change in all groups of a node, or in selected ones. */
  abstract static class OfNode extends MembershipCommand {
    @Parameters(paramLabel = "NODE", description = "The node that leaves its groups.")
    String node;

    @Option(
        names = "--group",
        paramLabel = "GROUP",
        description = "Only in this group; can be repeated.")
    @Nullable List<String> groups;

    @Mixin PriorityOption priority = new PriorityOption();

    /** Null: the gateway chooses a node for each group. */
    @Nullable String replacement() {
      return null;
    }

    @Override
    AdminRequest<MembershipPlan> request(boolean planOnly, @Nullable String planId) {
      return new DrainNode(
          node,
          replacement(),
          groups == null ? List.of() : groups,
          planOnly,
          planId,
          priority.name);
    }

    @Override
    String word() {
      return node;
    }
  }

  @Command(
      name = "drain",
      header = "Move all replicas of a node to other nodes.",
      description = {
        "Each replica moves to a node with few replicas, in a zone that its group does not use. The",
        "drained node need not be up. Remove it afterwards: quorate cluster remove-node NODE"
      },
      footer = {"  quorate cluster drain n3 --dry-run", "  quorate cluster drain n3"})
  static final class Drain extends OfNode {}

  @Command(
      name = "replace",
      header = "Replace a node by another in all its groups.",
      description = {
        "The old node need not be up. If it comes back, it deletes the replicas that were replaced."
      },
      footer = {
        "  quorate cluster replace n3 n4",
        "  quorate cluster replace n3 n4 --group g1 --dry-run"
      })
  static final class Replace extends OfNode {
    @Parameters(paramLabel = "NEW", description = "The node that takes its place.")
    String replacement;

    @Override
    String replacement() {
      return replacement;
    }
  }

  @Command(
      name = "decommission",
      header = "Move all replicas of a node to other nodes, and remove it from the cluster.",
      description = {
        "The same as drain and remove-node, one after the other. The other nodes reject the node from",
        "then on."
      },
      footer = {"  quorate cluster decommission n3 --dry-run", "  quorate cluster decommission n3"})
  static final class Decommission extends OfNode {
    @Override
    String warning() {
      return ClusterCommand.removal(node);
    }

    @Override
    String emptyPlanText() {
      return node + " has no replicas to move, and is ready to be removed";
    }

    @Override
    void confirmEmptyPlan() {
      confirmation.ask(shell, warning(), word());
    }

    @Override
    public Integer call() {
      UsageChecks.check(
          waitOption.waits,
          "decommission does not support --no-wait; use drain --no-wait, and later remove-node");
      if (groups != null) {
        requireAll(groups);
      }
      int drained = super.call();
      if (drained == ExitCode.OK && !dryRun) {
        var unused = admin().call(new RemoveNode(node));
        shell.say(node + " is removed");
      }
      return drained;
    }

    /** Fails if the node would keep a replica, since it could not be removed then. */
    private void requireAll(List<String> selected) {
      String others =
          admin().call(new DrainNode(node, null, List.of(), true, null)).groups().stream()
              .map(GroupPlan::groupId)
              .filter(group -> !selected.contains(group))
              .collect(Collectors.joining(", "));
      if (!others.isEmpty()) {
        throw new CliException(
            ExitCode.CONFLICT,
            "%s also has replicas of %s, so it can't be removed: omit --group, or use drain"
                .formatted(node, others));
      }
    }
  }

  @Command(
      name = "add-group",
      header = "Add a Raft group for data.",
      description = {
        "Tenants that are created later use it, and others can be moved to it. To dedicate it to one",
        "tenant: quorate tenant create NAME --groups GROUP"
      },
      footer = {
        "  quorate cluster add-group --dry-run",
        "  quorate cluster add-group",
        "  quorate cluster add-group n4 n5 n6"
      })
  static final class AddGroup extends MembershipCommand {
    @Parameters(
        paramLabel = "NODE",
        arity = "0..*",
        description =
            "Its voters (default: three nodes with few replicas, in different zones if possible).")
    List<String> nodes = List.of();

    @Override
    AdminRequest<MembershipPlan> request(boolean planOnly, @Nullable String planId) {
      return new CreateGroup(nodes, planOnly);
    }

    /** Pins the voters of the plan; otherwise a node failure could change the selection. */
    @Override
    void shown(MembershipPlan plan) {
      nodes = plan.groups().get(0).voters();
    }

    @Override
    String warning() {
      return "Each of these nodes gets a replica of the new group.";
    }

    @Override
    String word() {
      return "add";
    }
  }
}
