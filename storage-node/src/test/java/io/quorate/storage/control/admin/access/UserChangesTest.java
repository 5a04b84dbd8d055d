package io.quorate.storage.control.admin.access;

import static io.quorate.storage.control.admin.access.IdentityFixture.renewal;
import static io.quorate.storage.control.admin.access.IdentityFixture.start;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.CreateUserRequest;
import io.quorate.internal.v1.DeleteUserRequest;
import io.quorate.internal.v1.IdentityChange;
import io.quorate.internal.v1.RoleRecord;
import io.quorate.internal.v1.SessionRecord;
import io.quorate.internal.v1.SetPasswordRequest;
import io.quorate.internal.v1.UpdateUserRequest;
import io.quorate.internal.v1.UserRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.error.ErrorCode;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class UserChangesTest {
  private final IdentityFixture acme = new IdentityFixture();

  @BeforeEach
  void thereIsAnOwner() {
    acme.user("boss", "owner");
  }

  @Test
  void auditLinesHaveTheOldState() {
    acme.user("ada", "writer", "reader");
    acme.change(roles("ada", "reader"));
    acme.change(disabled("ada", true));
    IdentityChange.Builder key = IdentityChange.newBuilder();
    key.getCreateApiKeyBuilder().setKeyId("7k1").setUsername("ada");
    acme.change(key);
    acme.change(delete("ada"));
    assertThat(
            acme.catalog.audit().stream()
                .filter(line -> line.getAction().matches("user.(update|delete)"))
                .flatMap(line -> line.getDetailsList().stream())
                .map(detail -> detail.getName() + "=" + detail.getValue()))
        .containsExactly(
            "roles=reader",
            "old_roles=writer,reader",
            "disabled=true",
            "old_disabled=false",
            "old_roles=reader",
            "old_disabled=true",
            "deleted_api_key=7k1");
  }

  private static IdentityChange.Builder create(String name, String... roles) {
    return IdentityChange.newBuilder()
        .setCreateUser(
            CreateUserRequest.newBuilder().setUsername(name).addAllRoles(List.of(roles)));
  }

  private static IdentityChange.Builder roles(String name, String... roles) {
    return IdentityChange.newBuilder()
        .setUpdateUser(
            UpdateUserRequest.newBuilder()
                .setUsername(name)
                .setRoles(UpdateUserRequest.Roles.newBuilder().addAllNames(List.of(roles))));
  }

  private static IdentityChange.Builder disabled(String name, boolean disabled) {
    return IdentityChange.newBuilder()
        .setUpdateUser(UpdateUserRequest.newBuilder().setUsername(name).setDisabled(disabled));
  }

  private static IdentityChange.Builder delete(String name) {
    return IdentityChange.newBuilder()
        .setDeleteUser(DeleteUserRequest.newBuilder().setUsername(name));
  }

  private static IdentityChange.Builder password(
      String name, String hash, boolean oneTime, String verified) {
    return IdentityChange.newBuilder()
        .setSetPassword(
            SetPasswordRequest.newBuilder()
                .setUsername(name)
                .setPasswordHash(hash)
                .setOneTime(oneTime)
                .setVerifiedHash(verified));
  }

  @Test
  void aUserIsMadeOnceAndWithRolesOfTheTenant() {
    UserRecord ada = acme.user("ada", "writer");

    assertThat(ada.getTenantId()).isEqualTo(IdentityFixture.TENANT_ID);
    assertThat(acme.lastLine()).isEqualTo("user.create user/ada ok");
    acme.refused(ErrorCode.CONFLICT, create("ada", "reader"));
    acme.refused(ErrorCode.INVALID_ARGUMENT, create("bob", "admin"));
    acme.refused(ErrorCode.INVALID_ARGUMENT, create("bob", "nothing"));
    acme.refused(ErrorCode.INVALID_ARGUMENT, create("bob", "reader", "reader"));
    for (String name : List.of("", "a/b", "-a", "a b", "ä", "a".repeat(129))) {
      acme.refused(ErrorCode.INVALID_ARGUMENT, create(name, "reader"));
    }
  }

  @Test
  void aUserCanHaveARoleThatTheTenantHasMade() {
    acme.refused(ErrorCode.INVALID_ARGUMENT, create("ada", "auditor"));
    acme.catalog.put(
        CatalogKeys.role(IdentityFixture.TENANT_ID, "auditor"), RoleRecord.getDefaultInstance());

    assertThat(acme.user("ada", "auditor").getRolesList()).containsExactly("auditor");
  }

  @Test
  void anotherTenantOfTheSameNameIsAnotherOne() {
    acme.refused(ErrorCode.NOT_FOUND, create("ada", "writer").setTenantId(6));
    acme.change(create("ada", "writer").setTenantId(IdentityFixture.TENANT_ID));
  }

  @Test
  void otherRolesVoidTheTokensAndKeepTheSession() {
    acme.user("ada", "writer");
    SessionRecord session = acme.signIn("ada");
    acme.change(roles("ada", "reader"));

    assertThat(acme.isGood(session)).isFalse();
    SessionRecord renewed = acme.change(renewal(session)).getSession();
    assertThat(renewed.getRolesList()).containsExactly("reader");
    assertThat(acme.isGood(renewed)).isTrue();
  }

  @Test
  void theSameRolesChangeNothing() {
    acme.user("ada", "writer");
    SessionRecord session = acme.signIn("ada");
    acme.change(roles("ada", "writer"));

    assertThat(acme.isGood(session)).isTrue();
  }

  @Test
  void whoIsDisabledIsOutUntilEnabledAndSignedInAgain() {
    acme.user("ada", "writer");
    SessionRecord session = acme.signIn("ada");
    acme.change(disabled("ada", true));

    assertThat(acme.isGood(session)).isFalse();
    acme.refused(ErrorCode.UNAUTHENTICATED, renewal(session));
    acme.refused(ErrorCode.UNAUTHENTICATED, start("ada", "ada", "s"));
    acme.change(disabled("ada", false));
    acme.refused(ErrorCode.UNAUTHENTICATED, renewal(session));
    assertThat(acme.isGood(acme.signIn("ada"))).isTrue();
  }

  @Test
  void whoIsDeletedLeavesNothing() {
    acme.user("ada", "writer");
    SessionRecord session = acme.signIn("ada");
    acme.change(delete("ada"));
    acme.refused(ErrorCode.NOT_FOUND, delete("ada"));
    acme.user("ada", "reader");

    assertThat(acme.isGood(session)).isFalse();
    acme.refused(ErrorCode.UNAUTHENTICATED, renewal(session));
  }

  @Test
  void anotherPasswordEndsAllSessions() {
    acme.user("ada", "writer");
    SessionRecord session = acme.signIn("ada");
    acme.refused(ErrorCode.UNAUTHENTICATED, password("ada", "new", false, "not the old one"));
    acme.change(password("ada", "new", false, "ada"));

    assertThat(acme.lastLine()).isEqualTo("user.change_password user/ada ok");
    assertThat(acme.isGood(session)).isFalse();
    acme.refused(ErrorCode.UNAUTHENTICATED, start("ada", "ada", "s"));
    assertThat(acme.change(start("ada", "new", "s")).hasSession()).isTrue();
  }

  @Test
  void aOneTimePasswordIsGoodForChoosingAnotherOneOnly() {
    acme.user("ada", "writer");
    UserRecord reset = acme.change(password("ada", "once", true, "")).getUser();

    assertThat(reset.getOneTimeUntilMs()).isEqualTo(acme.nowMs + UserChanges.ONE_TIME_MS);
    acme.refused(ErrorCode.PASSWORD_CHANGE_NEEDED, start("ada", "once", "s"));
    acme.change(password("ada", "own", false, "once"));
    assertThat(acme.change(start("ada", "own", "s")).hasSession()).isTrue();
  }

  @Test
  void theLastOwnerStays() {
    acme.refused(ErrorCode.LAST_OWNER, delete("boss"));
    acme.refused(ErrorCode.LAST_OWNER, disabled("boss", true));
    acme.refused(ErrorCode.LAST_OWNER, roles("boss", "writer"));
    acme.change(create("robot", "owner"));
    acme.refused(ErrorCode.LAST_OWNER, delete("boss"));
    acme.user("heir", "owner");
    acme.change(delete("boss"));

    acme.refused(ErrorCode.LAST_OWNER, delete("heir"));
  }

  @Test
  void aServiceAccountHasNoPassword() {
    acme.change(create("robot", "writer"));

    acme.refused(ErrorCode.INVALID_ARGUMENT, password("robot", "x", true, ""));
    acme.refused(ErrorCode.UNAUTHENTICATED, start("robot", "x", "s"));
  }
}
