package io.quorate.storage.control.admin.access;

import static io.quorate.storage.control.admin.access.SignOnFixture.CORP;
import static io.quorate.storage.control.admin.access.SignOnFixture.rejects;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.IdentityChange;
import io.quorate.internal.v1.IssuerRecord;
import io.quorate.internal.v1.RaiseRevisionsRequest;
import io.quorate.internal.v1.SessionRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.error.ErrorCode;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Users of issuers lose their access at once, and it does not come back. */
class ExternalAccessTest {
  private static final String ADA = "corp:ada";

  private final SignOnFixture cluster = new SignOnFixture();

  @Test
  void aUserIsDisabledBeforeTheFirstSignInAndOnlyInOneTenant() {
    String user = "corp:" + "repo/".repeat(51);
    cluster.setDisabled("shop", user, true);
    assertThat(cluster.details()).containsExactly("disabled=true", "old_disabled=false");
    rejects(ErrorCode.UNAUTHENTICATED, () -> cluster.signOn("shop", user, "shop"));
    SessionRecord elsewhere = cluster.signOn("search", user, "shop", "search");
    rejects(ErrorCode.PERMISSION_DENIED, () -> cluster.switchTo("shop", elsewhere));
    cluster.setDisabled("shop", user, false);
    assertThat(cluster.signOn("shop", user, "shop").getRolesList()).containsExactly("owner");
  }

  @Test
  void enablingRevivesNoTokenAndNoSession() {
    SessionRecord session = cluster.signOn("shop", ADA, "shop");
    SessionRecord token = cluster.exchanged("shop", ADA, "owner");
    SessionRecord other = cluster.signOn("shop", ADA + "/x", "shop");
    cluster.setDisabled("shop", ADA, true);
    cluster.setDisabled("shop", ADA, false);
    assertThat(cluster.accepts(session)).isFalse();
    assertThat(cluster.accepts(token)).isFalse();
    rejects(ErrorCode.UNAUTHENTICATED, () -> cluster.renew(session));
    assertThat(cluster.accepts(other)).isTrue();
    assertThat(cluster.accepts(cluster.exchanged("shop", ADA, "owner"))).isTrue();
    assertThat(cluster.accepts(cluster.signOn("shop", ADA, "shop"))).isTrue();
  }

  @Test
  void onlyEnablingLiftsABlock() {
    cluster.setDisabled("shop", ADA, true);
    rejects(ErrorCode.CONFLICT, () -> cluster.in("shop", "boss", SignOnFixture.deletion(ADA)));
    cluster.deleteIssuer();
    cluster.put(CORP);
    rejects(ErrorCode.UNAUTHENTICATED, () -> cluster.signOn("shop", ADA, "shop"));
  }

  @Test
  void aMisspeltIssuerIsRejected() {
    rejects(ErrorCode.NOT_FOUND, () -> cluster.setDisabled("shop", "crop:ada", true));
  }

  static Stream<IssuerRecord> otherIssuers() {
    return Stream.of(
        IssuerRecord.getDefaultInstance(),
        CORP.toBuilder().setUrl("https://other.example.com").build(),
        CORP.toBuilder().setAudience("other").build(),
        CORP.toBuilder().setUsernameClaim("email").build(),
        CORP.toBuilder().setSingleSignOn(false).build());
  }

  @ParameterizedTest
  @MethodSource("otherIssuers")
  void aSessionDoesNotReturnWithItsIssuer(IssuerRecord other) {
    SessionRecord session = cluster.signOn("shop", ADA, "shop", "search");
    SessionRecord token = cluster.exchanged("shop", ADA, "owner");
    if (other.getName().isEmpty()) {
      cluster.deleteIssuer();
    } else {
      cluster.put(other);
    }
    cluster.put(CORP);
    assertThat(cluster.accepts(session)).isFalse();
    assertThat(cluster.accepts(token)).isFalse();

    cluster.nowMs += Sessions.SESSION_MS - 1;
    assertThat(cluster.accepts(cluster.renew(cluster.signOn("shop", ADA, "shop")))).isTrue();
    rejects(ErrorCode.UNAUTHENTICATED, () -> cluster.renew(session));
    rejects(ErrorCode.UNAUTHENTICATED, () -> cluster.switchTo("search", session));
  }

