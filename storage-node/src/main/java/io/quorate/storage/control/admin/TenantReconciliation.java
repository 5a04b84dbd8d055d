package io.quorate.storage.control.admin;

import static io.quorate.storage.control.admin.transaction.AdminErrors.conflict;

import io.quorate.internal.v1.ApplyTenantRequest;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.ChangeVersionRuleRequest;
import io.quorate.internal.v1.CreateTenantRequest;
import io.quorate.internal.v1.CreateUserRequest;
import io.quorate.internal.v1.DeleteRoleRequest;
import io.quorate.internal.v1.DeleteUserRequest;
import io.quorate.internal.v1.IdentityChange;
import io.quorate.internal.v1.PutRoleRequest;
import io.quorate.internal.v1.RoleRecord;
import io.quorate.internal.v1.TenantApplied;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.TenantState;
import io.quorate.internal.v1.UpdateUserRequest;
import io.quorate.internal.v1.UserRecord;
import io.quorate.internal.v1.VersionRule;
import io.quorate.model.access.Principal;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.DefinitionTags;
import io.quorate.model.catalog.TenantDirectory;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.cluster.catalog.CatalogRecord;
import io.quorate.storage.control.admin.access.UserChanges;
import io.quorate.storage.control.admin.tenant.DeclaredState;
import io.quorate.storage.control.admin.tenant.VersionRuleChanges;
import io.quorate.storage.control.admin.transaction.AdminErrors;
import io.quorate.storage.control.admin.transaction.AuditLog;
import io.quorate.storage.control.admin.transaction.CatalogReader;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import io.quorate.storage.data.command.Command.CatalogUpdate;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Makes a tenant match a definition. Each difference becomes an ordinary change, with that change's
 * rules and audit line, and all of them commit in one transaction. An error names the part that it
 * concerns as its field, by which the CLI finds the line of its file. Pure.
 */
final class TenantReconciliation {
  // These bound the size of the log entry, and the time for which other changes wait.
  private static final int MAX_CHANGES = 500;
  private static final int MAX_WRITES = 10_000;
  private static final int MAX_LISTED = 200_000;

  private static final Part WHOLE = new Part("definition", "");
  private static final Part USERS = Part.section("users");

  /**
   * A part of the definition.
   *
   * @param label begins the messages about the part; older versions of the CLI parse it
   */
  private record Part(String field, String label) {
    static Part section(String name) {
      return new Part("definition." + name, name + ": ");
    }

    static Part item(String kind, String name) {
      return new Part("definition." + kind + "s[" + name + "]", kind + " " + name + ": ");
    }

    Part deleting(String name) {
      return new Part(field, label + "can't delete " + name + ": ");
    }

    QuorateException locate(QuorateException error) {
      return error.prefixed(label).withField(field);
    }

    QuorateException conflict(String detail) {
      return locate(AdminErrors.conflict(detail));
    }
  }

  private final CatalogChange change;
  private final ApplyTenantRequest wanted;
  private final String name;
  private final CatalogTransaction catalog;
  private final Administration rules;
  private int changes;
  private int writes;
  private int listed;

  TenantReconciliation(CatalogChange change, CatalogTransaction catalog, Administration rules) {
    this.change = change;
    this.wanted = change.getApplyTenant();
    this.name = wanted.getTenant().getName();
    this.catalog = catalog;
    this.rules = rules;
  }

  TenantApplied run() {
    catalog.describe("tenant.apply", "tenant/" + name).setTenant(name);
    Optional<TenantState> before = find().map(tenant -> DeclaredState.read(tenant, catalog));
    if (before.isEmpty()) {
      include(WHOLE, plan().setCreateTenant(wanted.getTenant()));
    } else {
      updateSettings(before.get().getTenant());
    }
    TenantState current = before.orElse(TenantState.getDefaultInstance());
    putRoles(current);
    putUsers(current);
    putVersionRules(current.getTenant().getVersionRulesList());
    if (wanted.getPrune()) {
      prune(current);
    }
    if (wanted.getBackups().hasSchedule() || (wanted.hasBackups() && wanted.getPrune())) {
      includeIfChanged(
          Part.section("backup_schedule"), plan().setScheduleBackups(wanted.getBackups()));
    }
    TenantState after = DeclaredState.read(catalog.tenant(name), catalog);
    if (changes > 0) {
      DefinitionTags.require(change, before);
    }
    // New users have no password yet, so the rule that an owner must remain is not enough.
    if (isManagedByCaller(current) && !isManagedByCaller(after)) {
      throw USERS.conflict(
          "this would delete, disable or demote your own user %s; keep it in the list, or let another user apply this"
              .formatted(catalog.actor().getSubject()));
    }
    if (name.equals(Principal.SYSTEM_TENANT)
        && !admins(current).isEmpty()
        && Collections.disjoint(admins(current), admins(after))) {
      throw USERS.conflict(
          "one of the current administrators must remain until a new one has a password");
    }
    catalog.audit().setAction(AuditLog.NO_LINE);
    TenantApplied.Builder applied = TenantApplied.newBuilder().setAfter(after);
    before.ifPresent(applied::setBefore);
    return applied.build();
  }

