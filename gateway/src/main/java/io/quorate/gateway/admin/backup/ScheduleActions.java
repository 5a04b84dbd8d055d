package io.quorate.gateway.admin.backup;

import io.quorate.client.admin.BackupRequests.ListBackupSchedules;
import io.quorate.client.admin.BackupRequests.ScheduleBackups;
import io.quorate.client.admin.BackupRequests.ScheduleGroupBackups;
import io.quorate.client.admin.BackupRequests.UnscheduleBackups;
import io.quorate.client.admin.BackupRequests.UnscheduleGroupBackups;
import io.quorate.client.admin.BackupScheduleInfo;
import io.quorate.gateway.admin.action.ActionRoutes;
import io.quorate.gateway.admin.action.ActionRoutes.Call;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.internal.v1.BackupSchedule;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.ScheduleBackupsRequest;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.access.Principal;
import io.quorate.model.backup.ScheduledSubject;
import io.quorate.model.catalog.DefinitionTags;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.JobPriorities;
import io.quorate.model.catalog.Memberships;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.time.TimeSpan;
import io.quorate.proto.time.Timestamps;
import io.vertx.core.Future;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Actions on the schedules of backups. */
public record ScheduleActions(CatalogSource catalogs, CatalogClient client) {
  private static final int DEFAULT_KEEP = 7;

  public void mount(ActionRoutes routes) {
    routes.serve(
        ListBackupSchedules.class, call -> Future.succeededFuture(schedules(call.caller())));
    routes.serve(ScheduleGroupBackups.class, this::putGroupSchedule);
    routes.serve(
        UnscheduleGroupBackups.class,
        call -> scheduleGroup(call, CatalogChange.newBuilder(), call.request().group()).mapEmpty());
    routes.serve(ScheduleBackups.class, this::putSchedule);
    routes.serve(
        UnscheduleBackups.class,
        call ->
            schedule(call, CatalogChange.newBuilder(), call.request().tenant(), null).mapEmpty());
  }

  private List<BackupScheduleInfo> schedules(Principal caller) {
    return ScheduledSubject.all(catalogs.current())
        .filter(one -> caller.isStaff() || one.tenant().getTenantId() == caller.tenantId())
        .map(ScheduleActions::schedule)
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
        ActionRoutes.conditional(request.ifMatch(), request.ifNoneMatch()),
        request.tenant(),
        permitted(call));
  }

  private Future<BackupScheduleInfo> putGroupSchedule(Call<ScheduleGroupBackups> call) {
    ScheduleGroupBackups request = call.request();
    ScheduleBackups settings =
        new ScheduleBackups(
            Principal.SYSTEM_TENANT,
            request.cron(),
            request.timeZone(),
            request.keep(),
            request.keepDays(),
            request.keepWeeks(),
            request.keepMonths(),
            request.trial(),
            request.keepWithin(),
            request.priority());
    CatalogChange.Builder change =
        ActionRoutes.conditional(request.ifMatch(), request.ifNoneMatch());
    change.getScheduleBackupsBuilder().setSchedule(schedule(settings));
    return scheduleGroup(call, change, request.group());
  }

  private Future<BackupScheduleInfo> scheduleGroup(
      Call<?> call, CatalogChange.Builder change, String group) {
    // An older leader would look for a tenant.
    FormatLevel.LONG_RUNNING.require(catalogs.current(), "a group's backup schedule");
    change.getScheduleBackupsBuilder().setGroup(group);
    return client
        .change(call.actor(), change)
        .map(changed -> schedule(ScheduledSubject.of(changed.getGroup())));
  }

  /** A tenant's schedule, if it has one. */
  public Optional<BackupScheduleInfo> find(String tenant) {
    return catalogs
        .tenants()
        .find(tenant)
        .filter(TenantRecord::hasBackupSchedule)
        .map(found -> schedule(new ScheduledSubject(found, "", found.getBackupSchedule())));
  }

  /** The requested schedule, if the caller may set it. */
  public BackupSchedule permitted(Call<ScheduleBackups> call) {
    BackupSchedule schedule = schedule(call.request());
    int most =
        Math.max(
            Math.max(schedule.getKeep(), schedule.getKeepDays()),
            Math.max(schedule.getKeepWeeks(), schedule.getKeepMonths()));
    // keep_within puts no bound on the number of backups.
    if (!call.caller().isStaff()
        && (most > BackupActions.MAX_OWNED || schedule.getKeepWithinMs() > 0)
        && !isKept(call.request().tenant(), schedule)) {
      throw QuorateException.invalid(
          "owners can set each keep count to at most %s; only operators can set keep_within"
              .formatted(BackupActions.MAX_OWNED));
    }
    // An owner may keep a priority that staff have set.
    if (current(call.request().tenant())
        .noneMatch(set -> set.getPriority() == schedule.getPriority())) {
      var _ = BackupActions.priority(call, call.request().priority());
    }
    return schedule;
  }

  private static BackupSchedule schedule(ScheduleBackups request) {
    return BackupSchedule.newBuilder()
        .setCron(request.cron())
        .setPriority(JobPriorities.parse(request.priority()))
        .setTimeZone(Objects.requireNonNullElse(request.timeZone(), "UTC"))
        .setKeep(Objects.requireNonNullElse(request.keep(), DEFAULT_KEEP))
        .setKeepDays(
            Objects.requireNonNullElse(
                request.keepDays(), request.keep() == null ? ScheduleBackups.DEFAULT_KEEP_DAYS : 0))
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
    if (call.caller().isStaff()
        && catalogs.tenants().find(tenant).isEmpty()
        && Memberships.group(catalogs.current(), tenant).isPresent()) {
      throw ErrorCode.NOT_FOUND.error(
          "%s is a group, not a tenant: use --group %1$s, or /admin/v1/groups/%1$s/backup-schedule"
              .formatted(tenant));
    }
    ScheduleBackupsRequest.Builder request =
        ScheduleBackupsRequest.newBuilder()
            .setTenant(catalogs.tenantOf(call.caller(), tenant).getName());
    if (schedule != null) {
      request.setSchedule(schedule);
    }
    return client
        .change(call.actor(), change.setScheduleBackups(request))
        .map(CatalogChanged::getTenant)
        .map(changed -> schedule(new ScheduledSubject(changed, "", changed.getBackupSchedule())));
  }

  private static BackupScheduleInfo schedule(ScheduledSubject subject) {
    BackupSchedule schedule = subject.schedule();
    return new BackupScheduleInfo(
        subject.tenant().getName(),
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
        DefinitionTags.of(DefinitionTags.settings(schedule)),
        subject.group().isEmpty() ? null : subject.group());
  }

  private Stream<BackupSchedule> current(String tenant) {
    return catalogs.tenants().find(tenant).stream().map(TenantRecord::getBackupSchedule);
  }

  /** Whether the tenant already has these retention rules, which staff may have set. */
  private boolean isKept(String tenant, BackupSchedule schedule) {
    return current(tenant)
        .anyMatch(present ->
            present.getKeep() == schedule.getKeep()
                && present.getKeepDays() == schedule.getKeepDays()
                && present.getKeepWeeks() == schedule.getKeepWeeks()
                && present.getKeepMonths() == schedule.getKeepMonths()
                && present.getKeepWithinMs() == schedule.getKeepWithinMs());
  }
}
