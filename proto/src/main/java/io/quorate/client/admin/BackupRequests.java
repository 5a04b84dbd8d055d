package io.quorate.client.admin;

import io.quorate.proto.auth.Permission;
import io.quorate.proto.time.TimeText;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Backup and restore requests. Owners manage their own tenant's backups, staff those of all. */
public interface BackupRequests {
  /** Describes the member {@code keep} of the requests that create a backup. */
  String KEEP =
      "Once this backup has passed a test, keep only this many of the backups of the same tenant, group"
          + " or cluster that the caller has created with `keep`; absent: delete none";

  @RequiredPermission(Permission.BACKUP_CREATE)
  @AdminRoute(
      value = "POST /admin/v1/backups",
      summary = "Start a backup of a tenant or of the cluster",
      description =
          "The tenant is served meanwhile. The backup has the state of all groups at one instant"
              + " during this request. The job's `target` names the backup, which is"
              + " listed once it is complete. A backup of the tenant `system` has all tenants with"
              + " their keys, users, roles and API keys.",
      status = 201)
  record CreateBackup(
      @Schema(example = "default") String tenant,
      @Schema("With the tenant `system`: only the keys in this Raft group, of all tenants")
          @Nullable String group,
      @JobPriority @Nullable String priority,
      @Schema(value = KEEP, minimum = 1, maximum = 1_000) @Nullable Integer keep)
      implements AdminRequest<JobInfo> {
    /** Creates a request that deletes no earlier backup. */
    public CreateBackup(String tenant, @Nullable String group, @Nullable String priority) {
      this(tenant, group, priority, null);
    }

    /** Creates a request with normal priority. */
    public CreateBackup(String tenant, @Nullable String group) {
      this(tenant, group, null);
    }

    /** Creates a request that covers all groups. */
    public CreateBackup(String tenant) {
      this(tenant, null);
    }
  }

  @RequiredPermission(Permission.SNAPSHOT_CREATE)
  @AdminRoute(
      value = "POST /admin/v1/groups/{group}/backups",
      summary = "Start a backup of a group",
      description =
          "The backup has the keys of all tenants in this Raft group, and can only be"
              + " restored in place, to wherever its shards are then.",
      status = 201)
  record CreateGroupBackup(
      @Schema(example = "g1") String group,
      @JobPriority @Nullable String priority,
      @Schema(value = KEEP, minimum = 1, maximum = 1_000) @Nullable Integer keep)
      implements AdminRequest<JobInfo> {
    /** Creates a request that deletes no earlier backup. */
    public CreateGroupBackup(String group, @Nullable String priority) {
      this(group, priority, null);
    }

    /** Creates a request with normal priority. */
    public CreateGroupBackup(String group) {
      this(group, null);
    }
  }

  @RequiredPermission(Permission.BACKUP_VIEW)
  @AdminRoute(
      value = "GET /admin/v1/backups",
      summary = "List the last 1,000 backups, newest first")
  record ListBackups() implements AdminRequest<List<BackupInfo>> {}

  @RequiredPermission(Permission.BACKUP_VIEW)
  @AdminRoute(value = "GET /admin/v1/backups/{backup}", summary = "Show a backup")
  record GetBackup(@Schema(example = "default-20261231-0-1") String backup)
      implements AdminRequest<BackupInfo> {}

  @RequiredPermission(Permission.BACKUP_CREATE)
  @AdminRoute(
      value = "POST /admin/v1/backups/{backup}:verify",
      summary = "Verify a backup",
      description = "Reads all of its files. `backup_damaged` says what is wrong.")
  record VerifyBackup(@Schema(example = "default-20261231-0-1") String backup)
      implements AdminRequest<BackupInfo> {}

  @RequiredPermission(Permission.BACKUP_CREATE)
  @AdminRoute(
      value = "DELETE /admin/v1/backups/{backup}",
      summary = "Delete a backup",
      description = "The role `backup` can delete only the backups that the caller has created.",
      audit = "backup.delete")
  record DeleteBackup(@Schema(example = "default-20261231-0-1") String backup)
      implements AdminRequest<BackupInfo> {}

  @RequiredPermission(Permission.TENANT_MANAGE)
  @AdminRoute(
      value = "POST /admin/v1/backup-store:adopt",
      summary = "Accept the configured backup store as the cluster's",
      description =
          "For a store that was lost or replaced. Nodes reject a store without the marker file that"
              + " the cluster knows, since it may be an empty mount point. An empty store gets a new marker.")
  record AdoptBackupStore() implements AdminRequest<BackupStoreInfo> {}

