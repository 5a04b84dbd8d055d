package io.quorate.cli.membership;

import io.quorate.cli.job.PriorityOption;
import io.quorate.client.admin.AdminRequest;
import io.quorate.client.admin.MemberRequests.RepairMember;
import io.quorate.client.admin.MembershipPlan;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code quorate cluster repair}: replaces a replica by a new copy on the same node. */
@Command(
    name = "repair",
    header = "Rebuild a damaged replica from the others.",
    description = "The node leaves the group, deletes its replica, and joins the group again.",
    footer = "  quorate cluster repair n2 g1")
public final class RepairCommand extends MembershipCommand {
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
