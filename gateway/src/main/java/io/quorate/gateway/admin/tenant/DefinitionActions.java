package io.quorate.gateway.admin.tenant;

import static io.quorate.gateway.admin.tenant.TenantActions.orNull;
import static java.util.Objects.requireNonNullElse;

import io.quorate.client.admin.BackupRequests.ScheduleBackups;
import io.quorate.client.admin.DefinitionRequests.AppliedDefinition;
import io.quorate.client.admin.DefinitionRequests.CurrentDefinition;
import io.quorate.client.admin.DefinitionRequests.GetDefinition;
import io.quorate.client.admin.DefinitionRequests.PutDefinition;
import io.quorate.client.admin.StorageQuota;
import io.quorate.client.admin.TenantDefinition;
import io.quorate.client.admin.TenantDefinition.CustomRole;
import io.quorate.client.admin.TenantDefinition.Schedule;
import io.quorate.client.admin.TenantDefinition.User;
import io.quorate.client.admin.VersionRuleInfo;
import io.quorate.gateway.admin.action.ActionRoutes;
import io.quorate.gateway.admin.action.ActionRoutes.Call;
import io.quorate.gateway.admin.backup.ScheduleActions;
import io.quorate.gateway.catalog.GrantRecords;
import io.quorate.gateway.problem.Problems;
import io.quorate.internal.v1.ApplyTenantRequest;
import io.quorate.internal.v1.BackupSchedule;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.ScheduleBackupsRequest;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.TenantState;
import io.quorate.internal.v1.UpdateTenantRequest;
import io.quorate.internal.v1.UserRecord;
import io.quorate.model.catalog.DefinitionTags;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.JobPriorities;
import io.quorate.model.catalog.VersionRuleRecords;
import io.quorate.model.secret.Passwords;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.time.TimeSpan;
import io.vertx.core.Future;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Actions on the definitions of tenants. The catalog's leader finds and makes the changes. */
public record DefinitionActions(TenantActions tenants, ScheduleActions schedules) {
  /** Matches no state. */
  private static final String NO_TAG = "\"\"";

  public void mount(ActionRoutes routes) {
    routes.serve(GetDefinition.class, this::get);
    routes.serve(PutDefinition.class, this::put);
  }

  private Future<CurrentDefinition> get(Call<GetDefinition> call) {
    return read(call, call.request().tenant()).map(DefinitionActions::current);
  }

  /** A dry run that declares nothing reads all parts at one revision. */
  private Future<TenantState> read(Call<?> call, String tenant) {
    ApplyTenantRequest.Builder nothing = request(call, tenant).setMustExist(true);
    return tenants
        .client()
        .dryRun(call.actor(), CatalogChange.newBuilder().setApplyTenant(nothing))
        .map(read -> read.getApplied().getBefore());
  }

  private Future<AppliedDefinition> put(Call<PutDefinition> call) {
    PutDefinition put = call.request();
    TenantDefinition wanted = put.definition();
    if (!wanted.name().equals(put.tenant())) {
      throw QuorateException.invalid("the definition's name differs from the tenant in the path");
    }
    ApplyTenantRequest.Builder request = request(call, put.tenant()).setPrune(put.prune());
    addSettings(wanted, request);
    List<VersionRuleInfo> rules = wanted.keepVersions();
    if (rules != null && !rules.isEmpty()) {
      FormatLevel.AUTHORS.require(tenants.catalogs().current(), "keep_versions");
      request.addAllVersionRules(VersionRuleRecords.records(rules));
    }
    request.setSetsVersionRules(rules != null);
    Schedule schedule = wanted.backupSchedule();
    if (schedule != null) {
      request.setBackups(backups(call, schedule));
    }
    request.setSetsRoles(wanted.roles() != null).setSetsUsers(wanted.users() != null);
    for (CustomRole role : requireNonNullElse(wanted.roles(), List.<CustomRole>of())) {
      request.addRolesBuilder().setName(role.name()).addAllGrants(GrantRecords.of(role.grants()));
    }
    List<User> users = requireNonNullElse(wanted.users(), List.of());
    users.stream()
        .filter(user -> Boolean.FALSE.equals(user.declaredDisabled()))
        .forEach(user -> request.addEnabledUsers(user.name()));
    // New users get a password that nobody learns, so no secret reaches a pipeline's log.
    Future<String> hash =
        put.dryRun() || users.stream().allMatch(User::serviceAccount)
            ? Future.succeededFuture("unused")
            : tenants.passwordHash().apply(Passwords.oneTime());
    return hash.compose(
            unknown -> {
              users.forEach(user ->
                  request
                      .addUsersBuilder()
                      .setUsername(user.name())
                      .addAllRoles(user.roles())
                      .setDisabled(user.disabled())
                      .setPasswordHash(user.serviceAccount() ? "" : unknown));
              return forAnyLeader(
                  call,
                  ActionRoutes.conditional(put.ifMatch(), put.ifNoneMatch())
                      .setApplyTenant(request));
            })
        .compose(change -> call.submit(tenants.client(), change))
        .map(CatalogChanged::getApplied)
        .map(applied ->
            new AppliedDefinition(
                applied.hasBefore() ? current(applied.getBefore()) : null,
                definition(applied.getAfter()),
                DefinitionTags.of(applied.getAfter())));
  }

  private Future<CatalogChange.Builder> forAnyLeader(
      Call<PutDefinition> call, CatalogChange.Builder change) {
    if (FormatLevel.ACCESS_CONTROL.isActiveIn(tenants.catalogs().current())
        || change.getApplyTenant().getUsersCount() == 0) {
      return Future.succeededFuture(change);
    }
    return read(call, call.request().tenant())
        .map(Optional::of)
        .recover(Problems.on(ErrorCode.NOT_FOUND, Future.succeededFuture(Optional.empty())))
        .map(current -> keepingDisabled(change, current));
  }

