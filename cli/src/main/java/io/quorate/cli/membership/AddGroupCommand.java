package io.quorate.cli.membership;

import io.quorate.client.admin.AdminRequest;
import io.quorate.client.admin.MemberRequests.CreateGroup;
import io.quorate.client.admin.MembershipPlan;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code quorate cluster add-group}: creates a data group. */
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
public final class AddGroupCommand extends MembershipCommand {
  @Parameters(
      paramLabel = "NODE",
      arity = "0..*",
      description =
          "Its voters (default: as many as the smallest group has and at least three, on nodes with few replicas, in different zones if possible).")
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