  @RequiredPermission(Permission.BACKUP_VIEW)
  @AdminRoute(value = "GET /admin/v1/backup-schedules", summary = "List the backup schedules")
  record ListBackupSchedules() implements AdminRequest<List<BackupScheduleInfo>> {}

  @RequiredPermission(Permission.BACKUP_MANAGE)
  @AdminRoute(
      value = "PUT /admin/v1/backup-schedules/{tenant}",
      summary = "Set a tenant's backup schedule",
      description =
          "A few backups run at a time. A backup missed while the cluster was down runs once"
              + " it is up. Scheduled backups are deleted by the retention rules.")
  record ScheduleBackups(
      @Schema(example = "default") String tenant,
      @Schema(
              value =
                  "Minute, hour, day of month, month and day of week; or a macro such as `@daily`",
              example = "0 3 * * *")
          String cron,
      @Schema(value = "Such as `Europe/Berlin`; absent: UTC") @Nullable String timeZone,
      @Schema(
              value = "Number of latest backups to keep; absent: 7, and keep_days is then 7 too",
              minimum = 1,
              maximum = 1_000)
          @Nullable Integer keep,
      @Schema(
              value =
                  "Also keep the last backup of each of this many days; `keep_weeks` and"
                      + " `keep_months` work alike",
              minimum = 0,
              maximum = 1_000)
          @Nullable Integer keepDays,
      @Schema(minimum = 0, maximum = 1_000) @Nullable Integer keepWeeks,
      @Schema(minimum = 0, maximum = 1_000) @Nullable Integer keepMonths,
      @Schema("Test each backup") boolean trial,
      @Schema(
              value = "Also keep all backups younger than this, such as `30d`; only for operators",
              format = Schema.TIME_SPAN)
          @Nullable String keepWithin,
      @JobPriority @Nullable String priority,
      @Schema(value = Schema.IF_MATCH, maxLength = 1_024) @Nullable String ifMatch,
      @Schema(value = Schema.IF_NONE_MATCH, values = "*") @Nullable String ifNoneMatch)
      implements AdminRequest<BackupScheduleInfo> {

    /** Applies without {@code keep}, because seven hourly backups would cover only seven hours. */
    public static final int DEFAULT_KEEP_DAYS = 7;

    /**
     * This request with the current schedule's value for each rule of retention that it omits. A
     * schedule that keeps only a count also gets a week of days when its times change, because the
     * same count of more frequent backups would cover less time.
     */
    public ScheduleBackups retaining(@Nullable BackupScheduleInfo current) {
      if (current == null) {
        return this;
      }
      boolean mayShorten =
          keep == null
              && !cron.equals(current.cron())
              && current.keepWithin() == null
              && current.keepDays() + current.keepWeeks() + current.keepMonths() == 0;
      return new ScheduleBackups(
          tenant,
          cron,
          timeZone,
          Objects.requireNonNullElse(keep, current.keep()),
          Objects.requireNonNullElse(keepDays, mayShorten ? DEFAULT_KEEP_DAYS : current.keepDays()),
          Objects.requireNonNullElse(keepWeeks, current.keepWeeks()),
          Objects.requireNonNullElse(keepMonths, current.keepMonths()),
          trial,
          keepWithin == null ? current.keepWithin() : keepWithin,
          priority,
          ifMatch,
          ifNoneMatch);
    }

    /** Creates an unconditional request. */
    public ScheduleBackups(
        String tenant,
        String cron,
        @Nullable String timeZone,
        @Nullable Integer keep,
        @Nullable Integer keepDays,
        @Nullable Integer keepWeeks,
        @Nullable Integer keepMonths,
        boolean trial,
        @Nullable String keepWithin,
        @Nullable String priority) {
      this(
          tenant,
          cron,
          timeZone,
          keep,
          keepDays,
          keepWeeks,
          keepMonths,
          trial,
          keepWithin,
          priority,
          null,
          null);
    }

    /** Creates a request with normal priority. */
    public ScheduleBackups(
        String tenant,
        String cron,
        @Nullable String timeZone,
        @Nullable Integer keep,
        @Nullable Integer keepDays,
        @Nullable Integer keepWeeks,
        @Nullable Integer keepMonths,
        boolean trial,
        @Nullable String keepWithin) {
      this(tenant, cron, timeZone, keep, keepDays, keepWeeks, keepMonths, trial, keepWithin, null);
    }

    /** Creates a request without age-based retention. */
    public ScheduleBackups(
        String tenant,
        String cron,
        @Nullable String timeZone,
        @Nullable Integer keep,
        @Nullable Integer keepDays,
        @Nullable Integer keepWeeks,
        @Nullable Integer keepMonths,
        boolean trial) {
      this(tenant, cron, timeZone, keep, keepDays, keepWeeks, keepMonths, trial, null);
    }

    /** Creates a request that keeps only the latest backups. */
    public ScheduleBackups(
        String tenant, String cron, @Nullable String timeZone, @Nullable Integer keep) {
      this(tenant, cron, timeZone, keep, null, null, null, false);
    }
  }