  @Test
  void aRemovedGrantRevokesOnlyTheTokensWithItsRole() {
    SessionRecord owner = cluster.signOn("shop", ADA, "shop");
    SessionRecord token = cluster.exchanged("shop", "corp:ci", "owner");
    SessionRecord writer = cluster.signOn("search", ADA, "search");
    cluster.put(CORP.toBuilder().setGrants(0, SignOnFixture.grant("shop", "reader")).build());
    assertThat(cluster.accepts(owner)).isFalse();
    assertThat(cluster.accepts(token)).isFalse();
    assertThat(cluster.accepts(writer)).isTrue();
    SessionRecord renewed = cluster.renew(owner);
    assertThat(renewed.getRolesList()).containsExactly("reader");
    assertThat(cluster.accepts(renewed)).isTrue();
  }

  @Test
  void aRemovedGrantLeavesTheTokensOfAnotherGroupWithItsRole() {
    cluster.put(
        CORP.toBuilder()
            .addGrants(SignOnFixture.grant("shop", "owner").toBuilder().setValue("interns"))
            .build());
    SessionRecord intern = cluster.signOn("shop", "corp:bob", "interns");
    SessionRecord job = cluster.exchanged("shop", "corp:ci", "owner");
    cluster.put(CORP);
    assertThat(cluster.accepts(intern)).isFalse();
    assertThat(cluster.accepts(job)).isTrue();
  }

  @Test
  void aTokenOfManyGrantsStaysShortAndIsRevokedWithAnyOfThem() {
    String[] groups = IntStream.range(0, 50).mapToObj(i -> "g" + i).toArray(String[]::new);
    IssuerRecord.Builder large = CORP.toBuilder();
    for (String group : groups) {
      large.addGrants(SignOnFixture.grant("shop", "reader").toBuilder().setValue(group));
    }
    cluster.put(large.build());
    SessionRecord session = cluster.signOn("shop", ADA, groups);
    assertThat(session.getBasis().getIdsCount()).isEqualTo(3);
    cluster.put(large.removeGrants(30).build());
    assertThat(cluster.accepts(session)).isFalse();
  }

  @Test
  void aTokenFromBeforeARollbackCanBeRevoked() {
    SessionRecord.Builder token = cluster.exchanged("shop", ADA, "owner").toBuilder();
    token.getBasisBuilder().setGeneration(7);
    cluster.staff(
        CatalogChange.newBuilder().setRaiseRevisions(RaiseRevisionsRequest.getDefaultInstance()));
    cluster.setDisabled("shop", ADA, true);
    assertThat(cluster.accepts(token.build())).isFalse();
  }

  @Test
  void aBlockedOwnerWhoseTokenStillWorksCannotReturn() {
    cluster.setDisabled("shop", ADA, true);
    IdentityChange.Builder enable = IdentityChange.newBuilder();
    enable.getUpdateUserBuilder().setUsername(ADA).setDisabled(false);
    rejects(ErrorCode.UNAUTHENTICATED, () -> cluster.in("shop", ADA, enable));
    rejects(
        ErrorCode.UNAUTHENTICATED,
        () -> cluster.in("shop", ADA, SignOnFixture.creation("spare", "owner")));
  }

  @Test
  void manyRemovedGrantsTakeOneRevocation() {
    IssuerRecord.Builder large = CORP.toBuilder();
    for (int i = 0; i <= ExternalRevocations.MAX_IDS; i++) {
      large.addGrants(SignOnFixture.grant("shop", "reader").toBuilder().setValue("g" + i));
    }
    cluster.put(large.build());
    SessionRecord session = cluster.signOn("shop", ADA, "shop");
    cluster.put(CORP);
    assertThat(cluster.catalog.list(CatalogKeys.REVOCATIONS, "", 9)).hasSize(1);
    assertThat(cluster.accepts(session)).isFalse();
    assertThat(cluster.accepts(cluster.renew(session))).isTrue();
  }

