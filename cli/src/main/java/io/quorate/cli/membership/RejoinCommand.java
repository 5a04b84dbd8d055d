package io.quorate.cli.membership;

import io.quorate.cli.job.PriorityOption;
import io.quorate.client.admin.AdminRequest;
import io.quorate.client.admin.MemberRequests.RejoinNode;
import io.quorate.client.admin.MembershipPlan;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code quorate cluster rejoin}: accepts a node's new data directory, and fills it. */
@Command(
    name = "rejoin",
    header = "Bring back a node that has lost its data, such as one with a new disk.",
    description = {
      "First start the node with its old configuration and an empty data directory. It leaves all",
      "its groups, and then joins them again with new copies. Each group needs a quorum without it."
    },
    footer = {"  quorate cluster rejoin n2 --dry-run", "  quorate cluster rejoin n2"})
public final class RejoinCommand extends MembershipCommand {
  @Mixin PriorityOption priority = new PriorityOption();

  @Parameters(paramLabel = "NODE", description = "The node with the new data directory.")
  String node;

  @Override
  AdminRequest<MembershipPlan> request(boolean planOnly, @Nullable String planId) {
    return new RejoinNode(node, planOnly, planId, priority.name);
  }

  @Override
  boolean hasWork(MembershipPlan plan) {
    return true;
  }

  @Override
  void shown(MembershipPlan plan) {
    shell.say(node + " leaves its groups, and joins them again with new copies");
  }

  @Override
  String emptyPlanText() {
    return node + " has no replicas to copy";
  }

  @Override
  String warning() {
    return "This makes the cluster accept the new data directory of %s, and reject its old one."
        .formatted(node);
  }

  @Override
  String word() {
    return node;
  }
}
