package io.quorate.gateway.admin;

import com.google.protobuf.ByteString;
import io.quorate.client.admin.BackupInfo;
import io.quorate.client.admin.BackupRequests.CancelRestore;
import io.quorate.client.admin.BackupRequests.CreateBackup;
import io.quorate.client.admin.BackupRequests.CreateGroupBackup;
import io.quorate.client.admin.BackupRequests.DeleteBackup;
import io.quorate.client.admin.BackupRequests.GetBackup;
import io.quorate.client.admin.BackupRequests.ListBackupSchedules;
import io.quorate.client.admin.BackupRequests.ListBackups;
import io.quorate.client.admin.BackupRequests.ListRestores;
import io.quorate.client.admin.BackupRequests.PlanRestore;
import io.quorate.client.admin.BackupRequests.RestoreBackup;
import io.quorate.client.admin.BackupRequests.RestoreCluster;
import io.quorate.client.admin.BackupRequests.RestoreInPlace;
import io.quorate.client.admin.BackupRequests.ScheduleBackups;
import io.quorate.client.admin.BackupRequests.TryBackup;
import io.quorate.client.admin.BackupRequests.UnscheduleBackups;
import io.quorate.client.admin.BackupRequests.VerifyBackup;
import io.quorate.client.admin.BackupScheduleInfo;
import io.quorate.client.admin.GroupInfo;
import io.quorate.client.admin.JobInfo;
import io.quorate.client.admin.RestorePlan;
import io.quorate.gateway.admin.ActionRoutes.Call;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.json.Timestamps;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.internal.v1.BackupSchedule;
import io.quorate.internal.v1.CancelJobRequest;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CreateBackupRequest;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.RestoreBackupRequest;
import io.quorate.internal.v1.RestoreInPlaceRequest;
import io.quorate.internal.v1.ScheduleBackupsRequest;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.TenantUsage;
import io.quorate.proto.auth.Principal;
import io.quorate.proto.catalog.BackupWorks;
import io.quorate.proto.catalog.CatalogKeys;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.rpc.Methods;
import io.quorate.proto.time.TimeSpan;
import io.vertx.core.Future;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Actions on backups, which nodes keep in their backup store, and restores.
 *
 * @param views the cluster as of a moment ago
 */