  private Optional<TenantRecord> find() {
    int callerId = wanted.getCallerTenantId();
    Optional<TenantRecord> found =
        catalog
            .findTenant(name)
            .filter(tenant -> callerId == 0 || callerId == tenant.getTenantId());
    if (found.isEmpty() && (callerId != 0 || wanted.getMustExist())) {
      throw AdminErrors.notFound("there is no such tenant");
    }
    if (found.filter(tenant -> tenant.getRemoveAtMs() > 0).isPresent()) {
      throw conflict("the tenant is deleted; undelete it, or remove its definition");
    }
    return found;
  }

  private void updateSettings(TenantRecord current) {
    CreateTenantRequest tenant = wanted.getTenant();
    if (tenant.getShards() != 0 && tenant.getShards() != current.getShards()) {
      throw Part.section("shards")
          .conflict("the tenant has %s, which can't be changed".formatted(current.getShards()));
    }
    if (wanted.getSetsGroups()
        && !Set.copyOf(tenant.getAllowedGroupsList())
            .equals(Set.copyOf(current.getAllowedGroupsList()))) {
      throw Part.section("allowed_groups")
          .conflict(
              "the tenant has %s; only quorate tenant move changes them"
                  .formatted(current.getAllowedGroupsList()));
    }
    includeIfChanged(WHOLE, plan().setUpdateTenant(tenant.getSettings().toBuilder().setName(name)));
    if (changes > 0 && wanted.getCallerTenantId() != 0) {
      throw ErrorCode.PERMISSION_DENIED.error(
          "only operators can change quota, rates, history_window and etcd; leave them out, or use their current values");
    }
  }

  private void putRoles(TenantState current) {
    for (RoleRecord role : wanted.getRolesList()) {
      if (!current.getRolesList().contains(role)) {
        include(
            Part.item("role", role.getName()),
            plan()
                .setPutRole(
                    PutRoleRequest.newBuilder()
                        .setTenant(name)
                        .setTenantId(catalog.tenant(name).getTenantId())
                        .setName(role.getName())
                        .addAllGrants(role.getGrantsList())
                        .setMayBeEmpty(true)
                        .setIsNew(lacks(current.getRolesList(), role))));
      }
    }
  }

  private static boolean lacks(List<RoleRecord> roles, RoleRecord role) {
    return roles.stream().noneMatch(other -> other.getName().equals(role.getName()));
  }

  /**
   * A disabled user stays so unless the request enables it by name. Owners come first, so that the
   * tenant has one after every step.
   */
  private void putUsers(TenantState current) {
    Map<String, UserRecord> existing = byName(current.getUsersList());
    Set<String> enabled = Set.copyOf(wanted.getEnabledUsersList());
    wanted.getUsersList().stream()
        .map(user ->
            existing.getOrDefault(user.getUsername(), user).getDisabled()
                    && !enabled.contains(user.getUsername())
                ? user.toBuilder().setDisabled(true).build()
                : user)
        .sorted(Comparator.comparing(user -> !UserChanges.managesUsers(user)))
        .forEach(user -> putUser(user, existing.get(user.getUsername())));
  }

  private void putUser(UserRecord user, @Nullable UserRecord current) {
    Part part = Part.item("user", user.getUsername());
    if (current == null) {
      CreateUserRequest.Builder create =
          CreateUserRequest.newBuilder()
              .setUsername(user.getUsername())
              .addAllRoles(user.getRolesList())
              .setPasswordHash(user.getPasswordHash())
              .setOneTime(true);
      include(part, IdentityChange.newBuilder().setCreateUser(create));
    } else if (current.getPasswordHash().isEmpty() != user.getPasswordHash().isEmpty()) {
      throw part.conflict(
          "service_account is %s, which can't be changed; correct it, or delete the user first"
              .formatted(current.getPasswordHash().isEmpty()));
    }
    if (current == null ? user.getDisabled() : !current.equals(DeclaredState.of(user))) {
      UpdateUserRequest.Builder update =
          UpdateUserRequest.newBuilder()
              .setUsername(user.getUsername())
              .setDisabled(user.getDisabled());
      update.getRolesBuilder().addAllNames(user.getRolesList());
      include(part, IdentityChange.newBuilder().setUpdateUser(update));
    }
  }

