package io.quorate.cli.snapshot;

import io.quorate.cli.Confirmation;
import io.quorate.cli.DryRun;
import io.quorate.cli.ExitCode;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.context.ResultCommand;
import io.quorate.client.Admin;
import io.quorate.client.admin.Compaction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate compact}: purges old versions of a group's keys. */
@Command(
    name = "compact",
    header = "Compact a group's history below a revision, in the tenant \"system\".",
    description = {
      "Reads below that revision are then rejected, and so are further pages of scans that started",
      "below it. By default, the cluster compacts history older than ten minutes automatically."
    },
    footer = {"  quorate compact g1", "  quorate compact g1 --revision 1200 --yes"})
public final class CompactCommand extends ResultCommand {
  @Mixin Confirmation confirmation = new Confirmation();
  @Mixin DryRun dryRun = new DryRun();

  @Parameters(paramLabel = "GROUP", description = "The group, such as g1.")
  String group;

  @Option(
      names = "--revision",
      paramLabel = "N",
      description = "The oldest revision to keep (default: the current one).")
  @Nullable Long revision;

  @Override
  public Integer call() {
    Admin admin = admin();
    if (dryRun.isRequested()) {
      long current = admin.group(group).revision();
      UsageChecks.check(
          revision == null || revision <= current, group + " is only at revision " + current);
    }
    dryRun.confirm(
        shell,
        confirmation,
        "Versions in %s from before %s can't be read any more."
            .formatted(group, revision == null ? "now" : "revision " + revision),
        group);
    Compaction done = admin.compact(group, revision);
    print(
        done,
        c ->
            "%s keeps history from revision %s; it is at %s"
                .formatted(c.groupId(), c.compactRevision(), c.revision()));
    return ExitCode.OK;
  }
}
