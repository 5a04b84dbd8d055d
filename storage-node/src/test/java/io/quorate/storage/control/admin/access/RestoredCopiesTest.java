package io.quorate.storage.control.admin.access;

import static io.quorate.storage.control.admin.access.SignOnFixture.creation;
import static io.quorate.storage.control.admin.access.SignOnFixture.rejects;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.DeleteTenantRequest;
import io.quorate.internal.v1.IdentityChange;
import io.quorate.internal.v1.SessionRecord;
import io.quorate.internal.v1.SetPasswordRequest;
import io.quorate.internal.v1.UpdateUserRequest;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.error.ErrorCode;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A copy is open to the owner who has restored it, while that user owns the source. */
class RestoredCopiesTest {
  private static final String EVE = "corp:eve";

  private final SignOnFixture cluster = new SignOnFixture();

  @BeforeEach
  void annIsALocalOwner() {
    cluster.in("shop", "boss", creation("ann", "owner"));
  }

  @Test
  void onlyTheRestoringUserGetsIn() {
    String copy = cluster.restore(EVE);
    SessionRecord inside = cluster.switchTo(copy, cluster.signOn("shop", EVE, "shop"));
    assertThat(cluster.renew(inside).getRolesList()).containsExactly("owner");
    SessionRecord colleague = cluster.signOn("shop", "corp:bob", "shop");
    rejects(ErrorCode.PERMISSION_DENIED, () -> cluster.switchTo(copy, colleague));
    rejects(
        ErrorCode.PERMISSION_DENIED,
        () -> cluster.switchTo(copy, cluster.logIn("shop", "ann", "ann")));
    rejects(ErrorCode.CONFLICT, () -> cluster.in(copy, EVE, creation("spare", "owner")));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anIssuersUserLosesTheCopyWithTheSource(boolean isDisabled) {
    String copy = cluster.restore(EVE);
    SessionRecord elsewhere = cluster.signOn("search", EVE, "shop", "search");
    SessionRecord inside = cluster.switchTo(copy, elsewhere);
    if (isDisabled) {
      cluster.setDisabled("shop", EVE, true);
    } else {
      cluster.put(
          SignOnFixture.CORP.toBuilder()
              .setGrants(0, SignOnFixture.grant("shop", "writer"))
              .build());
    }
    assertThat(cluster.accepts(inside)).isFalse();
    rejects(ErrorCode.UNAUTHENTICATED, () -> cluster.renew(inside));
    rejects(ErrorCode.PERMISSION_DENIED, () -> cluster.switchTo(copy, elsewhere));
  }

  @Test
  void aLocalOwnerGetsInByPasswordButNotBack() {
    String copy = cluster.restore("ann");
    SessionRecord inside = cluster.logIn(copy, "ann", "ann");
    assertThat(inside.getRolesList()).containsExactly("owner");
    rejects(ErrorCode.PERMISSION_DENIED, () -> cluster.switchTo("shop", inside));
  }

  static Stream<IdentityChange.Builder> losses() {
    return Stream.of(
        SignOnFixture.deletion("ann"),
        IdentityChange.newBuilder()
            .setUpdateUser(UpdateUserRequest.newBuilder().setUsername("ann").setDisabled(true)),
        IdentityChange.newBuilder()
            .setUpdateUser(
                UpdateUserRequest.newBuilder()
                    .setUsername("ann")
                    .setRoles(UpdateUserRequest.Roles.newBuilder().addNames("writer"))),
        password(""));
  }

  private static IdentityChange.Builder password(String verified) {
    return IdentityChange.newBuilder()
        .setSetPassword(
            SetPasswordRequest.newBuilder()
                .setUsername("ann")
                .setPasswordHash("new")
                .setVerifiedHash(verified));
  }

  @ParameterizedTest
  @MethodSource("losses")
  void aLocalOwnerLosesTheCopyWithTheUsersAddedThere(IdentityChange.Builder loss) {
    String others = cluster.restore("boss");
    String copy = cluster.restore("ann");
    SessionRecord inside = cluster.logIn(copy, "ann", "ann");
    cluster.in(copy, "ann", creation("spare", "owner"));
    cluster.in("shop", "boss", loss);
    assertThat(cluster.details()).contains("deleted_copy=" + copy);
    assertThat(cluster.accepts(inside)).isFalse();
    rejects(ErrorCode.NOT_FOUND, () -> cluster.logIn(copy, "ann", "ann"));
    rejects(ErrorCode.NOT_FOUND, () -> cluster.logIn(copy, "spare", "spare"));
    assertThat(cluster.tenant(others).getRemoveAtMs()).isZero();
    rejects(ErrorCode.CONFLICT, () -> cluster.restore("boss"));
  }

  @Test
  void aCopyOfAnEarlierVersionIsClosedToo() {
    String copy = cluster.restore("ann");
    cluster.catalog.put(
        CatalogKeys.tenant(copy), cluster.tenant(copy).toBuilder().clearRestoredFor().build());
    cluster.setDisabled("shop", "ann", true);
    rejects(ErrorCode.NOT_FOUND, () -> cluster.logIn(copy, "ann", "ann"));
  }

  @Test
  void aChangedPasswordAlsoChangesInTheCopy() {
    String copy = cluster.restore("ann");
    SessionRecord inside = cluster.logIn(copy, "ann", "ann");
    cluster.in("shop", "ann", password("ann"));
    assertThat(cluster.accepts(inside)).isFalse();
    rejects(ErrorCode.UNAUTHENTICATED, () -> cluster.logIn(copy, "ann", "ann"));
    assertThat(cluster.logIn(copy, "ann", "new").getRolesList()).containsExactly("owner");
  }

  @Test
  void copiesAreDeletedWithTheirSource() {
    String copy = cluster.restore("ann");
    cluster.staff(
        CatalogChange.newBuilder()
            .setDeleteTenant(DeleteTenantRequest.newBuilder().setName("shop")));
    rejects(ErrorCode.NOT_FOUND, () -> cluster.logIn(copy, "ann", "ann"));
  }
}
