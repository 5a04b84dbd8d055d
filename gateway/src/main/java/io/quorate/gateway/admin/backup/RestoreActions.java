package io.quorate.gateway.admin.backup;

import com.google.protobuf.ByteString;
import io.quorate.client.admin.BackupInfo;
import io.quorate.client.admin.BackupRequests.CancelRestore;
import io.quorate.client.admin.BackupRequests.ListRestores;
import io.quorate.client.admin.BackupRequests.RestoreBackup;
import io.quorate.client.admin.BackupRequests.RestoreCluster;
import io.quorate.client.admin.BackupRequests.RestoreInPlace;
import io.quorate.client.admin.GroupInfo;
import io.quorate.client.admin.JobInfo;
import io.quorate.gateway.admin.action.ActionRoutes;
import io.quorate.gateway.admin.action.ActionRoutes.Call;
import io.quorate.gateway.admin.cluster.JobActions;
import io.quorate.gateway.admin.health.ClusterView;
import io.quorate.gateway.admin.health.HealthState;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.internal.v1.CancelJobRequest;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.RestoreBackupRequest;
import io.quorate.internal.v1.RestoreInPlaceRequest;
import io.quorate.model.access.Principal;
import io.quorate.model.backup.BackupOwners;
import io.quorate.model.backup.RestoreChecks;
import io.quorate.model.backup.Takeovers;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.job.BackupJob;
import io.quorate.model.job.Job;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.vertx.core.Future;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Actions that start and cancel restores of backups.
 *
 * @param views supplies a recent view of the cluster
 */
