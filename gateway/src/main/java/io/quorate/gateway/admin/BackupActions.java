package io.quorate.gateway.admin;

import io.quorate.client.admin.BackupInfo;
import io.quorate.client.admin.BackupRequests.AdoptBackupStore;
import io.quorate.client.admin.BackupRequests.CreateBackup;
import io.quorate.client.admin.BackupRequests.CreateGroupBackup;
import io.quorate.client.admin.BackupRequests.DeleteBackup;
import io.quorate.client.admin.BackupRequests.GetBackup;
import io.quorate.client.admin.BackupRequests.ListBackupSchedules;
import io.quorate.client.admin.BackupRequests.ListBackups;
import io.quorate.client.admin.BackupRequests.ScheduleBackups;
import io.quorate.client.admin.BackupRequests.UnscheduleBackups;
import io.quorate.client.admin.BackupRequests.VerifyBackup;
import io.quorate.client.admin.BackupScheduleInfo;
import io.quorate.client.admin.BackupStoreInfo;
import io.quorate.client.admin.JobInfo;
import io.quorate.gateway.admin.ActionRoutes.Call;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.internal.v1.AdoptBackupStoreRequest;
import io.quorate.internal.v1.BackupSchedule;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.CreateBackupRequest;
import io.quorate.internal.v1.JobPriority;
import io.quorate.internal.v1.ScheduleBackupsRequest;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.proto.auth.Principal;
import io.quorate.proto.catalog.DefinitionTags;
import io.quorate.proto.catalog.FormatLevel;
import io.quorate.proto.catalog.JobPriorities;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.job.Job;
import io.quorate.proto.rpc.Methods;
import io.quorate.proto.time.TimeSpan;
import io.quorate.proto.time.Timestamps;
import io.vertx.core.Future;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Actions on backups, which nodes keep in their backup store, and on their schedules. */
record BackupActions(CatalogSource catalogs, CatalogClient client) {
  private static final int DEFAULT_KEEP = 7;

  /** Limit for owners on the number of manual backups, and on each keep count of a schedule. */
  private static final int MAX_OWNED = 30;

  void mount(ActionRoutes routes) {
    routes.serve(CreateBackup.class, this::create);
    routes.serve(
        CreateGroupBackup.class,
        call -> createOfGroup(call, call.request().group(), call.request().priority()));
    routes.serve(ListBackups.class, call -> list(call.caller()));
    routes.serve(GetBackup.class, call -> find(call, call.request().backup()));
    routes.serve(
        VerifyBackup.class,
        call ->
            find(call, call.request().backup())
                .compose(found -> client.backups(Methods.NODE_VERIFY_BACKUP, found.backupId()))
                .map(found -> found.get(0)));
    routes.serve(DeleteBackup.class, this::delete);
    routes.serve(AdoptBackupStore.class, this::adoptStore);
    routes.serve(
        ListBackupSchedules.class, call -> Future.succeededFuture(schedules(call.caller())));
    routes.serve(ScheduleBackups.class, this::putSchedule);
    routes.serve(
        UnscheduleBackups.class,
        call ->
            schedule(call, CatalogChange.newBuilder(), call.request().tenant(), null).mapEmpty());
  }

  Future<List<BackupInfo>> list(Principal caller) {
    return client
        .backups(Methods.NODE_LIST_BACKUPS, "", caller.isStaff() ? "" : caller.tenant())
        .map(all -> all.stream().filter(backup -> isOf(caller, backup)).toList());
  }

  private Future<BackupInfo> delete(Call<DeleteBackup> call) {
    String backupId = call.request().backup();
    // The owner of a damaged backup is unknown, so staff skip the lookup.
    Future<?> mayDelete = call.caller().isStaff() ? Future.succeededFuture() : find(call, backupId);
    return mayDelete
        .compose(may -> client.backups(Methods.NODE_DELETE_BACKUP, backupId))
        .map(found -> found.get(0));
  }

  private Future<BackupStoreInfo> adoptStore(Call<AdoptBackupStore> call) {
    return client
        .change(
            call.actor(),
            CatalogChange.newBuilder()
                .setAdoptBackupStore(AdoptBackupStoreRequest.getDefaultInstance()))
        .map(CatalogChanged::getBackupStore)
        .map(store -> new BackupStoreInfo(store.getStoreId(), store.getLocation()));
  }

  private List<BackupScheduleInfo> schedules(Principal caller) {
    return catalogs.current().getTenantsList().stream()
        .filter(TenantRecord::hasBackupSchedule)
        .filter(tenant -> caller.isStaff() || tenant.getTenantId() == caller.tenantId())
        .map(BackupActions::schedule)
        .toList();
  }

  private Future<BackupScheduleInfo> putSchedule(Call<ScheduleBackups> call) {
    ScheduleBackups request = call.request();
    if (request.ifMatch() != null || request.ifNoneMatch() != null) {
      // An older leader would ignore the condition.
      FormatLevel.ACCESS_CONTROL.require(catalogs.current(), "a conditional change of a schedule");
    }
    return schedule(
        call,
        DefinitionActions.conditional(request.ifMatch(), request.ifNoneMatch()),
        request.tenant(),
        permitted(call));
  }

