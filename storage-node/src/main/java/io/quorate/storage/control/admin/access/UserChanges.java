package io.quorate.storage.control.admin.access;

import static io.quorate.proto.error.QuorateException.invalid;
import static io.quorate.storage.control.admin.transaction.AdminErrors.checkArgument;
import static io.quorate.storage.control.admin.transaction.AdminErrors.conflict;

import io.quorate.internal.v1.CreateUserRequest;
import io.quorate.internal.v1.DeleteUserRequest;
import io.quorate.internal.v1.ResetAdminRequest;
import io.quorate.internal.v1.SetPasswordRequest;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.UpdateUserRequest;
import io.quorate.internal.v1.UserRecord;
import io.quorate.model.access.ExternalAccess;
import io.quorate.model.access.Principal;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.auth.Role;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Creates, updates and deletes users. Disabling, deletion and a new password revoke the user's
 * sessions; new roles revoke the access tokens. The last user who can manage users can't be
 * removed. Pure.
 */
public final class UserChanges {
  static final int MAX_USERS = 10_000;

  /** How long a one-time password can be used. */
  static final long ONE_TIME_MS = 7L * 24 * 3_600_000;

  private static final int MAX_SUGGESTED_USERS = 10;

  /** No slash: user names are embedded in catalog keys. */
  private static final Pattern USERNAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._@+-]{0,127}");

  private UserChanges() {}

  static UserRecord create(Identity identity, CreateUserRequest request) {
    String username = request.getUsername();
    identity.auditAs("user.create", "user/" + username);
    ExternalUsers.requireEnabledActor(identity);
    identity.catalog().detail("roles", String.join(",", request.getRolesList()));
    requireName(username);
    UserRoles.require(identity, request.getRolesList());
    if (identity.findUser(username).isPresent()) {
      throw conflict("a user with this name exists");
    }
    RestoredCopies.requireMayAddUsers(identity);
    requireRoom(identity);
    long nowMs = identity.nowMs();
    UserRecord.Builder user =
        UserRecord.newBuilder()
            .setTenantId(identity.tenantId())
            .setUsername(username)
            .addAllRoles(request.getRolesList())
            .setCertificatesFromMs(UserCertificates.acceptedFromMs(identity, username))
            .setCreatedAtMs(nowMs);
    if (!request.getPasswordHash().isEmpty()) {
      password(user, request.getPasswordHash(), request.getOneTime(), nowMs);
    }
    identity.put(user.build());
    return user.build();
  }

  static void requireRoom(Identity identity) {
    String prefix = CatalogKeys.users(identity.tenantId());
    if (identity.catalog().names(prefix, MAX_USERS).size() >= MAX_USERS) {
      throw conflict("the tenant has reached its limit of " + MAX_USERS + " users");
    }
  }

  /** Rejects invalid user names. */
  public static void requireName(String username) {
    checkArgument(
        USERNAME.matcher(username).matches(),
        "a user name must be 1 to 128 letters, digits or . _ @ + - and begin with a letter or"
            + " digit");
  }

  static UserRecord update(Identity identity, UpdateUserRequest request) {
    identity.auditAs("user.update", "user/" + request.getUsername());
    ExternalUsers.requireEnabledActor(identity);
    if (ExternalAccess.isUser(request.getUsername())) {
      return ExternalUsers.update(identity, request);
    }
    UserRecord present = identity.user(request.getUsername());
    if (request.hasReplaces()
        && !request.getReplaces().getNamesList().equals(present.getRolesList())) {
      throw conflict("the user's roles were changed by another request; try again");
    }
    UserRecord.Builder changed = present.toBuilder();
    if (request.hasRoles()) {
      auditRoles(identity, present, request.getRoles().getNamesList());
      UserRoles.require(identity, request.getRoles().getNamesList());
      changed.clearRoles().addAllRoles(request.getRoles().getNamesList());
    }
    if (request.hasDisabled()) {
      auditDisabled(identity, present, request.getDisabled());
      changed.setDisabled(request.getDisabled());
    }
    UserRecord next = changed.build();
    if (next.equals(present)) {
      return present;
    }
    requireAnotherOwner(identity, present, next);
    if (RestoredCopies.owns(present) && !RestoredCopies.owns(next)) {
      RestoredCopies.close(identity, next.getUsername());
    }
    identity.put(next);
    if (next.getDisabled()) {
      Sessions.endAll(identity, next.getUsername());
    } else {
      Sessions.voidTokens(identity, next);
    }
    ApiKeys.voidTokens(identity, next.getUsername());
    UserCertificates.revoke(identity, next.getUsername());
    return next;
  }

  static UserRecord setPassword(Identity identity, SetPasswordRequest request) {
    identity.auditAs(
        request.getVerifiedHash().isEmpty() ? "user.reset_password" : "user.change_password",
        "user/" + request.getUsername());
    ExternalUsers.requireEnabledActor(identity);
    UserRecord present = identity.user(request.getUsername());
    if (present.getPasswordHash().isEmpty()) {
      throw invalid("a service account has no password; make an API key for it");
    }
    if (!request.getVerifiedHash().isEmpty()
        && (present.getDisabled()
            || !request.getVerifiedHash().equals(present.getPasswordHash()))) {
      throw Identity.unauthenticated();
    }
    String username = request.getUsername();
    // A reset may follow a leak, during which somebody else was the owner of the user's copies.
    if (request.getVerifiedHash().isEmpty()) {
      RestoredCopies.close(identity, username);
    } else {
      for (TenantRecord copy : RestoredCopies.of(identity, username)) {
        Identity.change(
            copy,
            identity.catalog(),
            there ->
                there.findUser(username).ifPresent(user -> replacePassword(there, user, request)));
      }
    }
    return replacePassword(identity, present, request);
  }

  private static UserRecord replacePassword(
      Identity identity, UserRecord user, SetPasswordRequest request) {
    UserRecord.Builder changed = user.toBuilder();
    password(changed, request.getPasswordHash(), request.getOneTime(), identity.nowMs());
    identity.put(changed.build());
    Sessions.endAll(identity, request.getUsername());
    return changed.build();
  }

  /**
   * Makes a staff user an enabled administrator with a one-time password. If the user was disabled
   * or lacked the role, its API keys are deleted, because they would gain the same rights.
   */
  static UserRecord resetAdmin(Identity identity, ResetAdminRequest request) {
    String username = request.getUsername();
    identity.auditAs("user.reset_admin", "user/" + username);
    checkArgument(
        identity.tenantId() == Principal.SYSTEM_TENANT_ID,
        "only the tenant system has administrators");
    requireName(username);
    UserRecord current =
        identity
            .findUser(username)
            .filter(user -> !user.getPasswordHash().isEmpty())
            .orElseThrow(() -> noSuchAdmin(identity, username));
    UserRecord.Builder changed = current.toBuilder().setDisabled(false);
    if (!current.getRolesList().contains(Role.ADMIN.id())) {
      changed.addRoles(Role.ADMIN.id());
      auditRoles(identity, current, changed.getRolesList());
    }
    if (current.getDisabled()) {
      auditDisabled(identity, current, false);
    }
    if (!isOwner(current)) {
      ApiKeys.deleteAll(identity, username);
    }
    password(changed, request.getPasswordHash(), true, identity.nowMs());
    identity.put(changed.build());
    Sessions.endAll(identity, username);
    return changed.build();
  }

  private static QuorateException noSuchAdmin(Identity identity, String username) {
    String names =
        all(identity.catalog(), identity.tenantId()).stream()
            .filter(UserChanges::isOwner)
            .limit(MAX_SUGGESTED_USERS)
            .map(UserRecord::getUsername)
            .collect(Collectors.joining(", "));
    return ErrorCode.NOT_FOUND.error(
        "the tenant system has no user %s with a password; name one of its administrators: %s"
            .formatted(username, names));
  }

  static UserRecord delete(Identity identity, DeleteUserRequest request) {
    identity.auditAs("user.delete", "user/" + request.getUsername());
    UserRecord present = identity.user(request.getUsername());
    requireAnotherOwner(identity, present, UserRecord.getDefaultInstance());
    String username = present.getUsername();
    CatalogTransaction catalog = identity.catalog();
    catalog.change("roles", String.join(",", present.getRolesList()), "");
    catalog.change("disabled", Boolean.toString(present.getDisabled()), "");
    ApiKeys.ofUser(catalog, present.getTenantId(), username)
        .forEach(key -> catalog.detail("deleted_api_key", key.getKeyId()));
    RestoredCopies.close(identity, username);
    remove(identity, username);
    return present;
  }

  /** Deletes a user with its sessions, API keys and certificates. */
  static void remove(Identity identity, String username) {
    identity.findUser(username).ifPresent(user -> UserCertificates.deleted(identity, user));
    Sessions.endAll(identity, username);
    ApiKeys.deleteAll(identity, username);
    identity.catalog().delete(CatalogKeys.user(identity.tenantId(), username));
  }

  private static void auditRoles(Identity identity, UserRecord before, List<String> roles) {
    // The line must show that all roles were taken away.
    if (roles.isEmpty()) {
      identity.catalog().detail("roles", "");
    }
    identity
        .catalog()
        .change("roles", String.join(",", before.getRolesList()), String.join(",", roles));
  }

  private static void auditDisabled(Identity identity, UserRecord before, boolean disabled) {
    identity
        .catalog()
        .change("disabled", Boolean.toString(before.getDisabled()), Boolean.toString(disabled));
  }

  private static void password(UserRecord.Builder user, String hash, boolean oneTime, long nowMs) {
    user.setPasswordHash(hash)
        .setPasswordSetAtMs(nowMs)
        .setOneTimeUntilMs(oneTime ? nowMs + ONE_TIME_MS : 0);
  }

  private static void requireAnotherOwner(Identity identity, UserRecord before, UserRecord after) {
    if (!isOwner(before) || isOwner(after)) {
      return;
    }
    if (all(identity.catalog(), before.getTenantId()).stream()
        .noneMatch(user -> !user.getUsername().equals(before.getUsername()) && isOwner(user))) {
      throw ErrorCode.LAST_OWNER.error(
          ("this is the last user who can manage the users of tenant %s; give that role to another"
                  + " user with a password first")
              .formatted(identity.tenant()));
    }
  }

  static List<UserRecord> all(CatalogTransaction catalog, int tenantId) {
    return catalog.list(CatalogKeys.users(tenantId), MAX_USERS, UserRecord.parser());
  }

  public static boolean isOwner(UserRecord user) {
    return managesUsers(user) && !user.getPasswordHash().isEmpty();
  }

  public static boolean managesUsers(UserRecord user) {
    return !user.getDisabled()
        && (user.getRolesList().contains(Role.OWNER.id())
            || user.getRolesList().contains(Role.ADMIN.id()));
  }
}
