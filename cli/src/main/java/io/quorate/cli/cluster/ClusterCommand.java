package io.quorate.cli.cluster;

import io.quorate.cli.CliException;
import io.quorate.cli.CommandGroup;
import io.quorate.cli.Confirmation;
import io.quorate.cli.ExitCode;
import io.quorate.cli.context.GatewayOptions;
import io.quorate.cli.context.ResultOptions;
import io.quorate.cli.membership.AddGroupCommand;
import io.quorate.cli.membership.DrainCommand;
import io.quorate.cli.membership.MemberCommand;
import io.quorate.cli.membership.NodeRemoval;
import io.quorate.cli.membership.RecoverCommand;
import io.quorate.cli.membership.RejoinCommand;
import io.quorate.cli.membership.RepairCommand;
import io.quorate.cli.membership.VotersCommand;
import io.quorate.cli.output.Colours;
import io.quorate.cli.output.Table;
import io.quorate.cli.output.Units;
import io.quorate.cli.restore.UndoTakeoverCommand;
import io.quorate.cli.settings.ReloadCommand;
import io.quorate.cli.settings.SettingsCommand;
import io.quorate.client.Admin;
import io.quorate.client.admin.ClusterInfo;
import io.quorate.client.admin.GroupInfo;
import io.quorate.client.admin.Health;
import io.quorate.client.admin.JoinTokenInfo;
import io.quorate.client.admin.Leadership;
import io.quorate.client.admin.MemberInfo;
import io.quorate.client.admin.MemberRequests.CreateJoinToken;
import io.quorate.client.admin.MemberRequests.UpdateNode;
import io.quorate.client.admin.NodeInfo;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate cluster}: nodes, groups, health and membership changes. */
@Command(
    name = "cluster",
    header = "Show the cluster, change members and leaders, in the tenant \"system\".",
    subcommands = {
      AutopilotCommand.class,
      TransferCommand.class,
      LeaderZonesCommand.class,
      UndoTakeoverCommand.class,
      MemberCommand.Add.class,
      MemberCommand.Remove.class,
      MemberCommand.Promote.class,
      MemberCommand.Demote.class,
      DrainCommand.Replace.class,
      DrainCommand.Drain.class,
      DrainCommand.Decommission.class,
      AddGroupCommand.class,
      MoveCommand.OfGroup.class,
      RejoinCommand.class,
      VotersCommand.class,
      RepairCommand.class,
      RecoverCommand.class,
      ScrubCommand.class,
      RaiseRevisionsCommand.class,
      RollCommand.class,
      SettingsCommand.class,
      ReloadCommand.class,
      BundleCommand.class
    },
    footer = {
      "  quorate cluster health",
      "  quorate cluster groups",
      "  quorate cluster transfer g1 --to n2",
      "  quorate cluster replace n3 n4",
      "  quorate cluster decommission n3"
    })
public final class ClusterCommand extends CommandGroup {
  @Command(
      name = "info",
      header = "Show the cluster in one view.",
      footer = {"  quorate cluster info", "  quorate cluster info --json"})
  void info(@Mixin ResultOptions options) {
    options.print(options.admin().cluster(), this::text);
  }

  @Command(
      name = "health",
      header = "Show the health of the cluster, with remedies.",
      description = "Exit code 0 when healthy, 8 when degraded, 5 when there is no quorum.",
      footer = "  quorate cluster health || echo 'not healthy'")
  int health(@Mixin ResultOptions options) {
    Health health = options.admin().health();
    options.print(health, this::text);
    return HealthText.exitCode(health);
  }

  @Command(
      name = "nodes",
      header = "List the storage nodes.",
      footer = {"  quorate cluster nodes", "  quorate cluster nodes -o jsonl"})
  void nodes(@Mixin ResultOptions options) {
    options.print(nodeTable(), options.admin().nodes());
  }

  static Table<NodeInfo> nodeTable() {
    return Table.of(NodeInfo.class)
        .text("NODE", NodeInfo::nodeId)
        .text("STATE", HealthText::state)
        .text("ADDRESS", NodeInfo::address)
        .text("VERSION", ifReachable(NodeInfo::version))
        .number("LEADERS", ifReachable(NodeInfo::leaders))
        .number("REPLICAS", NodeInfo::replicas)
        .text("UPTIME", ifReachable(node -> Units.duration(node.uptimeMs())))
        .text("DISK FREE", ifReachable(node -> Units.bytes(node.diskFreeBytes())))
        .text("ZONE", NodeInfo::zone);
  }

  @Command(name = "groups", header = "List the Raft groups.", footer = "  quorate cluster groups")
  void groups(@Mixin ResultOptions options) {
    Table<GroupInfo> table =
        Table.of(GroupInfo.class)
            .text("GROUP", GroupInfo::groupId)
            .text("STATE", GroupInfo::state)
            .text("LEADER", GroupInfo::leader)
            .number("TERM", ifReported(GroupInfo::term))
            .number("COMMITTED", ifReported(GroupInfo::committedIndex))
            .number("APPLIED", ifReported(GroupInfo::appliedIndex))
            .number("MAX LAG", ifReported(GroupInfo::maxLagEntries))
            .number("REVISION", ifReported(GroupInfo::revision))
            .number("COMPACTED", ifReported(GroupInfo::compactRevision))
            .number("KEYS", ifReported(GroupInfo::keys))
            .text("SIZE", ifReported(group -> Units.bytes(group.sizeBytes())))
            .text("LOG", ifReported(group -> Units.bytes(group.logBytes())))
            .text("USE", ClusterCommand::use);
    options.print(table, options.admin().groups());
  }