  /** The requested schedule, if the caller may set it. */
  BackupSchedule permitted(Call<ScheduleBackups> call) {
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
    // An owner may keep a priority that staff have set.
    if (current(call.request().tenant())
        .noneMatch(set -> set.getPriority() == schedule.getPriority())) {
      var unused = priority(call, call.request().priority());
    }
    return schedule;
  }

  /**
   * Whether the caller may see the backup. Compares cluster and tenant ids, since tenant names are
   * reused, also by other clusters that share the store. A deleted tenant's tokens have yet to
   * expire, and must not reach what may be the only copy of its keys.
   */
  private boolean isOf(Principal caller, BackupInfo backup) {
    return caller.isStaff()
        || (backup.clusterId().equals(catalogs.current().getCluster().getClusterId())
            && catalogs
                .tenant(caller.tenantId())
                .filter(own -> own.getRemoveAtMs() == 0)
                .isPresent()
            && backup.tenant().equals(caller.tenant())
            && !backup.tenants().isEmpty()
            && backup.tenants().stream()
                .allMatch(tenant -> tenant.tenantId() == caller.tenantId()));
  }

  /** Looks up a backup. To an owner, another tenant's backup is reported as not found. */
  Future<BackupInfo> find(Call<?> call, String backupId) {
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
        .setPriority(JobPriorities.parse(request.priority()))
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
      Call<?> call,
      CatalogChange.Builder change,
      String tenant,
      @Nullable BackupSchedule schedule) {
    ScheduleBackupsRequest.Builder request =
        ScheduleBackupsRequest.newBuilder()
            .setTenant(catalogs.tenantOf(call.caller(), tenant).getName());
    if (schedule != null) {
      request.setSchedule(schedule);
    }
    return client
        .change(call.actor(), change.setScheduleBackups(request))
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
        schedule.getKeepWithinMs() == 0 ? null : TimeSpan.text(schedule.getKeepWithinMs()),
        "",
        JobPriorities.name(schedule.getPriority()),
        DefinitionTags.of(DefinitionTags.settings(schedule)));
  }

  private Future<JobInfo> create(Call<CreateBackup> call) {
    TenantRecord tenant = catalogs.tenantOf(call.caller(), call.request().tenant());
    String group = call.request().group();
    if (group != null) {
      if (tenant.getShards() > 0) {
        throw QuorateException.invalid(
            "group", "invalid group: a group backup covers all tenants; set tenant to 'system'");
      }
      return createOfGroup(call, group, call.request().priority());
    }
    JobPriority priority = priority(call, call.request().priority());
    return requireBelowLimit(call.caller())
        .compose(
            isBelow ->
                backUp(
                    call,
                    CreateBackupRequest.newBuilder()
                        .setTenant(tenant.getName())
                        .setPriority(priority)));
  }

  private Future<JobInfo> backUp(Call<?> call, CreateBackupRequest.Builder create) {
    return begin(call, CatalogChange.newBuilder().setCreateBackup(create));
  }

  /** Backs up a group. An older node ignores the group field, and fails to find a tenant. */
  private Future<JobInfo> createOfGroup(Call<?> call, String group, @Nullable String priority) {
    return backUp(
        call,
        CreateBackupRequest.newBuilder().setGroup(group).setPriority(priority(call, priority)));
  }

  /** Parses a requested priority. Owners can't choose high, which slows down other tenants. */
  static JobPriority priority(Call<?> call, @Nullable String name) {
    JobPriority priority = JobPriorities.parse(name);
    if (priority == JobPriority.JOB_PRIORITY_HIGH && !call.caller().isStaff()) {
      throw QuorateException.invalid("priority", "invalid priority: only staff can choose high");
    }
    return priority;
  }

  /** Fails for an owner whose tenant has reached the limit on manual backups. */
  Future<?> requireBelowLimit(Principal caller) {
    if (caller.isStaff()) {
      return Future.succeededFuture();
    }
    return list(caller)
        .map(
            all -> {
              long own = all.stream().filter(backup -> !backup.scheduled()).count();
              if (own >= MAX_OWNED) {
                throw ErrorCode.CONFLICT.error(
                    "backup limit reached: your tenant has %s manual backups; delete one first"
                        .formatted(own));
              }
              return own;
            });
  }

  private Stream<BackupSchedule> current(String tenant) {
    return catalogs.tenants().find(tenant).stream().map(TenantRecord::getBackupSchedule);
  }

  /** Whether the tenant already has these retention rules, which staff may have set. */
  private boolean isKept(String tenant, BackupSchedule schedule) {
    return current(tenant)
        .anyMatch(
            present ->
                present.getKeep() == schedule.getKeep()
                    && present.getKeepDays() == schedule.getKeepDays()
                    && present.getKeepWeeks() == schedule.getKeepWeeks()
                    && present.getKeepMonths() == schedule.getKeepMonths()
                    && present.getKeepWithinMs() == schedule.getKeepWithinMs());
  }

  Future<JobInfo> begin(Call<?> call, CatalogChange.Builder change) {
    return client.change(call.actor(), change).map(begun -> Job.of(begun.getJob()).info());
  }
}