  @Test
  void aChangeThatTakesNothingRevokesNothing() {
    cluster.put(CORP);
    cluster.put(
        CORP.toBuilder()
            .addScopes("groups")
            .addGrants(SignOnFixture.grant("shop", "reader"))
            .build());
    assertThat(cluster.catalog.list(CatalogKeys.REVOCATIONS, "", 9)).isEmpty();
  }

  @Test
  void aSwitchHasTheOtherTenantsRolesAndTheSameEnd() {
    SessionRecord first = cluster.signOn("shop", ADA, "shop", "search");
    cluster.nowMs += 60_000;
    SessionRecord second = cluster.switchTo("search", first);
    assertThat(second.getRolesList()).containsExactly("writer");
    assertThat(second.getEndsAtMs()).isEqualTo(first.getEndsAtMs());
    assertThat(cluster.accepts(cluster.renew(first))).isTrue();
    assertThat(cluster.accepts(cluster.renew(second))).isTrue();
    rejects(ErrorCode.PERMISSION_DENIED, () -> cluster.switchTo("system", first));
    rejects(ErrorCode.PERMISSION_DENIED, () -> cluster.switchTo("absent", first));
  }

  @Test
  void revokingASessionEndsAllOfItsSignOn() {
    SessionRecord first = cluster.signOn("shop", ADA, "shop", "search");
    SessionRecord second = cluster.switchTo("search", first);
    SessionRecord third = cluster.switchTo("shop", second);
    SessionRecord unrelated = cluster.signOn("search", ADA, "search");
    cluster.in("shop", "boss", IdentityFixture.end(ADA, first.getSessionId()));
    for (SessionRecord ended : List.of(first, second, third)) {
      assertThat(cluster.accepts(ended)).isFalse();
      rejects(ErrorCode.UNAUTHENTICATED, () -> cluster.renew(ended));
    }
    assertThat(cluster.accepts(cluster.renew(unrelated))).isTrue();
  }

  @Test
  void aCopiedRefreshTokenSwitchesNowhereAndItsReuseEndsAllSessions() {
    SessionRecord copied = cluster.signOn("shop", ADA, "shop", "search");
    SessionRecord thief = cluster.switchTo("search", copied);
    cluster.renew(cluster.renew(copied));
    rejects(ErrorCode.UNAUTHENTICATED, () -> cluster.switchTo("search", copied));
    cluster.renew(copied);
    assertThat(cluster.accepts(thief)).isFalse();
  }

  @Test
  void aSignOnHasALimitedNumberOfSessionsInOtherTenants() {
    SessionRecord first = cluster.signOn("shop", ADA, "shop", "search");
    rejects(ErrorCode.INVALID_ARGUMENT, () -> cluster.switchTo("shop", first));
    for (int i = 1; i < SessionSwitches.MAX_SESSIONS; i++) {
      cluster.switchTo("search", first);
    }
    rejects(ErrorCode.CONFLICT, () -> cluster.switchTo("search", first));
  }

  @Test
  void aUserCanSwitchBackAfterSigningOut() {
    SessionRecord first = cluster.signOn("shop", ADA, "shop", "search");
    SessionRecord second = cluster.switchTo("search", first);
    cluster.in("shop", ADA, IdentityFixture.end(ADA, first.getSessionId()));
    assertThat(cluster.switchTo("shop", second).getRolesList()).containsExactly("owner");
  }

  @Test
  void aLocalUserDoesNotBecomeANamesake() {
    SessionRecord session = cluster.logIn("shop", "boss", "boss");
    rejects(ErrorCode.PERMISSION_DENIED, () -> cluster.switchTo("search", session));
  }
}