  @RequiredPermission(Permission.BACKUP_MANAGE)
  @AdminRoute(
      value = "DELETE /admin/v1/backup-schedules/{tenant}",
      summary = "Delete a tenant's backup schedule",
      description = "Existing backups are kept.",
      status = 204)
  record UnscheduleBackups(@Schema(example = "default") String tenant)
      implements AdminRequest<Void> {}

  @RequiredPermission(Permission.CLUSTER_OPERATE)
  @AdminRoute(
      value = "PUT /admin/v1/groups/{group}/backup-schedule",
      summary = "Set a group's backup schedule",
      description =
          "Each backup has the shards that are in the group at that time. The schedule ends when the group is removed.")
  record ScheduleGroupBackups(
      @Schema(example = "g1") String group,
      @Schema(
              value =
                  "Minute, hour, day of month, month and day of week; or a macro such as `@daily`",
              example = "0 3 * * *")
          String cron,
      @Schema(value = "Such as `Europe/Berlin`; absent: UTC") @Nullable String timeZone,
      @Schema(
              value = "Number of latest backups to keep; absent: 7, and keep_days is then 7 too",
              minimum = 1,
              maximum = 1_000)
          @Nullable Integer keep,
      @Schema(
              value =
                  "Also keep the last backup of each of this many days; `keep_weeks` and"
                      + " `keep_months` work alike",
              minimum = 0,
              maximum = 1_000)
          @Nullable Integer keepDays,
      @Schema(minimum = 0, maximum = 1_000) @Nullable Integer keepWeeks,
      @Schema(minimum = 0, maximum = 1_000) @Nullable Integer keepMonths,
      @Schema(
              value = "Also keep all backups younger than this, such as `30d`",
              format = Schema.TIME_SPAN)
          @Nullable String keepWithin,
      @JobPriority @Nullable String priority,
      @Schema(value = Schema.IF_MATCH, maxLength = 1_024) @Nullable String ifMatch,
      @Schema(value = Schema.IF_NONE_MATCH, values = "*") @Nullable String ifNoneMatch,
      @Schema("Test each backup") boolean trial)
      implements AdminRequest<BackupScheduleInfo> {
    /** Creates a request without tests. */
    public ScheduleGroupBackups(
        String group,
        String cron,
        @Nullable String timeZone,
        @Nullable Integer keep,
        @Nullable Integer keepDays,
        @Nullable Integer keepWeeks,
        @Nullable Integer keepMonths,
        @Nullable String keepWithin,
        @Nullable String priority,
        @Nullable String ifMatch,
        @Nullable String ifNoneMatch) {
      this(
          group,
          cron,
          timeZone,
          keep,
          keepDays,
          keepWeeks,
          keepMonths,
          keepWithin,
          priority,
          ifMatch,
          ifNoneMatch,
          false);
    }
  }

  @RequiredPermission(Permission.CLUSTER_OPERATE)
  @AdminRoute(
      value = "DELETE /admin/v1/groups/{group}/backup-schedule",
      summary = "Delete a group's backup schedule",
      description = "Existing backups are kept.",
      status = 204)
  record UnscheduleGroupBackups(@Schema(example = "g1") String group)
      implements AdminRequest<Void> {}

  @RequiredPermission(Permission.BACKUP_VIEW)
  @AdminRoute(
      value = "POST /admin/v1/backups/{backup}:plan-restore",
      summary = "Show what a restore would do",
      description =
          "Changes nothing. Without `target`, a tenant backup is restored into a new"
              + " tenant, a group backup in place, and a cluster backup without `source`"
              + " into a new cluster. A restore in place is compared with the current keys, for at most five seconds.")
  record PlanRestore(
      @Schema(example = "default-20261231-0-1") String backup,
      @Schema("The new tenant") @Nullable String into,
      @Schema("For a cluster backup: the tenant to restore") @Nullable String source,
      @Schema("The tenant or group whose current keys would be replaced") @Nullable String target,
      @Schema("Point in time, as in `POST /admin/v1/restores`") @Nullable String at,
      @Schema("Restore only keys with this prefix") @Nullable String prefix,
      @Schema(value = KeyMatch.PREFIXES, maxLength = 4_096) @Nullable List<String> prefixes,
      @Schema(value = KeyMatch.PATTERNS, maxLength = 4_096) @Nullable List<String> patterns)
      implements AdminRequest<RestorePlan> {
    /** Creates a request with at most one prefix. */
    public PlanRestore(
        String backup,
        @Nullable String into,
        @Nullable String source,
        @Nullable String target,
        @Nullable String at,
        @Nullable String prefix) {
      this(backup, into, source, target, at, prefix, null, null);
    }

    /** Creates a request for the plan of all keys as of the time of the backup. */
    public PlanRestore(
        String backup, @Nullable String into, @Nullable String source, @Nullable String target) {
      this(backup, into, source, target, null, null);
    }
  }

