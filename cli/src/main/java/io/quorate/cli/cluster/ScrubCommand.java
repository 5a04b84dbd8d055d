package io.quorate.cli.cluster;

import io.quorate.cli.ExitCode;
import io.quorate.cli.context.ResultCommand;
import io.quorate.cli.output.Table;
import io.quorate.cli.output.Units;
import io.quorate.client.Admin;
import io.quorate.client.admin.GroupInfo;
import io.quorate.client.admin.GroupRequests.ListScrubs;
import io.quorate.client.admin.GroupRequests.StartScrub;
import io.quorate.client.admin.ScrubInfo;
import io.quorate.client.admin.ScrubList;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate cluster scrub}: shows or starts the background check of replicas' files. */
@Command(
    name = "scrub",
    header = "Show the last scrub of each replica, or start one.",
    description = {
      "A scrub reads all files of a replica in the background, and checks them. Each node scrubs",
      "its replicas after its start and then once a day, and repairs the damage that it finds.",
      "With --start, the exit code is 5 if a node did not respond, because its scrub may not have",
      "started."
    },
    footer = {"  quorate cluster scrub", "  quorate cluster scrub g1 --start --node n2"})
final class ScrubCommand extends ResultCommand {
  @Parameters(
      paramLabel = "GROUP",
      arity = "0..1",
      description = "The group, such as g1 (default: all).")
  @Nullable String group;

  @Option(names = "--start", description = "Start a scrub, without waiting for its end.")
  boolean start;

  @Option(
      names = "--node",
      paramLabel = "NODE",
      description = "Only the replicas on this node (default: all).")
  @Nullable String node;

  @Override
  public Integer call() {
    Admin admin = admin();
    List<ScrubInfo> scrubs = new ArrayList<>();
    boolean isUnanswered = false;
    for (String groupId : groups(admin)) {
      ScrubList list =
          start ? admin.call(new StartScrub(groupId, node)) : admin.call(new ListScrubs(groupId));
      list.items().stream().filter(scrub -> isWanted(scrub.nodeId())).forEach(scrubs::add);
      for (String silent : list.unanswered()) {
        if (isWanted(silent)) {
          shell.say(silent + " did not respond for group " + groupId);
          isUnanswered = true;
        }
      }
    }
    print(table(), scrubs);
    return start && isUnanswered ? ExitCode.UNAVAILABLE : ExitCode.OK;
  }

  private List<String> groups(Admin admin) {
    if (group != null) {
      return List.of(group);
    }
    if (node != null) {
      var _ = admin.node(node); // Fails for an unknown node.
    }
    return admin.groups().stream()
        .filter(info -> info.members().stream().anyMatch(member -> isWanted(member.nodeId())))
        .map(GroupInfo::groupId)
        .toList();
  }

  private boolean isWanted(String nodeId) {
    return node == null || node.equals(nodeId);
  }

  private static Table<ScrubInfo> table() {
    return Table.of(ScrubInfo.class)
        .text("GROUP", ScrubInfo::groupId)
        .text("NODE", ScrubInfo::nodeId)
        .text("STATE", ScrubInfo::state)
        .text("LAST ENDED", ScrubInfo::endedAt)
        .text("TOOK", scrub -> scrub.endedAt() == null ? null : Units.duration(scrub.durationMs()))
        .text("READ", scrub -> scrub.endedAt() == null ? null : Units.bytes(scrub.bytes()))
        .text("RESULT", ScrubCommand::result);
  }

  private static @Nullable String result(ScrubInfo scrub) {
    if (scrub.endedAt() == null) {
      return null;
    }
    if (scrub.damagedFiles().isEmpty()) {
      return scrub.foundDamage() ? "found damage" : "intact";
    }
    return "found damage: " + String.join(", ", scrub.damagedFiles());
  }
}
