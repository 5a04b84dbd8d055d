package io.quorate.gateway.admin.backup;

import io.quorate.client.admin.BackupRequests.ListBackupSchedules;
import io.quorate.client.admin.BackupRequests.ScheduleBackups;
import io.quorate.client.admin.BackupRequests.UnscheduleBackups;
import io.quorate.client.admin.BackupScheduleInfo;
import io.quorate.gateway.admin.action.ActionRoutes;
import io.quorate.gateway.admin.action.ActionRoutes.Call;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.internal.v1.BackupSchedule;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.ScheduleBackupsRequest;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.proto.access.Principal;
import io.quorate.proto.catalog.DefinitionTags;
import io.quorate.proto.catalog.FormatLevel;
import io.quorate.proto.catalog.JobPriorities;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.time.TimeSpan;
import io.quorate.proto.time.Timestamps;
import io.vertx.core.Future;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Actions on the schedules of backups. */
public record ScheduleActions(CatalogSource catalogs, CatalogClient client) {
  private static final int DEFAULT_KEEP = 7;

  public void mount(ActionRoutes routes) {
    routes.serve(
        ListBackupSchedules.class, call -> Future.succeededFuture(schedules(call.caller())));
    routes.serve(ScheduleBackups.class, this::putSchedule);
    routes.serve(
        UnscheduleBackups.class,
        call ->
            schedule(call, CatalogChange.newBuilder(), call.request().tenant(), null).mapEmpty());
  }

  private List<BackupScheduleInfo> schedules(Principal caller) {
    return catalogs.current().getTenantsList().stream()
        .filter(TenantRecord::hasBackupSchedule)
        .filter(tenant -> caller.isStaff() || tenant.getTenantId() == caller.tenantId())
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
          "owners can set each keep count to at most %s; only staff can set keep_within"
              .formatted(BackupActions.MAX_OWNED));
    }
    // An owner may keep a priority that staff have set.
    if (current(call.request().tenant())
        .noneMatch(set -> set.getPriority() == schedule.getPriority())) {
      var unused = BackupActions.priority(call, call.request().priority());
    }
    return schedule;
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
}
