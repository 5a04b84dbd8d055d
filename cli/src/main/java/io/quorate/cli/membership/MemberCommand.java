package io.quorate.cli.membership;

import io.quorate.cli.job.PriorityOption;
import io.quorate.client.admin.AdminRequest;
import io.quorate.client.admin.MemberRequests.AddMember;
import io.quorate.client.admin.MemberRequests.DemoteMember;
import io.quorate.client.admin.MemberRequests.PromoteMember;
import io.quorate.client.admin.MemberRequests.RemoveMember;
import io.quorate.client.admin.MembershipPlan;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** A membership change of one node in one group. */
public abstract class MemberCommand extends MembershipCommand {
  @Mixin Member member = new Member();

  /** The arguments that name a member. */
  static final class Member {
    @Parameters(index = "0", paramLabel = "GROUP", description = "The group, such as g1.")
    String group;

    @Parameters(index = "1", paramLabel = "NODE", description = "The node, such as n4.")
    String node;
  }

  @Override
  String word() {
    return member.group;
  }

  @Command(
      name = "add",
      header = "Add nodes to a group.",
      description = "A voter copies the group's state before it counts for the quorum.",
      footer = {"  quorate cluster add g1 n4 n5", "  quorate cluster add g1 n4 --learner"})
  public static final class Add extends MemberCommand {
    @Parameters(
        paramLabel = "MORE",
        arity = "0..*",
        index = "2..*",
        description = "Further nodes to add.")
    @Nullable List<String> more;

    @Option(names = "--learner", description = "Add them without a vote.")
    boolean learner;

    @Mixin PriorityOption priority = new PriorityOption();

    @Override
    AdminRequest<MembershipPlan> request(boolean planOnly, @Nullable String planId) {
      return new AddMember(
          member.group, member.node, learner, planOnly, planId, priority.name, more);
    }
  }

  @Command(
      name = "remove",
      header = "Remove a node from a group.",
      description = "The node deletes its replica of the group.",
      footer = "  quorate cluster remove g1 n4")
  public static final class Remove extends RemovalCommand {
    @Mixin Member member = new Member();

    @Override
    String word() {
      return member.group;
    }

    @Override
    AdminRequest<MembershipPlan> request(boolean planOnly, @Nullable String planId) {
      return new RemoveMember(member.group, member.node, planOnly, planId);
    }
  }

  @Command(
      name = "promote",
      header = "Make a learner a voter.",
      footer = "  quorate cluster promote g1 n4")
  public static final class Promote extends MemberCommand {
    @Override
    AdminRequest<MembershipPlan> request(boolean planOnly, @Nullable String planId) {
      return new PromoteMember(member.group, member.node, planOnly, planId);
    }
  }

  @Command(
      name = "demote",
      header = "Make a voter a learner.",
      footer = "  quorate cluster demote g1 n4")
  public static final class Demote extends MemberCommand {
    @Override
    AdminRequest<MembershipPlan> request(boolean planOnly, @Nullable String planId) {
      return new DemoteMember(member.group, member.node, planOnly, planId);
    }
  }
}