  private static String use(GroupInfo group) {
    if (group.removalJobId() != null) {
      return "being removed by job " + group.removalJobId();
    } else if (!group.dedicatedTo().isEmpty()) {
      return "dedicated to " + String.join(", ", group.dedicatedTo());
    }
    return group.groupId().equals("meta") ? "catalog" : "shared";
  }

  @Command(
      name = "work",
      header = "List the ten busiest tenants of each group, with their waiting times.",
      description =
          "The figures are averages over about 30 seconds. A group without a leader has none.",
      footer = {"  quorate cluster work", "  quorate cluster work g1"})
  void work(
      @Mixin ResultOptions options,
      @Parameters(paramLabel = "GROUP", arity = "0..1", description = "Only this group.")
          @Nullable String group) {
    List<GroupInfo> groups =
        group == null ? options.admin().groups() : List.of(options.admin().group(group));
    options.print(
        WorkTable.create(),
        groups.stream()
            .flatMap(each -> Optional.ofNullable(each.contents()).stream())
            .flatMap(contents -> contents.busiest().stream())
            .toList());
  }

  @Command(
      name = "members",
      header = "List the replicas of a group.",
      footer = "  quorate cluster members g1")
  void members(
      @Mixin ResultOptions options,
      @Parameters(paramLabel = "GROUP", description = "The group, such as g1.") String group) {
    Table<MemberInfo> table =
        Table.of(MemberInfo.class)
            .text("NODE", MemberInfo::nodeId)
            .text("ROLE", member -> member.learner() ? "learner" : member.role())
            .text("STATE", MemberInfo::state)
            .number("MATCH", MemberInfo::matchIndex)
            .number("NEXT", MemberInfo::nextIndex)
            .number("COMMITTED", ifPresent(MemberInfo::committedIndex))
            .number("APPLIED", ifPresent(MemberInfo::appliedIndex))
            .number("LAG", MemberInfo::lagEntries)
            .text("CHECKSUM", ifPresent(MemberInfo::checksum))
            .text("LAG SIZE", member -> Units.bytes(member.lagBytes()))
            .text("LAG TIME", member -> duration(member.lagMs()))
            .text("LAST CONTACT", member -> duration(member.lastContactMs()));
    options.print(table, options.admin().members(group));
  }

  @Command(
      name = "member",
      header = "Show one replica of a group.",
      footer = "  quorate cluster member g1 n2")
  void member(
      @Mixin ResultOptions options,
      @Parameters(paramLabel = "GROUP", description = "The group, such as g1.") String group,
      @Parameters(paramLabel = "NODE", description = "The node that has it.") String node) {
    MemberInfo found =
        options.admin().members(group).stream()
            .filter(member -> member.nodeId().equals(node))
            .findFirst()
            .orElseThrow(() -> CliException.notFound(node + " has no replica of " + group));
    options.print(found, this::text);
  }

  @Command(
      name = "leader",
      header = "Show which node leads a group, or each group.",
      description = {
        "Exit code 5 when the group has no leader. To change it: quorate cluster transfer"
      },
      footer = {
        "  quorate cluster leader",
        "  quorate cluster leader g1",
        "  quorate cluster leader g1 --history"
      })
  void leader(
      @Mixin ResultOptions options,
      @Parameters(
              paramLabel = "GROUP",
              arity = "0..1",
              description = "Only the leader of this group.")
          @Nullable String group,
      @Option(
              names = "--history",
              description = "List the latest changes of leader, with their causes.")
          boolean history) {
    if (history) {
      LeaderChangeTable.print(
          options,
          group == null ? options.admin().groups() : List.of(options.admin().group(group)));
      return;
    }
    if (group == null) {
      Table<GroupInfo> table =
          Table.of(GroupInfo.class)
              .text("GROUP", GroupInfo::groupId)
              .text("LEADER", GroupInfo::leader)
              .number("TERM", ifReported(GroupInfo::term));
      options.print(table, options.admin().groups());
      return;
    }
    options.print(
        new Leadership(group, requireLeader(options.admin().group(group))), Leadership::leader);
  }

  static String requireLeader(GroupInfo group) {
    String leader = group.leader();
    if (leader == null) {
      throw new CliException(
          ExitCode.UNAVAILABLE,
          group.groupId() + " has no leader; quorate cluster health says why");
    }
    return leader;
  }

  @Command(
      name = "join-token",
      header = "Create a token with which new nodes join.",
      description = {
        "In the new node's configuration, set join.token_file to a file with the token, and",
        "join.addresses to the address of any existing node."
      },
      footer = "  quorate cluster join-token --ttl 10m > join.token")
  void joinToken(
      @Mixin ResultOptions options,
      @Option(
              names = "--ttl",
              paramLabel = "TIME",
              description = "How long nodes can join with it (default: 1h).")
          @Nullable String ttl) {
    options.print(options.admin().call(new CreateJoinToken(ttl)), JoinTokenInfo::token);
  }

