package io.quorate.cli.snapshot;

import io.quorate.cli.CommandGroup;
import io.quorate.cli.ExitCode;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.WholeFile;
import io.quorate.cli.context.GatewayOptions;
import io.quorate.cli.context.ResultOptions;
import io.quorate.cli.output.Table;
import io.quorate.cli.output.Units;
import io.quorate.client.Admin;
import io.quorate.client.admin.GroupInfo;
import io.quorate.client.admin.GroupRequests.CreateSnapshot;
import io.quorate.client.admin.GroupRequests.DeleteSnapshot;
import io.quorate.client.admin.GroupRequests.DeleteSnapshots;
import io.quorate.client.admin.GroupRequests.DownloadSnapshot;
import io.quorate.client.admin.GroupRequests.TruncateLogs;
import io.quorate.client.admin.GroupRequests.VerifySnapshot;
import io.quorate.client.admin.GroupSnapshots;
import io.quorate.client.admin.SnapshotInfo;
import io.quorate.client.admin.SnapshotList;
import io.quorate.client.admin.TruncatedLogs;
import io.quorate.client.admin.TruncatedLogs.TruncatedLog;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate snapshot}: the snapshots that replicas keep. */
@Command(
    name = "snapshot",
    header = "Manage the snapshots of groups, in the tenant \"system\".",
    footer = {"  quorate snapshot create g1", "  quorate snapshot list g1"})
public final class SnapshotCommand extends CommandGroup {
  /** A snapshot covers all keys of a group, so it needs more than the default timeout. */
  private static final int TIMEOUT_SECONDS = 120;

  private static final int TRUNCATION_TIMEOUT_SECONDS = 3_600;

  /** The snapshot that a command reads. */
  static final class SnapshotArguments {
    @Parameters(index = "0", paramLabel = "GROUP", description = "The group, such as g1.")
    String group;

    @Parameters(
        index = "1",
        paramLabel = "SNAPSHOT",
        description = "The snapshot, as `quorate snapshot list` shows it.")
    String id;

    @Option(
        names = "--node",
        paramLabel = "NODE",
        description = "The node that has it (default: any).")
    @Nullable String node;
  }

  @Command(
      name = "create",
      header = "Create a snapshot of a group.",
      description = "To shorten the Raft logs of all members, use truncate-log.",
      footer = {"  quorate snapshot create g1", "  quorate snapshot create g1 --node n2 --json"})
  void create(
      @Mixin ResultOptions options,
      @Parameters(paramLabel = "GROUP", description = "The group, such as g1.") String group,
      @Option(
              names = "--node",
              paramLabel = "NODE",
              description = "The node to create it on (default: the leader).")
          @Nullable String node) {
    options.timeoutAtLeast(TIMEOUT_SECONDS);
    SnapshotInfo made = options.admin().call(new CreateSnapshot(group, node));
    options.print(
        made,
        s ->
            "%s on %s: %s keys, %s, up to log index %s"
                .formatted(
                    s.snapshotId(), s.nodeId(), s.keys(), Units.bytes(s.sizeBytes()), s.index()));
  }

  @Command(
      name = "list",
      header = "List the snapshots of a group, newest first.",
      footer = "  quorate snapshot list g1")
  void list(
      @Mixin ResultOptions options,
      @Parameters(paramLabel = "GROUP", description = "The group, such as g1.") String group) {
    options.print(table(), options.admin().snapshots(group));
  }

  private static Table<SnapshotInfo> table() {
    return Table.of(SnapshotInfo.class)
        .text("SNAPSHOT", SnapshotInfo::snapshotId)
        .text("NODE", SnapshotInfo::nodeId)
        .number("INDEX", SnapshotInfo::index)
        .number("TERM", SnapshotInfo::term)
        .number("REVISION", SnapshotInfo::revision)
        .number("KEYS", SnapshotInfo::keys)
        .text("SIZE", snapshot -> Units.bytes(snapshot.sizeBytes()))
        .text("CREATED", SnapshotInfo::createdAt);
  }

  @Command(
      name = "verify",
      header = "Read all of a snapshot and compare it with its checksums.",
      footer = "  quorate snapshot verify g1 g1-4711")
  void verify(@Mixin ResultOptions options, @Mixin SnapshotArguments snapshot) {
    options.timeoutAtLeast(TIMEOUT_SECONDS);
    options.print(
        options.admin().call(new VerifySnapshot(snapshot.group, snapshot.id, snapshot.node)),
        s -> "%s on %s is intact: %s keys".formatted(s.snapshotId(), s.nodeId(), s.keys()));
  }

  @Command(
      name = "download",
      header = "Download a snapshot.",
      description = {
        "The file is not encrypted and has the keys of all tenants in that group, so only the role",
        "admin can download it. For copies that can be restored, see quorate backup."
      },
      footer = {
        "  quorate snapshot download g1 g1-4711",
        "  quorate snapshot download g1 g1-4711 - | sha256sum"
      })
  void download(
      @Mixin GatewayOptions options,
      @Mixin SnapshotArguments snapshot,
      @Parameters(
              index = "2",
              paramLabel = "FILE",
              arity = "0..1",
              description = "The file to write, or - (default: SNAPSHOT.qsnap).")
          @Nullable Path file)
      throws IOException {
    Path target = file == null ? Path.of(snapshot.id.replace('/', '_') + ".qsnap") : file;
    var download = new DownloadSnapshot(snapshot.group, snapshot.id, snapshot.node);
    try (InputStream content = options.admin().open(download)) {
      WholeFile.write(shell, target, content::transferTo);
    }
  }