  /**
   * An older leader enables each listed user that the request does not disable. So this disables
   * the users that are disabled now, on the condition that the tenant is still as it was read.
   */
  static CatalogChange.Builder keepingDisabled(
      CatalogChange.Builder change, Optional<TenantState> current) {
    if (current.isEmpty()) {
      return change.setIfAbsent(true);
    }
    Set<String> kept =
        current.get().getUsersList().stream()
            .filter(UserRecord::getDisabled)
            .map(UserRecord::getUsername)
            .collect(Collectors.toCollection(HashSet::new));
    change.getApplyTenant().getEnabledUsersList().forEach(kept::remove);
    for (UserRecord.Builder user : change.getApplyTenantBuilder().getUsersBuilderList()) {
      user.setDisabled(user.getDisabled() || kept.contains(user.getUsername()));
    }
    return change.setIfMatch(
        DefinitionTags.matches(change.getIfMatch(), current)
            ? DefinitionTags.of(current.get())
            : NO_TAG);
  }

  private ApplyTenantRequest.Builder request(Call<?> call, String tenant) {
    ApplyTenantRequest.Builder request = ApplyTenantRequest.newBuilder();
    if (!call.caller().isStaff()) {
      request.setCallerTenantId(tenants.catalogs().tenantOf(call.caller(), tenant).getTenantId());
    }
    FormatLevel.SELF_SERVICE.require(tenants.catalogs().current(), "a tenant's definition");
    request.getTenantBuilder().setName(tenant);
    return request;
  }

  private void addSettings(TenantDefinition wanted, ApplyTenantRequest.Builder request) {
    UpdateTenantRequest.Builder settings = UpdateTenantRequest.newBuilder();
    if (wanted.rates() != null) {
      // An update would keep the rates that it omits.
      settings
          .getRatesBuilder()
          .setRequestsPerSecond(0)
          .setBytesPerSecond(0)
          .setConnections(0)
          .setWatches(0)
          .setLeases(0);
    }
    settings.mergeFrom(
        tenants
            .settings(wanted.historyWindow(), wanted.quota(), wanted.rates(), wanted.etcd())
            .build());
    request
        .setSetsGroups(wanted.allowedGroups() != null)
        .getTenantBuilder()
        .setShards(requireNonNullElse(wanted.shards(), 0))
        .addAllAllowedGroups(requireNonNullElse(wanted.allowedGroups(), List.<String>of()))
        .setSettings(settings);
  }

  private ScheduleBackupsRequest.Builder backups(Call<PutDefinition> call, Schedule wanted) {
    String tenant = call.request().tenant();
    ScheduleBackupsRequest.Builder request = ScheduleBackupsRequest.newBuilder().setTenant(tenant);
    if (wanted.equals(Schedule.NONE)) {
      return request;
    }
    String cron = wanted.cron();
    if (cron == null) {
      throw QuorateException.invalid(
          "definition.backup_schedule", "backup_schedule: 'cron' is missing");
    }
    ScheduleBackups schedule =
        new ScheduleBackups(
                tenant,
                cron,
                wanted.timeZone(),
                wanted.keep(),
                wanted.keepDays(),
                wanted.keepWeeks(),
                wanted.keepMonths(),
                wanted.trial(),
                wanted.keepWithin(),
                wanted.priority())
            .retaining(schedules.find(tenant).orElse(null));
    return request.setSchedule(
        schedules.permitted(new Call<>(schedule, call.caller(), call.actor())));
  }

  private static CurrentDefinition current(TenantState state) {
    return new CurrentDefinition(definition(state), DefinitionTags.of(state));
  }

  private static TenantDefinition definition(TenantState state) {
    TenantRecord tenant = state.getTenant();
    Schedule schedule = schedule(tenant.getBackupSchedule());
    List<User> users =
        state.getUsersList().stream()
            .map(user ->
                new User(
                    user.getUsername(),
                    user.getRolesList(),
                    user.getPasswordHash().isEmpty(),
                    user.getDisabled()))
            .toList();
    if (tenant.getShards() == 0) {
      return new TenantDefinition(
          tenant.getName(), null, null, null, null, null, null, schedule, null, users);
    }
    var quota = tenant.getStorageQuota();
    return new TenantDefinition(
        tenant.getName(),
        tenant.getShards(),
        tenant.getAllowedGroupsCount() == 0 ? null : tenant.getAllowedGroupsList(),
        tenant.getShards() == 1 ? tenant.getEtcd() : null,
        tenant.getHistoryWindowMs() == 0
            ? TenantDefinition.DEFAULT_WINDOW
            : TimeSpan.text(tenant.getHistoryWindowMs()),
        new StorageQuota(
            orNull(quota.getMaxBytes()),
            orNull(quota.getMaxKeys()),
            orNull(quota.getWarnPercent())),
        TenantActions.rates(tenant),
        schedule,
        state.getRolesList().stream()
            .map(role -> new CustomRole(role.getName(), GrantRecords.grantsOf(role)))
            .toList(),
        users,
        tenant.getVersionRulesCount() == 0 ? null : VersionRuleRecords.infos(tenant));
  }

  private static Schedule schedule(BackupSchedule set) {
    return set.getCron().isEmpty()
        ? Schedule.NONE
        : new Schedule(
            set.getCron(),
            set.getTimeZone(),
            set.getKeep(),
            orNull(set.getKeepDays()),
            orNull(set.getKeepWeeks()),
            orNull(set.getKeepMonths()),
            set.getKeepWithinMs() == 0 ? null : TimeSpan.text(set.getKeepWithinMs()),
            set.getTrial(),
            JobPriorities.name(set.getPriority()));
  }
}