  @Command(
      name = "remove-node",
      header = "Remove a node that has no replicas from the cluster.",
      description = "The other nodes reject it from then on.",
      footer = "  quorate cluster remove-node n3")
  void removeNode(
      @Mixin GatewayOptions options,
      @Mixin Confirmation confirmation,
      @Parameters(paramLabel = "NODE", description = "The node.") String node,
      @Option(names = "--dry-run", description = "Only show whether it can be removed.")
          boolean dryRun) {
    Admin admin = options.admin();
    if (!dryRun) {
      confirmation.ask(shell, NodeRemoval.warning(node), node);
      NodeRemoval.run(shell, admin, node);
    } else if (admin.node(node).replicas() > 0 || isMember(node, admin.groups())) {
      throw CliException.conflict(
          "%s has replicas: run quorate cluster drain %s first".formatted(node, node));
    } else {
      shell.say(node + " has no replicas, and can be removed");
    }
  }

  /** A node that lost its data directory reports no replicas, but is still a member. */
  private static boolean isMember(String node, List<GroupInfo> groups) {
    return groups.stream()
        .flatMap(group -> group.members().stream())
        .anyMatch(member -> member.nodeId().equals(node));
  }

  @Command(
      name = "maintenance",
      header = "Keep leaderships away from a node.",
      description =
          "The node hands its leaderships over, and gets none as long as others can lead.",
      footer = {"  quorate cluster maintenance n3", "  quorate cluster maintenance n3 --end"})
  void maintenance(
      @Mixin GatewayOptions options,
      @Parameters(paramLabel = "NODE", description = "The node.") String node,
      @Option(names = "--end", description = "End the maintenance, and also a drain.")
          boolean end) {
    var _ = options.admin().call(new UpdateNode(node, !end));
  }

  /** Yields null for an unreachable node, for which only catalog data is known. */
  private static <V> Function<NodeInfo, @Nullable V> ifReachable(Function<NodeInfo, V> value) {
    return node -> node.state().equals("unreachable") ? null : value.apply(node);
  }

  /** Yields null for a group of which no replica reports. */
  private static <V> Function<GroupInfo, @Nullable V> ifReported(Function<GroupInfo, V> value) {
    return group -> group.hasFigures() ? value.apply(group) : null;
  }

  /** Yields null for a replica that does not report its status. */
  private static <V> Function<MemberInfo, @Nullable V> ifPresent(Function<MemberInfo, V> value) {
    return member -> "unknown".equals(member.role()) ? null : value.apply(member);
  }

  private static String duration(@Nullable Long ms) {
    return ms == null ? "-" : Units.duration(ms);
  }

  private String text(MemberInfo member) {
    return """
    node          %s
    role          %s
    state         %s
    log           match index %s, next index %s
    state at      index %s, committed %s, checksum %s, verified at revision %s
    lag           %s entries, %s, %s
    last contact  %s ago
    snapshot      at index %s\
    """
            .formatted(
                member.nodeId(),
                member.learner() ? "learner" : member.role(),
                Colours.state(shell, member.state()),
                member.matchIndex(),
                member.nextIndex(),
                member.appliedIndex(),
                member.committedIndex(),
                member.checksum(),
                member.verifiedRevision(),
                member.lagEntries(),
                Units.bytes(member.lagBytes()),
                duration(member.lagMs()),
                duration(member.lastContactMs()),
                member.snapshotIndex())
        + (member.copiedBytes() == null
            ? ""
            : "\ncopied        " + Units.bytes(member.copiedBytes()))
        + HealthText.findings(shell, member.findings());
  }

  private String text(ClusterInfo cluster) {
    return """
    cluster   %s (%s)
    state     %s
    version   %s, routing epoch %s
    format    %s
    nodes     %s of %s up
    groups    %s of %s serving, %s without findings
    It can lose %s more %s.\
    """
        .formatted(
            cluster.name(),
            cluster.clusterId(),
            Colours.state(shell, cluster.state()),
            cluster.version(),
            cluster.epoch(),
            format(cluster),
            cluster.nodesUp(),
            cluster.nodes(),
            Objects.toString(cluster.groupsServing(), "-"),
            cluster.groups(),
            cluster.groupsHealthy(),
            cluster.failuresTolerated(),
            cluster.failuresTolerated() == 1 ? "node" : "nodes");
  }

  private static String format(ClusterInfo cluster) {
    List<String> nodes = cluster.formatHeldBackBy();
    return "level "
        + Objects.toString(cluster.formatLevel(), "unknown")
        + (nodes.isEmpty()
            ? ""
            : ", held back by "
                + String.join(", ", nodes)
                + ": upgrade, start or remove these nodes");
  }

  private String text(Health health) {
    return Colours.state(shell, health.state())
        + HealthText.findings(shell, health.findings())
        + HealthText.findings(shell, health.notices());
  }
}
