package io.quorate.cli.cluster;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.context.ResultCommand;
import io.quorate.client.Admin;
import io.quorate.client.admin.GroupInfo;
import io.quorate.client.admin.Leadership;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate cluster transfer}: transfers a group's leadership. */
@Command(
    name = "transfer",
    header = "Transfer the leadership of a group.",
    description = {
      "Writes to the group pause during the transfer. Exit code 6: another change is in progress.",
      "A leader outside the first leader zone moves back after five minutes."
    },
    footer = {
      "  quorate cluster transfer g1",
      "  quorate cluster transfer g1 --to n2",
      "  quorate cluster transfer g1 --to n2 --dry-run"
    })
final class TransferCommand extends ResultCommand {
  @Parameters(paramLabel = "GROUP", description = "The group, such as g1.")
  String group;

  @Option(
      names = "--to",
      paramLabel = "NODE",
      description = "The new leader (default: the follower that is most caught up).")
  @Nullable String target;

  @Option(
      names = "--dry-run",
      description = "Show the leader and the new leader without a transfer.")
  boolean dryRun;

  @Override
  public Integer call() {
    Admin admin = admin();
    if (dryRun) {
      GroupInfo present = admin.group(group);
      String leader = ClusterCommand.requireLeader(present);
      if (present.members().stream()
          .filter(member -> !member.learner() && member.state().equals("up"))
          .map(member -> member.nodeId())
          .noneMatch(voter -> target == null ? !voter.equals(leader) : voter.equals(target))) {
        throw CliException.conflict(
            target == null
                ? "no other voter of " + group + " is up"
                : "%s can't lead %s: it is not a voter that is up".formatted(target, group));
      }
      shell.say(
          "%s is led by %s; it would be led by %s"
              .formatted(
                  group, leader, target == null ? "the follower that is most caught up" : target));
      return ExitCode.OK;
    }
    Leadership after = admin.transferLeader(group, target);
    print(after, l -> l.groupId() + " is led by " + l.leader());
    return ExitCode.OK;
  }
}