record BackupActions(
    CatalogSource catalogs, CatalogClient client, Supplier<Future<ClusterView>> views) {
  private static final int DEFAULT_KEEP = 7;

  /** What the benchmark of a restore has measured, while a client writes. */
  private static final long KEYS_PER_SECOND = 10_000;

  /** What owners can have at a time without a schedule, and let each rule of theirs keep. */
  private static final int MAX_OWNED = 30;

  /** Tenants in an error. */
  private static final int MAX_NAMED = 10;

  void mount(ActionRoutes routes) {
    routes.serve(CreateBackup.class, this::create);
    routes.serve(CreateGroupBackup.class, call -> createOfGroup(call, call.request().group()));
    routes.serve(ListBackups.class, call -> list(call.caller()));
    routes.serve(GetBackup.class, call -> backup(call, call.request().backup()));
    routes.serve(
        VerifyBackup.class,
        call ->
            backup(call, call.request().backup())
                .compose(found -> client.backups(Methods.NODE_VERIFY_BACKUP, found.backupId()))
                .map(found -> found.get(0)));
    routes.serve(DeleteBackup.class, this::delete);
    routes.serve(PlanRestore.class, this::plan);
    routes.serve(ListRestores.class, call -> restores(call.caller()));
    routes.serve(CancelRestore.class, this::cancelRestore);
    routes.serve(RestoreBackup.class, this::restore);
    routes.serve(RestoreInPlace.class, this::restoreInPlace);
    routes.serve(RestoreCluster.class, this::restoreCluster);
    routes.serve(
        TryBackup.class,
        call -> backup(call, call.request().backup()).compose(backup -> trial(call, backup)));
    routes.serve(
        ListBackupSchedules.class, call -> Future.succeededFuture(schedules(call.caller())));
    routes.serve(ScheduleBackups.class, this::putSchedule);
    routes.serve(
        UnscheduleBackups.class, call -> schedule(call, call.request().tenant(), null).mapEmpty());
  }

  private Future<List<BackupInfo>> list(Principal caller) {
    return client
        .backups(Methods.NODE_LIST_BACKUPS, "", caller.isStaff() ? "" : caller.tenant())
        .map(all -> all.stream().filter(backup -> isOf(caller, backup)).toList());
  }

  private Future<BackupInfo> delete(Call<DeleteBackup> call) {
    String backupId = call.request().backup();
    // The owner of a damaged backup is unknown, so staff skip the lookup.
    Future<?> mayDelete =
        call.caller().isStaff() ? Future.succeededFuture() : backup(call, backupId);
    return mayDelete
        .compose(may -> client.backups(Methods.NODE_DELETE_BACKUP, backupId))
        .map(found -> found.get(0));
  }

  private Future<JobInfo> trial(Call<?> call, BackupInfo backup) {
    if (backup.shards() == 0) {
      throw QuorateException.invalid(
          "backup %s is not a tenant backup and can't be test-restored: verify it, or restore"
                  .formatted(backup.backupId())
              + " one of its tenants into a new one");
    }
    RestoreBackupRequest.Builder trial =
        RestoreBackupRequest.newBuilder()
            .setBackupId(backup.backupId())
            .setSource(backup.tenant())
            .setByOwner(!call.caller().isStaff())
            .setTrial(true);
    trial.getTenantBuilder().setShards(backup.shards());
    return begin(call, CatalogChange.newBuilder().setRestoreBackup(trial));
  }

  private List<BackupScheduleInfo> schedules(Principal caller) {
    return catalogs.current().getTenantsList().stream()
        .filter(TenantRecord::hasBackupSchedule)
        .filter(tenant -> caller.isStaff() || tenant.getTenantId() == caller.tenantId())
        .map(BackupActions::schedule)
        .toList();
  }

  private Future<BackupScheduleInfo> putSchedule(Call<ScheduleBackups> call) {
    BackupSchedule schedule = schedule(call.request());
    int most =
        Math.max(
            Math.max(schedule.getKeep(), schedule.getKeepDays()),
            Math.max(schedule.getKeepWeeks(), schedule.getKeepMonths()));
    // keep_within puts no bound on the number of backups.
    if (!call.caller().isStaff()
        && (most > MAX_OWNED || schedule.getKeepWithinMs() > 0)
        && !isKept(call.request().tenant(), schedule)) {
      throw QuorateException.invalid(
          "owners can set each keep count to at most %s; only staff can set keep_within"
              .formatted(MAX_OWNED));
    }
    return schedule(call, call.request().tenant(), schedule);
  }

  /**
   * Names are reused, also by other clusters with the same store; a tenant's number here is not.
   */
  private boolean isOf(Principal caller, BackupInfo backup) {
    return caller.isStaff()
        || (isOfThisCluster(backup)
            && backup.tenant().equals(caller.tenant())
            && !backup.tenants().isEmpty()
            && backup.tenants().stream()
                .allMatch(tenant -> tenant.tenantId() == caller.tenantId()));
  }

  /** To owners, others' backups are as if they did not exist. */
  private Future<BackupInfo> backup(Call<?> call, String backupId) {
    return client
        .backups(Methods.NODE_LIST_BACKUPS, backupId)
        .map(
            found -> {
              if (!isOf(call.caller(), found.get(0))) {
                throw ErrorCode.BACKUP_NOT_FOUND.error(
                    "there is no backup " + backupId + "; `quorate backup list` lists them");
              }
              return found.get(0);
            });
  }

  private static BackupSchedule schedule(ScheduleBackups request) {
    return BackupSchedule.newBuilder()
        .setCron(request.cron())
        .setTimeZone(Objects.requireNonNullElse(request.timeZone(), "UTC"))
        .setKeep(Objects.requireNonNullElse(request.keep(), DEFAULT_KEEP))
        .setKeepDays(Objects.requireNonNullElse(request.keepDays(), 0))
        .setKeepWeeks(Objects.requireNonNullElse(request.keepWeeks(), 0))
        .setKeepMonths(Objects.requireNonNullElse(request.keepMonths(), 0))
        .setTrial(request.trial())
        .setKeepWithinMs(
            request.keepWithin() == null ? 0 : TimeSpan.parseMs(request.keepWithin()).orElseThrow())
        .build();
  }

  private Future<BackupScheduleInfo> schedule(
      Call<?> call, String tenant, @Nullable BackupSchedule schedule) {
    ScheduleBackupsRequest.Builder request =
        ScheduleBackupsRequest.newBuilder()
            .setTenant(catalogs.tenantOf(call.caller(), tenant).getName());
    if (schedule != null) {
      request.setSchedule(schedule);
    }
    return client
        .change(call.actor(), CatalogChange.newBuilder().setScheduleBackups(request))
        .map(changed -> schedule(changed.getTenant()));
  }

  private static BackupScheduleInfo schedule(TenantRecord tenant) {
    BackupSchedule schedule = tenant.getBackupSchedule();
    return new BackupScheduleInfo(
        tenant.getName(),
        schedule.getCron(),
        schedule.getTimeZone(),
        schedule.getKeep(),
        schedule.getKeepDays(),
        schedule.getKeepWeeks(),
        schedule.getKeepMonths(),
        schedule.getTrial(),
        Timestamps.of(schedule.getNextAtMs()),
        schedule.getKeepWithinMs() == 0 ? null : TimeSpan.text(schedule.getKeepWithinMs()));
  }

  private Future<JobInfo> create(Call<CreateBackup> call) {
    TenantRecord tenant = catalogs.tenantOf(call.caller(), call.request().tenant());
    String group = call.request().group();
    if (group != null) {
      if (tenant.getShards() > 0) {
        throw QuorateException.invalid(
            "invalid group: a group backup covers all tenants; set tenant to 'system'");
      }
      return createOfGroup(call, group);
    }
    return requireRoom(call.caller())
        .compose(
            hasRoom -> backUp(call, CreateBackupRequest.newBuilder().setTenant(tenant.getName())));
  }

  private Future<JobInfo> backUp(Call<?> call, CreateBackupRequest.Builder create) {
    return begin(call, CatalogChange.newBuilder().setCreateBackup(create));
  }

  /** A node of an earlier version, which knows no group, finds no tenant. */
  private Future<JobInfo> createOfGroup(Call<?> call, String group) {
    return backUp(call, CreateBackupRequest.newBuilder().setGroup(group));
  }

  /** Fails for an owner who has as many backups as owners may. */
  private Future<?> requireRoom(Principal caller) {
    if (caller.isStaff()) {
      return Future.succeededFuture();
    }
    return list(caller)
        .map(
            all -> {
              long own = all.stream().filter(backup -> !backup.scheduled()).count();
              if (own >= MAX_OWNED) {
                throw ErrorCode.CONFLICT.error(
                    "your tenant has %s backups that no schedule made: delete one first"
                        .formatted(own));
              }
              return own;
            });
  }

  private Future<JobInfo> restoreInPlace(Call<RestoreInPlace> call) {
    RestoreInPlace request = call.request();
    RestoreInPlaceRequest.Builder restore =
        RestoreInPlaceRequest.newBuilder()
            .setUntilMs(moment(request.at()))
            .setPrefix(ByteString.copyFromUtf8(Objects.requireNonNullElse(request.prefix(), "")));
    return requireRoom(call.caller())
        .compose(hasRoom -> backup(call, request.backup()))
        .compose(
            backup -> {
              requireTarget(request.target(), backup);
              restore.setBackupId(backup.backupId());
              if (backup.group() == null) {
                restore.setTenant(request.target());
              } else {
                restore.setGroup(backup.group());
              }
              return begin(call, CatalogChange.newBuilder().setRestoreInPlace(restore));
            });
  }

  /** Fails unless a backup can be restored over the present keys of a tenant or group. */
  private void requireTarget(String target, BackupInfo backup) {
    boolean isTarget =
        backup.group() == null ? hasPresent(target, backup) : target.equals(backup.group());
    if (!isTarget) {
      throw ErrorCode.CONFLICT.error(
          "backup %s was not taken from the existing tenant or group %s%s"
              .formatted(backup.backupId(), target, otherwise(backup)));
    }
    if (!isOfThisCluster(backup)) {
      throw ErrorCode.CONFLICT.error(
          "backup %s is of another cluster%s".formatted(backup.backupId(), otherwise(backup)));
    }
  }

  private static String otherwise(BackupInfo backup) {
    return backup.group() == null ? ": restore it into a new tenant" : "";
  }

  private boolean isOfThisCluster(BackupInfo backup) {
    return backup.clusterId().equals(catalogs.current().getCluster().getClusterId());
  }

  /** Whether a backup is of the tenant that has this name at present. */
  private boolean hasPresent(String tenant, BackupInfo backup) {
    return named(tenant)
        .anyMatch(
            present ->
                backup.tenants().stream()
                    .anyMatch(
                        before ->
                            before.tenantId() == present.getTenantId()
                                && before.shards() == present.getShards()));
  }

  private Stream<TenantRecord> named(String tenant) {
    return catalogs.current().getTenantsList().stream().filter(t -> t.getName().equals(tenant));
  }

  private Future<RestorePlan> plan(Call<PlanRestore> call) {
    PlanRestore request = call.request();
    return backup(call, request.backup())
        .compose(
            backup -> {
              String target =
                  request.target() == null && request.into() == null
                      ? backup.group()
                      : request.target();
              if (target != null) {
                requireTarget(target, backup);
                return presentKeys(target, backup)
                    .map(keys -> planned(backup, "in_place", target, target, keys));
              }
              if (backup.shards() == 0 && request.source() == null && request.into() == null) {
                return Future.succeededFuture(planned(backup, "new_cluster", null, null, 0));
              }
              String source = Objects.requireNonNullElse(request.source(), backup.tenant());
              int unused = shardsOf(source, backup);
              if (call.caller().isStaff() && request.into() != null) {
                requireNone(request.into());
              }
              return Future.succeededFuture(
                  planned(backup, "new_tenant", source, request.into(), 0));
            });
  }

  private static RestorePlan planned(
      BackupInfo backup,
      String kind,
      @Nullable String source,
      @Nullable String target,
      long replacedKeys) {
    return new RestorePlan(
        backup.backupId(),
        kind,
        source,
        target,
        backup.createdAt(),
        backup.keys(),
        backup.sizeBytes(),
        replacedKeys,
        1 + backup.keys() / KEYS_PER_SECOND);
  }

  private void requireNone(String tenant) {
    if (named(tenant).findAny().isPresent()) {
      throw ErrorCode.CONFLICT.error(
          "a tenant with the name " + tenant + " exists; choose another name");
    }
  }

  private Future<Long> presentKeys(String target, BackupInfo backup) {
    if (backup.group() != null) {
      return views.get().map(view -> view.group(target).map(GroupInfo::keys).orElse(0L));
    }
    int tenantId =
        backup.tenants().stream()
            .filter(tenant -> tenant.name().equals(target))
            .findFirst()
            .orElseThrow()
            .tenantId();
    return client
        .usage(tenantId)
        .map(usage -> usage.getTenantsList().stream().mapToLong(TenantUsage::getKeys).sum());
  }

  /** Running and ended ones; to owners, those of their own tenant. */
  private Future<List<JobInfo>> restores(Principal caller) {
    // Running jobs first, since one may end between the two reads.
    return restores(caller, CatalogKeys.RUNNING_JOBS)
        .compose(
            running ->
                restores(caller, CatalogKeys.ENDED_JOBS)
                    .map(ended -> JobAssessment.newestFirst(running, ended)));
  }

  private Future<List<JobInfo>> restores(Principal caller, String prefix) {
    return client
        .all(prefix, JobRecord.parser())
        .map(
            jobs ->
                jobs.stream()
                    .filter(job -> isRestore(job, caller))
                    .map(JobAssessment::info)
                    .toList());
  }

  private static boolean isRestore(JobRecord job, Principal caller) {
    return BackupWorks.last(job).getRestore()
        && TenantActions.maySee(caller, BackupWorks.last(job).getTenant());
  }

  private Future<JobInfo> cancelRestore(Call<CancelRestore> call) {
    return restores(call.caller())
        .compose(
            restores -> {
              String jobId = call.request().job();
              if (restores.stream().noneMatch(job -> job.jobId().equals(jobId))) {
                throw ErrorCode.NOT_FOUND.error(
                    "there is no restore " + jobId + "; `quorate restore status` lists them");
              }
              CancelJobRequest cancel =
                  CancelJobRequest.newBuilder().setJobId(Long.parseUnsignedLong(jobId)).build();
              return begin(call, CatalogChange.newBuilder().setCancelJob(cancel));
            });
  }

  /** Fails when a backup has no such tenant. */
  private static int shardsOf(String source, BackupInfo backup) {
    int shards =
        backup.tenants().stream()
            .filter(tenant -> tenant.name().equals(source))
            .mapToInt(BackupInfo.Tenant::shards)
            .findFirst()
            .orElse(backup.shards());
    if (backup.group() != null) {
      throw QuorateException.invalid(
          "backup %s has only the keys of group %s: restore it in place"
              .formatted(backup.backupId(), backup.group()));
    }
    if (shards == 0) {
      throw QuorateException.invalid(
          "backup %s is of a whole cluster: name one of its tenants as source: %s"
              .formatted(
                  backup.backupId(),
                  backup.tenants().stream()
                      .map(BackupInfo.Tenant::name)
                      .limit(MAX_NAMED)
                      .collect(Collectors.joining(", "))));
    }
    return shards;
  }

  private Future<JobInfo> restore(Call<RestoreBackup> call) {
    RestoreBackup request = call.request();
    RestoreBackupRequest.Builder restore =
        RestoreBackupRequest.newBuilder()
            .setUntilMs(moment(request.at()))
            .setPrefix(ByteString.copyFromUtf8(Objects.requireNonNullElse(request.prefix(), "")));
    boolean isStaff = call.caller().isStaff();
    if (isStaff == (request.into() == null)) {
      throw QuorateException.invalid(
          isStaff
              ? "into: name the new tenant (`quorate restore start --into TENANT`)"
              : "omit 'into': the cluster names the new tenant");
    }
    return backup(call, request.backup())
        .compose(
            backup -> {
              String source =
                  isStaff && request.source() != null ? request.source() : backup.tenant();
              int shards = shardsOf(source, backup);
              restore.setBackupId(backup.backupId()).setSource(source).setByOwner(!isStaff);
              restore
                  .getTenantBuilder()
                  .setName(Objects.requireNonNullElse(request.into(), ""))
                  .setShards(Objects.requireNonNullElse(request.shards(), shards));
              return begin(call, CatalogChange.newBuilder().setRestoreBackup(restore));
            });
  }

  /** Whether the tenant has these rules of retention already, which staff may have set. */
  private boolean isKept(String tenant, BackupSchedule schedule) {
    return named(tenant)
        .map(TenantRecord::getBackupSchedule)
        .anyMatch(
            present ->
                present.getKeep() == schedule.getKeep()
                    && present.getKeepDays() == schedule.getKeepDays()
                    && present.getKeepWeeks() == schedule.getKeepWeeks()
                    && present.getKeepMonths() == schedule.getKeepMonths()
                    && present.getKeepWithinMs() == schedule.getKeepWithinMs());
  }

  /** All that the cluster's own bootstrap has made may be replaced, but no keys. */
  private Future<JobInfo> restoreCluster(Call<RestoreCluster> call) {
    RestoreBackupRequest.Builder restore =
        RestoreBackupRequest.newBuilder().setUntilMs(moment(call.request().at()));
    return views
        .get()
        .compose(
            view -> {
              view.groups().forEach(BackupActions::requireEmpty);
              return backup(call, call.request().backup());
            })
        .compose(
            backup -> {
              if (!backup.tenant().equals(Principal.SYSTEM_TENANT) || backup.group() != null) {
                throw QuorateException.invalid(
                    "backup %s is not of a whole cluster".formatted(backup.backupId()));
              }
              restore.setBackupId(backup.backupId());
              return begin(call, CatalogChange.newBuilder().setRestoreBackup(restore));
            });
  }

  /** Fails if a group has keys of tenants, or if that is not known. */
  private static void requireEmpty(GroupInfo group) {
    if (group.keys() > 0) {
      throw ErrorCode.CONFLICT.error("this cluster has keys: restore a cluster into a new one");
    }
    if (group.leader() == null || HealthState.isWithoutQuorum(group)) {
      throw ErrorCode.UNAVAILABLE.error(
          "group %s is unavailable and may have keys: retry when `quorate cluster health` is good"
              .formatted(group.groupId()));
    }
  }

  /** Of a restore, in Unix milliseconds; 0: that of the backup. */
  private static long moment(@Nullable String at) {
    if (at == null || at.equals("latest")) {
      return at == null ? 0 : Long.MAX_VALUE;
    }
    try {
      return Instant.parse(at).toEpochMilli();
    } catch (DateTimeException e) {
      throw ErrorCode.INVALID_ARGUMENT.error("invalid at: it must be like 2026-12-31T23:59:59Z", e);
    }
  }

  private Future<JobInfo> begin(Call<?> call, CatalogChange.Builder change) {
    return client.change(call.actor(), change).map(begun -> JobAssessment.info(begun.getJob()));
  }
}