  @RequiredPermission(Permission.BACKUP_VIEW)
  @AdminRoute(
      value = "GET /admin/v1/restore-range",
      summary = "Show to which times a tenant can be restored",
      description =
          "It chooses among the usable backups of this cluster. `GET /admin/v1/backup-status` also examines the archive.")
  record GetRestoreRange(
      @Schema("For operators, unless the backups have only one tenant") @Nullable String tenant,
      @Schema("The time for which to choose a backup, as in `POST /admin/v1/restores`")
          @Nullable String at)
      implements AdminRequest<RestoreRange> {}

  @RequiredPermission(Permission.BACKUP_VIEW)
  @AdminRoute(
      value = "GET /admin/v1/backup-status",
      summary = "Show what can be restored",
      description =
          "It lists the files of this cluster's backups and of its archive, and adds the results of tests. Only a test"
              + " finds every changed byte. Owners get the times that their tenant's own backups reach.")
  record GetBackupStatus(
      @Schema(
              "All times of this tenant, or of the cluster for `system`; absent: the newest times of all tenants")
          @Nullable String tenant)
      implements AdminRequest<BackupStatus> {}

  @RequiredPermission(Permission.SNAPSHOT_CREATE)
  @AdminRoute(
      value = "POST /admin/v1/backup-store:try",
      summary = "Start a test of all backups of this cluster, and of its archive",
      description =
          "The job fails if any file can't be used. `GET /admin/v1/backup-status` then has the details.",
      status = 201)
  record TryBackupStore(@JobPriority @Nullable String priority) implements AdminRequest<JobInfo> {}

  @RequiredPermission(Permission.BACKUP_VIEW)
  @AdminRoute(value = "GET /admin/v1/restores", summary = "List the last restores, newest first")
  record ListRestores() implements AdminRequest<List<JobInfo>> {}

  @RequiredPermission(Permission.BACKUP_RESTORE)
  @AdminRoute(
      value = "POST /admin/v1/restores/{job}:cancel",
      summary = "Cancel a restore",
      description =
          "Deletes the new tenant. Keys that an in-place restore has written are kept. A"
              + " finished restore is not changed.")
  record CancelRestore(@Schema(example = "1") String job) implements AdminRequest<JobInfo> {}

  @RequiredPermission(Permission.BACKUP_RESTORE)
  @AdminRoute(
      value = "POST /admin/v1/restores",
      summary = "Start restoring a backup into a new tenant",
      description =
          "All files are verified first. The new tenant is suspended until it has all keys,"
              + " and is deleted if the restore fails or is cancelled. Leases, keys attached to a"
              + " lease and expired keys are not restored. When an owner restores, the cluster"
              + " names the new tenant (the job's `tenant`), gives it an owner with the same name"
              + " and password, and deletes it after a week.",
      status = 201)
  record RestoreBackup(
      @Schema(
              value = "Absent: the last backup of `source` before `at`",
              example = "default-20261231-0-1")
          @Nullable String backup,
      @Schema(
              value = "The new tenant: 1 to 63 of a-z, 0-9 and -; owners leave it out",
              maxLength = 63,
              example = "acme")
          @Nullable String into,
      @Schema(value = "A power of two; absent: as many as the backup has", minimum = 1)
          @Nullable Integer shards,
      @Schema("For a cluster backup: the tenant to restore") @Nullable String source,
      @Schema(
              value =
                  "A time after the backup ("
                      + TimeText.FORMS
                      + "), or `latest`: archived changes are"
                      + " replayed up to then; absent: the time of the backup",
              example = "latest")
          @Nullable String at,
      @Schema("Restore only keys with this prefix") @Nullable String prefix,
      @JobPriority @Nullable String priority)
      implements AdminRequest<JobInfo> {

    /** Creates a request with normal priority. */
    public RestoreBackup(
        String backup,
        @Nullable String into,
        @Nullable Integer shards,
        @Nullable String source,
        @Nullable String at,
        @Nullable String prefix) {
      this(backup, into, shards, source, at, prefix, null);
    }

    /** Creates a request that restores all keys as of the time of the backup. */
    public RestoreBackup(String backup, @Nullable String into, @Nullable Integer shards) {
      this(backup, into, shards, null, null, null);
    }
  }

