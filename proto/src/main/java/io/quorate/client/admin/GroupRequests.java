package io.quorate.client.admin;

import io.quorate.proto.auth.Permission;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Requests for Raft groups: status, leadership transfer, snapshots and compaction. */
public interface GroupRequests {

  @AdminRoute(value = "GET /admin/v1/groups", summary = "List the groups and their members")
  record ListGroups() implements AdminRequest<List<GroupInfo>> {}

  @AdminRoute(value = "GET /admin/v1/groups/{group}", summary = "Show a group")
  record GetGroup(@Schema(example = "g1") String group) implements AdminRequest<GroupInfo> {}

  @AdminRoute(value = "GET /admin/v1/groups/{group}/members", summary = "List a group's members")
  record ListMembers(@Schema(example = "g1") String group)
      implements AdminRequest<List<MemberInfo>> {}

  @RequiredPermission(Permission.CLUSTER_OPERATE)
  @AdminRoute(
      value = "POST /admin/v1/groups/{group}/leader:transfer",
      summary = "Transfer a group's leadership",
      audit = "group.transfer_leader")
  record TransferLeader(
      @Schema(example = "g1") String group,
      @Schema("The new leader; absent: the most caught-up follower") @Nullable String target,
      @Schema("Only return the node that would become leader") boolean dryRun)
      implements AdminRequest<Leadership> {

    /** Creates a request that is not a dry run. */
    public TransferLeader(String group, @Nullable String target) {
      this(group, target, false);
    }
  }

  @RequiredPermission(Permission.SNAPSHOT_CREATE)
  @AdminRoute(
      value = "POST /admin/v1/groups/{group}/snapshots",
      summary = "Create a snapshot of a group",
      audit = "snapshot.create",
      status = 201)
  record CreateSnapshot(
      @Schema(example = "g1") String group,
      @Schema("The node that creates it; absent: the leader") @Nullable String node)
      implements AdminRequest<SnapshotInfo> {}

  @AdminRoute(
      value = "GET /admin/v1/groups/{group}/snapshots",
      summary = "List a group's snapshots on all its nodes, newest first")
  record ListSnapshots(@Schema(example = "g1") String group)
      implements AdminRequest<SnapshotList> {}

  @RequiredPermission(Permission.SNAPSHOT_CREATE)
  @AdminRoute(
      value = "POST /admin/v1/groups/{group}/snapshots/{snapshot}:verify",
      summary = "Verify a snapshot",
      description = "Reads all of it. `snapshot_damaged` says what is wrong.")
  record VerifySnapshot(
      @Schema(example = "g1") String group,
      @Schema(example = "g1-9") String snapshot,
      @Schema("The node that has it; absent: any") @Nullable String node)
      implements AdminRequest<SnapshotInfo> {}

  @RequiredPermission(Permission.TENANT_MANAGE)
  @AdminRoute(
      value = "GET /admin/v1/groups/{group}/snapshots/{snapshot}/file",
      summary = "Download a snapshot",
      description =
          "The file is not encrypted. It has the keys of all tenants in the group, or for"
              + " `meta` the catalog.",
      audit = "snapshot.download")
  record DownloadSnapshot(
      @Schema(example = "g1") String group,
      @Schema(example = "g1-9") String snapshot,
      @Schema("The node that has it; absent: any") @Nullable String node)
      implements AdminRequest<byte[]> {}

  @RequiredPermission(Permission.CLUSTER_OPERATE)
  @AdminRoute(
      value = "DELETE /admin/v1/groups/{group}/snapshots",
      summary = "Delete a group's old snapshots, on all its nodes",
      description =
          "Needs `keep` or `older_than`; with both, deletes the snapshots that neither"
              + " keeps. Returns the remaining snapshots. A snapshot that a replica needs to start"
              + " is never deleted.",
      audit = "snapshot.delete")
  record DeleteSnapshots(
      @Schema(example = "g1") String group,
      @Schema(
              value = "Minimum number of snapshots that each node keeps; absent: 1",
              minimum = 1,
              maximum = 100,
              example = "3")
          @Nullable Integer keep,
      @Schema(value = "Keep snapshots younger than this, such as `7d`", format = Schema.TIME_SPAN)
          @Nullable String olderThan)
      implements AdminRequest<SnapshotList> {}

  @RequiredPermission(Permission.CLUSTER_OPERATE)
  @AdminRoute(
      value = "DELETE /admin/v1/groups/{group}/snapshots/{snapshot}",
      summary = "Delete one snapshot",
      description =
          "Returns the remaining snapshots. A replica keeps the files that it needs to start.",
      audit = "snapshot.delete")
  record DeleteSnapshot(
      @Schema(example = "g1") String group,
      @Schema(example = "g1-9") String snapshot,
      @Schema("The node that deletes it; absent: all that have it and respond")
          @Nullable String node)
      implements AdminRequest<SnapshotList> {}

  @RequiredPermission(Permission.CLUSTER_OPERATE)
  @AdminRoute(
      value = "POST /admin/v1/groups/{group}/log:truncate",
      summary = "Truncate the Raft logs of a group",
      description =
          "One after the other, the members that are up create a snapshot, verify it, and drop the"
              + " log entries that it has. The history of keys is not affected.",
      audit = "log.truncate")
  record TruncateLogs(@Schema(example = "g1") String group)
      implements AdminRequest<TruncatedLogs> {}

  @RequiredPermission(Permission.CLUSTER_OPERATE)
  @AdminRoute(
      value = "POST /admin/v1/groups/{group}/compact",
      summary = "Compact a group's history",
      description =
          "Applies to all tenants. Reads below the revision then return 410, as do further"
              + " pages of scans that started below it. A revision below the current"
              + " `compact_revision` changes nothing.",
      audit = "group.compact")
  record CompactGroup(
      @Schema(example = "g1") String group,
      @Schema(value = "The lowest revision to keep; absent: the current revision", minimum = 1)
          @Nullable Long revision)
      implements AdminRequest<Compaction> {}

  @RequiredPermission(Permission.CLUSTER_OPERATE)
  @AdminRoute(
      value = "POST /admin/v1/groups/{group}/scrubs",
      summary = "Start a scrub of a group's replicas",
      description = "Each replica reads all its files in the background, and checks them.",
      audit = "group.scrub",
      status = 202)
  record StartScrub(
      @Schema(example = "g1") String group,
      @Schema("The node that scrubs its replica; absent: all members") @Nullable String node)
      implements AdminRequest<ScrubList> {}

  @AdminRoute(
      value = "GET /admin/v1/groups/{group}/scrubs",
      summary = "Show the last scrub of each replica of a group")
  record ListScrubs(@Schema(example = "g1") String group) implements AdminRequest<ScrubList> {}

  @AdminRoute(
      value = "GET /admin/v1/groups/{group}/metrics",
      summary = "Show the Raft metrics of a group over time",
      description = "Its leader reports them, so an interval without a leader has no values.")
  record GetGroupMetrics(
      @Schema(example = "g1") String group,
      @Schema(
              value = "How far back the series start, at most 24h; absent: 15m",
              maxLength = 16,
              format = Schema.TIME_SPAN)
          @Nullable String range)
      implements AdminRequest<MetricsInfo> {}
}
