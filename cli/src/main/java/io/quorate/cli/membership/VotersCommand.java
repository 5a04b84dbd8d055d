package io.quorate.cli.membership;

import io.quorate.cli.job.PriorityOption;
import io.quorate.client.admin.AdminRequest;
import io.quorate.client.admin.MemberRequests.SetVoters;
import io.quorate.client.admin.MembershipPlan;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate cluster voters}: grows or shrinks all groups in one job. */
@Command(
    name = "voters",
    header = "Set the number of voters of all groups.",
    description = {
      "New voters go to nodes with few replicas, in zones that the group does not use. Voters that",
      "are down are the first to be removed. Learners stay as they are."
    },
    footer = {"  quorate cluster voters 5 --dry-run", "  quorate cluster voters 3 --group g1"})
public final class VotersCommand extends RemovalCommand {
  @Mixin PriorityOption priority = new PriorityOption();

  @Parameters(paramLabel = "COUNT", description = "The voters of each group, such as 3, 5 or 7.")
  int voters;

  @Option(
      names = "--group",
      paramLabel = "GROUP",
      description = "Only this group; can be repeated.")
  @Nullable List<String> groups;

  @Override
  AdminRequest<MembershipPlan> request(boolean planOnly, @Nullable String planId) {
    return new SetVoters(
        voters, groups == null ? List.of() : groups, planOnly, planId, priority.name);
  }

  @Override
  boolean removesReplicas(MembershipPlan plan) {
    return plan.groups().stream().anyMatch(group -> group.votersBefore().size() > voters);
  }

  @Override
  String emptyPlanText() {
    return "each group has this number of voters already";
  }

  @Override
  String word() {
    return Integer.toString(voters);
  }
}
