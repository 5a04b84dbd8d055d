package io.quorate.cli.membership;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.job.PriorityOption;
import io.quorate.client.admin.AdminRequest;
import io.quorate.client.admin.GroupPlan;
import io.quorate.client.admin.MemberRequests.DrainNode;
import io.quorate.client.admin.MembershipPlan;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** A membership change in all groups of a node, or in selected ones. */
public abstract class DrainCommand extends RemovalCommand {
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
        node, replacement(), groups == null ? List.of() : groups, planOnly, planId, priority.name);
  }

  @Override
  String word() {
    return node;
  }

  @Command(
      name = "drain",
      header = "Move all replicas of a node to other nodes.",
      description = {
        "Each replica moves to a node with few replicas, in a zone that its group does not use. The",
        "drained node need not be up. The autopilot then leaves it empty, until you end that with",
        "quorate cluster maintenance NODE --end. To remove it: quorate cluster remove-node NODE"
      },
      footer = {"  quorate cluster drain n3 --dry-run", "  quorate cluster drain n3"})
  public static final class Drain extends DrainCommand {}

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
  public static final class Replace extends DrainCommand {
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
        "then on. If init or join has set up its machine, that machine's gateway stops serving too."
      },
      footer = {"  quorate cluster decommission n3 --dry-run", "  quorate cluster decommission n3"})
  public static final class Decommission extends DrainCommand {
    @Override
    String warning() {
      return NodeRemoval.warning(node);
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
        NodeRemoval.run(shell, admin(), node);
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
        throw CliException.conflict(
            "%s also has replicas of %s, so it can't be removed: omit --group, or use drain"
                .formatted(node, others));
      }
    }
  }
}