  @Command(
      name = "log-info",
      header = "Show the index range and size of each Raft log.",
      description = "Reported by each group's leader. To shorten a log, use truncate-log.",
      footer = {"  quorate snapshot log-info", "  quorate snapshot log-info g1"})
  void logInfo(
      @Mixin ResultOptions options,
      @Parameters(
              paramLabel = "GROUP",
              arity = "0..1",
              description = "The group, such as g1 (default: all).")
          @Nullable String group) {
    Admin admin = options.admin();
    Table<GroupInfo> logs =
        Table.of(GroupInfo.class)
            .text("GROUP", GroupInfo::groupId)
            .text("LEADER", GroupInfo::leader)
            .number("FIRST", GroupInfo::logFirstIndex)
            .number("LAST", GroupInfo::logLastIndex)
            .text("SIZE", info -> Units.bytes(info.logBytes()))
            .number("SNAPSHOT", GroupInfo::snapshotIndex)
            .number("KEPT", info -> ofSnapshots(info, GroupSnapshots::count))
            .text("NEWEST", info -> ofSnapshots(info, GroupSnapshots::newestAt))
            .number("ENTRIES SINCE", info -> ofSnapshots(info, GroupSnapshots::entriesSince));
    options.print(logs, group == null ? admin.groups() : List.of(admin.group(group)));
  }

  private static <V> @Nullable V ofSnapshots(GroupInfo group, Function<GroupSnapshots, V> value) {
    GroupSnapshots snapshots = group.snapshots();
    return snapshots == null ? null : value.apply(snapshots);
  }

  @Command(
      name = "truncate-log",
      header = "Create a snapshot on all members of a group, and truncate their Raft logs.",
      description = {
        "The history of keys stays, so tenants can still undo their changes. A member that is down",
        "keeps its log, and copies a snapshot when it returns; the exit code is then 8."
      },
      footer = "  quorate snapshot truncate-log g1")
  int truncateLog(
      @Mixin ResultOptions options,
      @Parameters(paramLabel = "GROUP", description = "The group, such as g1.") String group) {
    options.timeoutAtLeast(TRUNCATION_TIMEOUT_SECONDS);
    TruncatedLogs logs = options.admin().call(new TruncateLogs(group));
    options.print(
        Table.of(TruncatedLog.class)
            .text("NODE", TruncatedLog::nodeId)
            .text("SNAPSHOT", TruncatedLog::snapshotId)
            .number("FIRST", TruncatedLog::logFirstIndex)
            .number("ENTRIES", log -> log.logLastIndex() - log.logFirstIndex() + 1)
            .text("SIZE", log -> Units.bytes(log.logBytes())),
        logs.items());
    if (logs.skipped().isEmpty()) {
      return ExitCode.OK;
    }
    shell.say("not truncated on members that are not up: " + String.join(", ", logs.skipped()));
    return ExitCode.DEGRADED;
  }

  @Command(
      name = "delete",
      header = "Delete one snapshot of a group, or its old ones.",
      description = {
        "--keep and --older-than apply to all nodes, and never delete a node's newest snapshot. With",
        "both, a snapshot is kept if either keeps it. Replicas keep the files that they need to start."
      },
      footer = {
        "  quorate snapshot delete g1 g1-4711 --node n2",
        "  quorate snapshot delete g1 --keep 1",
        "  quorate snapshot delete g1 --older-than 7d"
      })
  void delete(
      @Mixin ResultOptions options,
      @Parameters(index = "0", paramLabel = "GROUP", description = "The group, such as g1.")
          String group,
      @Parameters(
              index = "1",
              arity = "0..1",
              paramLabel = "SNAPSHOT",
              description = "The snapshot, as `quorate snapshot list` shows it.")
          @Nullable String snapshot,
      @Option(
              names = "--node",
              paramLabel = "NODE",
              description = "Delete SNAPSHOT only on this node (default: on all).")
          @Nullable String node,
      @Option(
              names = "--keep",
              paramLabel = "N",
              description = "Keep at least N snapshots on each node.")
          @Nullable Integer keep,
      @Option(
              names = "--older-than",
              paramLabel = "AGE",
              description = "Only delete snapshots older than AGE, such as 12h or 7d.")
          @Nullable String olderThan) {
    UsageChecks.check(
        (snapshot != null) != (keep != null || olderThan != null),
        "say which to delete: either by SNAPSHOT, or by --keep or --older-than");
    UsageChecks.check(node == null || snapshot != null, "--node needs SNAPSHOT");
    List<SnapshotInfo> before = options.admin().snapshots(group);
    SnapshotList remaining =
        snapshot == null
            ? options.admin().call(new DeleteSnapshots(group, keep, olderThan))
            : options.admin().call(new DeleteSnapshot(group, snapshot, node));
    if (!remaining.unanswered().isEmpty()) {
      shell.say(
          "%s did not respond; snapshots there may remain"
              .formatted(String.join(", ", remaining.unanswered())));
    }
    shell.say(deletions(before, remaining));
    shell.say("These snapshots remain:");
    options.print(table(), remaining.items());
  }

  private static String deletions(List<SnapshotInfo> before, SnapshotList remaining) {
    List<String> kept = remaining.items().stream().map(SnapshotCommand::name).toList();
    List<String> deleted =
        before.stream()
            .filter(snapshot -> !remaining.unanswered().contains(snapshot.nodeId()))
            .map(SnapshotCommand::name)
            .filter(name -> !kept.contains(name))
            .toList();
    return "Deleted " + (deleted.isEmpty() ? "no snapshot" : String.join(", ", deleted)) + ".";
  }

  private static String name(SnapshotInfo snapshot) {
    return snapshot.snapshotId() + " on " + snapshot.nodeId();
  }
}