  /** Removals come first, so that the tenant is within its limits after every step. */
  private void putVersionRules(List<VersionRule> current) {
    Part part = Part.section("keep_versions");
    List<VersionRule> declared = wanted.getVersionRulesList();
    for (VersionRule rule :
        wanted.getPrune() && wanted.getSetsVersionRules() ? current : List.<VersionRule>of()) {
      if (VersionRuleChanges.find(declared, rule.getPrefix()).isEmpty()) {
        include(part, plan().setChangeVersionRule(changeOf(rule)));
      }
    }
    for (VersionRule rule : declared) {
      if (!current.contains(rule)) {
        include(part, plan().setChangeVersionRule(changeOf(rule).setVersions(rule.getVersions())));
      }
    }
  }

  private ChangeVersionRuleRequest.Builder changeOf(VersionRule rule) {
    return ChangeVersionRuleRequest.newBuilder()
        .setTenant(name)
        .setTenantId(catalog.tenant(name).getTenantId())
        .setPrefix(rule.getPrefix());
  }

  private void prune(TenantState current) {
    Map<String, UserRecord> listed = byName(wanted.getUsersList());
    for (UserRecord user : current.getUsersList()) {
      if (wanted.getSetsUsers() && !listed.containsKey(user.getUsername())) {
        var delete = DeleteUserRequest.newBuilder().setUsername(user.getUsername());
        include(
            USERS.deleting(user.getUsername()), IdentityChange.newBuilder().setDeleteUser(delete));
      }
    }
    for (RoleRecord role : current.getRolesList()) {
      if (wanted.getSetsRoles() && lacks(wanted.getRolesList(), role)) {
        include(
            Part.section("roles").deleting(role.getName()),
            plan()
                .setDeleteRole(
                    DeleteRoleRequest.newBuilder()
                        .setTenant(name)
                        .setTenantId(catalog.tenant(name).getTenantId())
                        .setName(role.getName())));
      }
    }
  }

  private static Map<String, UserRecord> byName(List<UserRecord> users) {
    return users.stream().collect(Collectors.toMap(UserRecord::getUsername, user -> user));
  }

  private boolean isManagedByCaller(TenantState state) {
    return catalog.actor().getTenant().equals(name)
        && state.getUsersList().stream()
            .anyMatch(user ->
                user.getUsername().equals(catalog.actor().getSubject())
                    && UserChanges.managesUsers(user));
  }

  private static List<String> admins(TenantState state) {
    return state.getUsersList().stream()
        .filter(UserChanges::isOwner)
        .map(UserRecord::getUsername)
        .toList();
  }

  private CatalogChange.Builder plan() {
    return CatalogChange.newBuilder().setActor(change.getActor());
  }

  private void includeIfChanged(Part part, CatalogChange.Builder step) {
    if (!DeclaredState.of(decide(part, step).answer().getTenant())
        .equals(DeclaredState.of(catalog.tenant(name)))) {
      include(part, step);
    }
  }

  private void include(Part part, CatalogChange.Builder step) {
    AdminErrors.checkArgument(
        ++changes <= MAX_CHANGES,
        "the definition needs more than " + MAX_CHANGES + " changes; apply it in several steps");
    CatalogUpdate planned = decide(part, step).transaction();
    writes += planned.mutations().size();
    AdminErrors.checkArgument(
        writes <= MAX_WRITES && listed <= MAX_LISTED,
        "the changes affect too many users and sessions; apply them in several steps");
    catalog.include(planned);
  }

  private void include(Part part, IdentityChange.Builder step) {
    include(part, plan().setIdentity(step.setTenant(name)));
  }

  private Administration.Decision decide(Part part, CatalogChange.Builder step) {
    Administration.Decision decision = rules.decide(new StepReader(), step.build(), catalog.time());
    if (decision.refusal().isPresent()) {
      throw part.locate(decision.refusal().get());
    }
    return decision;
  }

  /**
   * Counts what the steps read. They list revocations only to evict old ones, which the next
   * sign-in does.
   */
  private final class StepReader implements CatalogReader {
    @Override
    public Optional<TenantDirectory> directory() {
      return catalog.result().directory();
    }

    @Override
    public Optional<CatalogRecord> get(String key) {
      return catalog.result().get(key);
    }

    @Override
    public List<CatalogRecord> list(String prefix, String after, int limit) {
      List<CatalogRecord> records =
          prefix.equals(CatalogKeys.REVOCATIONS)
              ? List.of()
              : catalog.result().list(prefix, after, limit);
      listed += records.size();
      return records;
    }
  }
}
