package io.quorate.cli.apply;

import static io.quorate.cli.ExpectedError.emptyIf;

import io.quorate.client.QuorateClient;
import io.quorate.client.admin.ApiKeyInfo;
import io.quorate.client.admin.DefinitionRequests.CurrentDefinition;
import io.quorate.client.admin.DefinitionRequests.GetDefinition;
import io.quorate.client.admin.DefinitionRequests.PutDefinition;
import io.quorate.client.admin.TenantDefinition;
import io.quorate.client.admin.TenantDefinition.CustomRole;
import io.quorate.client.admin.TenantDefinition.Schedule;
import io.quorate.client.admin.TenantDefinition.User;
import io.quorate.proto.admin.ApiJson;
import io.quorate.proto.error.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the change of one tenant, which the cluster checks in a dry run. */
record TenantPlanner(QuorateClient client, boolean prunes, Consumer<String> notes) {
  // What one request can hold.
  private static final int MAX_USERS = 1_000;
  private static final int MAX_BYTES = 63 << 10;

  /**
   * A tenant's change.
   *
   * @param before null if the tenant is created
   * @param keys the API keys of the tenant, if the change can affect any
   * @param request conditional on the state that was read
   */
  record TenantChange(
      @Nullable TenantDefinition before,
      TenantDefinition after,
      List<ApiKeyInfo> keys,
      PutDefinition request) {}

  /**
   * Plans a tenant.
   *
   * @param revoked the roles whose last grants the run removes from issuers
   */
  TenantChange plan(TenantDefinition declared, Set<String> revoked) {
    String name = declared.name();
    CurrentDefinition read =
        emptyIf(ErrorCode.NOT_FOUND, () -> client.admin().call(new GetDefinition(name)))
            .orElse(null);
    TenantDefinition current = read == null ? null : read.definition();
    Map<String, User> currentUsers = Definitions.users(current);
    Map<String, User> users = Definitions.users(declared);
    users.replaceAll((same, user) -> keepDisabled(name, user, currentUsers.get(user.name())));
    Map<String, CustomRole> roles = Definitions.roles(declared);
    boolean deletes = current != null && lacksParts(declared, current) && prunes;
    if (!deletes && (users.size() > MAX_USERS || ApiJson.encode(declared).size() > MAX_BYTES)) {
      users.values().removeIf(user -> isUnchanged(user, currentUsers.get(user.name())));
      Map<String, CustomRole> currentRoles = Definitions.roles(current);
      roles.values().removeIf(role -> isUnchanged(role, currentRoles.get(role.name())));
    }
    TenantDefinition wanted = Definitions.with(declared, roles.values(), users.values());

    // The dry run keeps the roles that issuers still grant now.
    Map<String, CustomRole> deferred =
        Definitions.roles(deletes && declared.roles() != null ? current : null);
    deferred.keySet().removeIf(role -> roles.containsKey(role) || !revoked.contains(role));
    roles.putAll(deferred);
    TenantDefinition checked = Definitions.with(declared, roles.values(), users.values());
    TenantDefinition result = client.admin().call(put(checked, deletes, true, read)).definition();
    Map<String, CustomRole> remaining = Definitions.roles(result);
    remaining.keySet().removeAll(deferred.keySet());
    Map<String, User> resulting = Definitions.users(result);

    boolean enables =
        resulting.values().stream()
            .anyMatch(user ->
                !user.disabled() && currentUsers.getOrDefault(user.name(), user).disabled());
    List<ApiKeyInfo> keys = deletes || enables ? client.identities(name).apiKeys() : List.of();
    deferred.keySet().forEach(role -> requireUnused(role, resulting, keys));
    return new TenantChange(
        current,
        Definitions.with(result, remaining.values(), resulting.values()),
        keys,
        put(wanted, deletes, false, read));
  }

  private static PutDefinition put(
      TenantDefinition wanted, boolean prune, boolean dryRun, @Nullable CurrentDefinition read) {
    return read == null
        ? new PutDefinition(wanted.name(), wanted, prune, dryRun, null, "*")
        : new PutDefinition(wanted.name(), wanted, prune, dryRun, read.etag(), null);
  }

  /** Says so in the request too, because an older cluster would enable the user. */
  private User keepDisabled(String tenant, User user, @Nullable User current) {
    if (user.declaredDisabled() != null || current == null || !current.disabled()) {
      return user;
    }
    notes.accept(
        "user %s of tenant %s stays disabled; only `disabled: false` enables it"
            .formatted(user.name(), tenant));
    return user.withDisabled(true);
  }

  private static boolean isUnchanged(User user, @Nullable User current) {
    return current != null
        && Set.copyOf(user.roles()).equals(Set.copyOf(current.roles()))
        && user.serviceAccount() == current.serviceAccount()
        && user.disabled() == current.disabled();
  }

  /** Compares the encoded forms, because grants have arrays. */
  private static boolean isUnchanged(CustomRole role, @Nullable CustomRole current) {
    return current != null && ApiJson.encode(role).equals(ApiJson.encode(current));
  }

  /** Whether pruning would delete anything. Without pruning, it notes what is kept. */
  private boolean lacksParts(TenantDefinition wanted, TenantDefinition current) {
    String of = " of tenant " + wanted.name();
    Set<String> users = Definitions.users(wanted.users() == null ? null : current).keySet();
    users.removeAll(Definitions.users(wanted).keySet());
    Set<String> roles = Definitions.roles(wanted.roles() == null ? null : current).keySet();
    roles.removeAll(Definitions.roles(wanted).keySet());
    Set<String> rules =
        Definitions.versionRules(wanted.keepVersions() == null ? null : current).keySet();
    rules.removeAll(Definitions.versionRules(wanted).keySet());
    boolean lacksSchedule =
        Schedule.NONE.equals(wanted.backupSchedule())
            && !Schedule.NONE.equals(current.backupSchedule());
    List<String> lacking =
        Stream.of(
                users.isEmpty() ? "" : "users" + of + ": " + String.join(", ", users),
                roles.isEmpty() ? "" : "roles" + of + ": " + String.join(", ", roles),
                rules.isEmpty() ? "" : "version rules" + of + ": " + String.join(", ", rules),
                lacksSchedule ? "the backup schedule" + of : "")
            .filter(part -> !part.isEmpty())
            .toList();
    if (!prunes) {
      lacking.forEach(part -> notes.accept(ApplyPlanner.KEPT + part));
    }
    return !lacking.isEmpty();
  }

  private static void requireUnused(String role, Map<String, User> users, List<ApiKeyInfo> keys) {
    Stream.concat(
            users.values().stream()
                .filter(user -> user.roles().contains(role))
                .map(user -> "user " + user.name()),
            keys.stream()
                .filter(key -> users.containsKey(key.username()) && key.roles().contains(role))
                .map(key -> "API key " + key.id()))
        .findFirst()
        .ifPresent(holder -> {
          throw ErrorCode.ROLE_IN_USE
              .error("roles: can't delete %s: %s has this role".formatted(role, holder))
              .withField(DefinitionFiles.field("roles"));
        });
  }
}