public record RestoreActions(
    BackupActions backups,
    RestoreRanges ranges,
    CatalogClient client,
    Supplier<Future<ClusterView>> views) {

  public void mount(ActionRoutes routes) {
    routes.serve(
        ListRestores.class,
        call ->
            restores(job -> isRestore(job, call.caller()) || isTestOf(job, call.caller()))
                .compose(this::withTransfers));
    routes.serve(CancelRestore.class, this::cancelRestore);
    routes.serve(RestoreBackup.class, this::restore);
    routes.serve(RestoreInPlace.class, this::restoreInPlace);
    routes.serve(RestoreCluster.class, this::restoreCluster);
  }

  private Future<JobInfo> restore(Call<RestoreBackup> call) {
    RestoreBackup request = call.request();
    RestoreBackupRequest.Builder restore =
        RestoreBackupRequest.newBuilder()
            .setPriority(BackupActions.priority(call, request.priority()))
            .setUntilMs(untilMs(request.at()))
            .setPrefix(ByteString.copyFromUtf8(Objects.requireNonNullElse(request.prefix(), "")));
    boolean isStaff = call.caller().isStaff();
    if (isStaff == (request.into() == null)) {
      throw QuorateException.invalid(
          isStaff
              ? "into: name the new tenant (`quorate restore start --into TENANT`)"
              : "omit 'into': the cluster names the new tenant");
    }
    String named = request.backup();
    if (named == null && request.at() == null) {
      throw QuorateException.invalidField("backup", "is missing; name one, or give a time as 'at'");
    }
    Future<BackupInfo> found =
        named == null
            ? ranges
                .choose(call.caller(), request.source(), restore.getUntilMs())
                .map(choice -> {
                  restore.setWarning(Objects.requireNonNullElse(choice.warning(), ""));
                  return choice.backup();
                })
            : backups.findSource(call, named);
    return found.compose(backup -> {
      String source =
          isStaff && request.source() != null
              ? request.source()
              : named == null ? backup.tenants().get(0).name() : backup.tenant();
      restore.mergeFrom(RestoreRequests.newTenant(backup, source, call.caller()).build());
      if (isStaff) {
        restore.setSourceTenantId(ownTenantId(backup, source));
      }
      int shards = restore.getTenant().getShards();
      if (request.shards() != null && request.shards() != shards) {
        // Other shards are spread as those of a new tenant are.
        restore.getTenantBuilder().clearMaxGroups();
      }
      restore
          .getTenantBuilder()
          .setName(Objects.requireNonNullElse(request.into(), ""))
          .setShards(Objects.requireNonNullElse(request.shards(), shards));
      return backups.begin(call, CatalogChange.newBuilder().setRestoreBackup(restore));
    });
  }

  /** The id of a backup's tenant; 0 if another cluster may have assigned it. */
  private int ownTenantId(BackupInfo backup, String source) {
    if (!BackupOwners.isMadeBy(backup, backups.catalogs().current().getCluster().getClusterId())) {
      return 0;
    }
    return backup.tenants().stream()
        .filter(saved -> backup.shards() > 0 || saved.name().equals(source))
        .mapToInt(BackupInfo.Tenant::tenantId)
        .findFirst()
        .orElse(0);
  }

  private long untilMs(@Nullable String at) {
    return RestoreChecks.moment(RestoreChecks.timestamp(at, backups.clusterTime().millis()));
  }

  private Future<JobInfo> restoreInPlace(Call<RestoreInPlace> call) {
    RestoreInPlace request = call.request();
    RestoreInPlaceRequest.Builder restore =
        RestoreInPlaceRequest.newBuilder()
            .setOnline(Boolean.TRUE.equals(request.online()))
            .setControllersStopped(Boolean.TRUE.equals(request.controllersStopped()))
            .setPriority(BackupActions.priority(call, request.priority()))
            .setUntilMs(untilMs(request.at()))
            .setPrefix(ByteString.copyFromUtf8(Objects.requireNonNullElse(request.prefix(), "")));
    RequestedKeys.ofText(
            request.prefix(), request.prefixes(), request.patterns(), backups.catalogs().current())
        .ifPresent(keys -> restore.setSelected(keys.selected()).setPrefix(keys.commonPrefix()));
    return backups
        .requireBelowLimit(call.caller())
        .compose(isBelow -> backups.findSource(call, request.backup()))
        .compose(backup -> {
          RestoreChecks.requireTarget(request.target(), backup, backups.catalogs().current());
          restore.mergeFrom(RestoreRequests.inPlace(backup, request.target()).build());
          return backups.begin(call, CatalogChange.newBuilder().setRestoreInPlace(restore));
        });
  }

  /** Restores a whole cluster. It may replace the records created at bootstrap, but never keys. */
  private Future<JobInfo> restoreCluster(Call<RestoreCluster> call) {
    RestoreBackupRequest.Builder restore =
        RestoreBackupRequest.newBuilder()
            .setPriority(BackupActions.priority(call, call.request().priority()));
    String replaces = call.request().replaces();
    Boolean chosen = call.request().takeOver();
    boolean takesOver =
        chosen == null ? FormatLevel.FLEET.isActiveIn(backups.catalogs().current()) : chosen;
    if (replaces != null && !(takesOver && replaces.matches(Takeovers.CLUSTER_ID))) {
      throw QuorateException.invalidField(
          "replaces", "must be a cluster's id, and needs a takeover");
    }
    if (takesOver) {
      FormatLevel.FLEET.require(backups.catalogs().current(), "a takeover");
      restore
          .getTakeoverBuilder()
          .setReplacedId(Objects.requireNonNullElse(replaces, ""))
          .setIfStopped(chosen == null);
    }
    return views
        .get()
        .compose(view -> {
          view.groups().forEach(RestoreActions::requireEmpty);
          return backups.find(call, call.request().backup());
        })
        .compose(backup -> {
          if (!backup.tenant().equals(Principal.SYSTEM_TENANT) || backup.group() != null) {
            throw QuorateException.invalid(
                "backup %s is not a cluster backup".formatted(backup.backupId()));
          }
          restore
              .mergeFrom(RestoreRequests.cluster(backup).build())
              .setUntilMs(untilMs(clusterTime(call.request().at(), backup)));
          if (chosen == null
              && replaces == null
              && backup.upload() != null
              && !backup.upload().authentic()) {
            // Anyone can make up the origin of such a file, so no cluster is stopped unasked.
            restore.clearTakeover();
          }
          return backups.begin(call, CatalogChange.newBuilder().setRestoreBackup(restore));
        });
  }

  /** The time that a cluster is restored to; null for the backup's. An upload has no archive. */
  static @Nullable String clusterTime(@Nullable String at, BackupInfo backup) {
    if (at == null) {
      return backup.upload() == null ? "latest" : null;
    }
    return at.equals(RestoreCluster.AT_BACKUP) ? null : at;
  }

  /** Fails if a group has keys of tenants, or if that is not known. */
  static void requireEmpty(GroupInfo group) {
    if (group.keys() > 0) {
      throw ErrorCode.CONFLICT.error(
          "this cluster has keys: a cluster backup can only be restored into a new, empty cluster");
    }
    if (group.leader() == null || HealthState.isWithoutQuorum(group)) {
      throw ErrorCode.UNAVAILABLE.error(
          "group %s is unavailable and may have keys: retry when `quorate cluster health` is good"
              .formatted(group.groupId()));
    }
  }

  /** Lists running and finished restores; owners see only those of their own tenant. */
  private Future<List<JobInfo>> restores(Predicate<JobRecord> isListed) {
    // Running jobs first, since one may end between the two reads.
    return restores(isListed, CatalogKeys.RUNNING_JOBS)
        .compose(running ->
            restores(isListed, CatalogKeys.ENDED_JOBS)
                .map(ended -> JobActions.newestFirst(running, ended)));
  }

  private Future<List<JobInfo>> withTransfers(List<JobInfo> jobs) {
    return jobs.stream().allMatch(JobInfo::hasEnded)
        ? Future.succeededFuture(jobs)
        : views.get().map(view -> jobs.stream().map(view::withTransfer).toList());
  }

  private Future<List<JobInfo>> restores(Predicate<JobRecord> isListed, String prefix) {
    return client
        .all(prefix, JobRecord.parser())
        .map(jobs -> jobs.stream().filter(isListed).map(Job::of).map(Job::info).toList());
  }

  private static boolean isRestore(JobRecord job, Principal caller) {
    return (BackupJob.isRestore(job) || job.hasBackupTest())
        && (caller.isStaff() || Job.of(job).isVisibleTo(caller.tenantId()));
  }

  /**
   * Whether a job tests a backup with the name of the caller's tenant, and began after that tenant
   * was created. The backup itself may be older.
   */
  private boolean isTestOf(JobRecord job, Principal caller) {
    return BackupJob.isTrialOf(job, caller.tenant())
        && job.getStartedAtMs() >= backups.catalogs().tenantOf(caller, null).getCreatedAtMs();
  }

  private Future<JobInfo> cancelRestore(Call<CancelRestore> call) {
    return restores(job -> isRestore(job, call.caller()))
        .compose(restores -> {
          String jobId = call.request().job();
          if (restores.stream().noneMatch(job -> job.jobId().equals(jobId))) {
            throw ErrorCode.NOT_FOUND.error(
                "there is no restore " + jobId + "; `quorate restore status` lists them");
          }
          var cancel = CancelJobRequest.newBuilder().setJobId(Long.parseUnsignedLong(jobId));
          return backups.begin(call, CatalogChange.newBuilder().setCancelJob(cancel));
        });
  }
}
