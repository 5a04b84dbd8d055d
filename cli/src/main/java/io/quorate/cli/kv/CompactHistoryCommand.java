package io.quorate.cli.kv;

import io.quorate.cli.Confirmation;
import io.quorate.cli.DryRun;
import io.quorate.cli.ExitCode;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.context.ResultCommand;
import io.quorate.cli.output.Units;
import io.quorate.client.Kv;
import io.quorate.client.PurgeResult;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate kv compact}: compacts the history of the caller's tenant. */
@Command(
    name = "compact",
    header = "Make the tenant's earlier revisions unreadable, and delete kept versions.",
    description = {
      "Reads, watches and reverts below the revision are then rejected. Other tenants keep their",
      "history, and backups are not changed. Without options, it also deletes all versions that",
      "rules have kept; `quorate kv purge` deletes only those of one key or prefix."
    },
    footer = {"  quorate kv compact", "  quorate kv compact --revision 1200 --yes"})
public final class CompactHistoryCommand extends ResultCommand {
  @Mixin Confirmation confirmation = new Confirmation();
  @Mixin DryRun dryRun = new DryRun();

  @Option(
      names = "--revision",
      paramLabel = "N",
      description =
          "The oldest revision to keep, for a tenant in one group (default: the current one).")
  @Nullable Long revision;

  @Option(
      names = "--raise",
      description =
          "First move the revision to at least 10^12, above those that clients have seen in etcd.")
  boolean raise;

  private record Compacted(Map<String, Long> revisions, long purged) {}

  @Override
  public Integer call() {
    UsageChecks.check(
        revision == null || (revision > 0 && !raise),
        "--revision must be positive, and excludes --raise");
    Kv kv = client().kv();
    if (dryRun.isRequested()) {
      var _ = client().auth().whoami(); // Fails without a gateway or a valid session.
    }
    dryRun.confirm(
        shell,
        confirmation,
        deletesKept()
            ? "Versions from before now can't be read any more, and all kept versions are deleted."
            : "Versions from before %s can't be read any more, except kept ones."
                .formatted(revision == null ? "now" : "revision " + revision),
        "compact");
    print(compact(kv), this::text);
    return ExitCode.OK;
  }

  private boolean deletesKept() {
    return revision == null && !raise;
  }

  private Compacted compact(Kv kv) {
    if (revision != null) {
      return new Compacted(new TreeMap<>(kv.compact(revision)), 0);
    }
    if (raise) {
      return new Compacted(new TreeMap<>(kv.raiseRevision()), 0);
    }
    PurgeResult all = kv.purgeAll();
    return new Compacted(new TreeMap<>(all.revisions()), all.purged());
  }

  private String text(Compacted done) {
    String groups =
        done.revisions().entrySet().stream()
            .map(group -> group.getKey() + " is readable from revision " + group.getValue())
            .collect(Collectors.joining("\n"));
    return deletesKept()
        ? groups + "\ndeleted " + Units.count(done.purged(), "kept version")
        : groups;
  }
}