  @RequiredPermission(Permission.BACKUP_RESTORE)
  @AdminRoute(
      value = "POST /admin/v1/backups/{backup}:restore-in-place",
      summary = "Start restoring a backup over the current keys",
      description =
          "The current keys are backed up first, as the job's `saved_as`. Then keys that"
              + " differ are written and keys not in the backup are deleted, in one step while the"
              + " tenant is paused. A group's backup pauses all its tenants."
              + " Locks are not changed. Works only in the cluster"
              + " that created the backup.",
      status = 201)
  record RestoreInPlace(
      @Schema(example = "default-20261231-0-1") String backup,
      @Schema(
              value = "The tenant whose keys are replaced; for a group backup, the group",
              example = "default")
          String target,
      @Schema("Point in time, as in `POST /admin/v1/restores`") @Nullable String at,
      @Schema("Replace only keys with this prefix") @Nullable String prefix,
      @JobPriority @Nullable String priority,
      @Schema(value = KeyMatch.PREFIXES, maxLength = 4_096) @Nullable List<String> prefixes,
      @Schema(value = KeyMatch.PATTERNS, maxLength = 4_096) @Nullable List<String> patterns,
      @Schema(
              "Don't pause the tenant. Its clients then see the keys change one by one, and a failure leaves a part")
          @Nullable Boolean online,
      @Schema(
              "Confirms that no controller manager of Kubernetes runs. It is needed if none holds a leader lease")
          @Nullable Boolean controllersStopped)
      implements AdminRequest<JobInfo> {

    /** Creates a request with at most one prefix. */
    public RestoreInPlace(
        String backup,
        String target,
        @Nullable String at,
        @Nullable String prefix,
        @Nullable String priority) {
      this(backup, target, at, prefix, priority, null, null);
    }

    /** Creates a request that pauses the tenant. */
    public RestoreInPlace(
        String backup,
        String target,
        @Nullable String at,
        @Nullable String prefix,
        @Nullable String priority,
        @Nullable List<String> prefixes,
        @Nullable List<String> patterns) {
      this(backup, target, at, prefix, priority, prefixes, patterns, null, null);
    }

    /** Creates a request with normal priority. */
    public RestoreInPlace(
        String backup, String target, @Nullable String at, @Nullable String prefix) {
      this(backup, target, at, prefix, null);
    }
  }

  @RequiredPermission(Permission.BACKUP_CREATE)
  @AdminRoute(
      value = "POST /admin/v1/backups/{backup}:try",
      summary = "Start a test of a backup",
      description =
          "Decrypts and decodes every key, as a restore does, and compares the keys with the manifest. It"
              + " writes to no group. The job is listed among the restores, with `trial` set.",
      status = 201)
  record TryBackup(
      @Schema(example = "default-20261231-0-1") String backup,
      @JobPriority @Nullable String priority)
      implements AdminRequest<JobInfo> {

    /** Creates a request with normal priority. */
    public TryBackup(String backup) {
      this(backup, null);
    }
  }

  @RequiredPermission(Permission.TENANT_MANAGE)
  @AdminRoute(
      value = "POST /admin/v1/backups/{backup}:restore-cluster",
      summary = "Start restoring a cluster backup into this new cluster",
      description =
          "For a cluster that has no tenants but `default`, which has no keys. Tenants, users, roles"
              + " and API keys are as they were; sessions are not restored.",
      status = 201)
  record RestoreCluster(
      @Schema(example = "system-20261231-0-1") String backup,
      @Schema(
              "Point in time, as in `POST /admin/v1/restores`, or `backup` for the backup's own state. The default is `latest`, except for an uploaded backup")
          @Nullable String at,
      @JobPriority @Nullable String priority,
      @Schema(
              "Whether to stop the cluster that made the backup, and those that were rebuilt from it, by a record in the backup store. By default, the restore writes that record, but fails if that cluster still runs")
          @Nullable Boolean takeOver,
      @Schema("The id of a further cluster to stop") @Nullable String replaces)
      implements AdminRequest<JobInfo> {
    /** The {@link #at} that leaves out the archive. */
    public static final String AT_BACKUP = "backup";

    /** Creates a request that takes over from a stopped cluster. */
    public RestoreCluster(String backup, @Nullable String at, @Nullable String priority) {
      this(backup, at, priority, null, null);
    }
  }
}
