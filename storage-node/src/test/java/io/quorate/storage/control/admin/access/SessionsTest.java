package io.quorate.storage.control.admin.access;

import static io.quorate.storage.control.admin.access.IdentityFixture.TENANT_ID;
import static io.quorate.storage.control.admin.access.IdentityFixture.end;
import static io.quorate.storage.control.admin.access.IdentityFixture.renewal;
import static io.quorate.storage.control.admin.access.IdentityFixture.start;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.RevocationRecord;
import io.quorate.internal.v1.SessionRecord;
import io.quorate.internal.v1.UserRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SessionsTest {
  private final IdentityFixture acme = new IdentityFixture();

  @BeforeEach
  void thereIsAda() {
    acme.user("ada", "writer");
  }

  /** Users of other issuers have sessions, and no records. */
  @Test
  void whoHasNoRecordLogsOutToo() {
    acme.actor = "corp:ann";
    assertThat(acme.isGood("x", 1)).isTrue();
    var _ = acme.change(end("corp:ann", "x"));
    assertThat(acme.isGood("x", 1)).isFalse();
    acme.refused(ErrorCode.NOT_FOUND, end("corp:bob", "y"));
  }

  @Test
  void aSignInIsRememberedAndAudited() {
    SessionRecord session = acme.signIn("ada");

    assertThat(session.getGeneration()).isEqualTo(1);
    assertThat(session.getRolesList()).containsExactly("writer");
    assertThat(session.getEndsAtMs()).isEqualTo(acme.nowMs + 12 * 3_600_000);
    assertThat(acme.lastLine()).isEqualTo("session.start user/ada ok");
  }

  @Test
  void aPasswordThatWasChangedMeanwhileStartsNothing() {
    acme.refused(ErrorCode.UNAUTHENTICATED, start("ada", "old hash", "s"));
    acme.refused(ErrorCode.NOT_FOUND, start("eve", "eve", "s"));
  }

  @Test
  void eachRenewalRaisesTheGenerationAndLeavesNoLine() {
    SessionRecord first = acme.signIn("ada");
    int lines = acme.catalog.audit().size();
    SessionRecord second = acme.change(renewal(first)).getSession();
    SessionRecord third = acme.change(renewal(second)).getSession();

    assertThat(third.getGeneration()).isEqualTo(3);
    assertThat(third.getEndsAtMs()).isEqualTo(first.getEndsAtMs());
    assertThat(acme.catalog.audit()).hasSize(lines);
  }

  @Test
  void aLostAnswerIsGivenAgain() {
    SessionRecord first = acme.signIn("ada");
    SessionRecord lost = acme.change(renewal(first)).getSession();
    acme.nowMs += Sessions.GRACE_MS - 1;

    assertThat(acme.change(renewal(first)).getSession()).isEqualTo(lost);
    assertThat(acme.change(renewal(lost)).getSession().getGeneration()).isEqualTo(3);
  }

  @Test
  void aTokenThatWasUsedBeforeEndsTheSessionForBoth() {
    SessionRecord stolen = acme.signIn("ada");
    SessionRecord victims = acme.change(renewal(stolen)).getSession();
    acme.nowMs += Sessions.GRACE_MS;
    CatalogChanged answer = acme.change(renewal(stolen));

    assertThat(answer.hasSession()).isFalse();
    assertThat(acme.lastLine()).isEqualTo("session.reuse user/ada ok");
    assertThat(acme.isGood(victims)).isFalse();
    acme.refused(ErrorCode.UNAUTHENTICATED, renewal(victims));
  }

  @Test
  void aClockThatGoesBackDoesNotExtendTheGrace() {
    SessionRecord stolen = acme.signIn("ada");
    acme.nowMs += 3_600_000;
    var _ = acme.change(renewal(stolen));
    acme.nowMs -= 1_800_000;

    assertThat(acme.change(renewal(stolen)).hasSession()).isFalse();
  }

  @Test
  void aThiefWithinTheGraceIsFoundOutByTheNextRenewal() {
    SessionRecord stolen = acme.signIn("ada");
    SessionRecord victims = acme.change(renewal(stolen)).getSession();
    SessionRecord thiefs = acme.change(renewal(stolen)).getSession();
    assertThat(acme.change(renewal(thiefs)).hasSession()).isTrue();
    acme.nowMs += Sessions.GRACE_MS;

    assertThat(acme.change(renewal(victims)).hasSession()).isFalse();
  }

  @Test
  void aSessionEndsAtItsEndAndGoesWithTheNextSignIn() {
    SessionRecord session = acme.signIn("ada");
    acme.nowMs = session.getEndsAtMs();
    acme.refused(ErrorCode.UNAUTHENTICATED, renewal(session));
    acme.signIn("ada");

    assertThat(acme.catalog.list(CatalogKeys.sessions(TENANT_ID), "", 10)).hasSize(1);
  }

  @Test
  void oneSessionOrAllAreEnded() {
    SessionRecord phone = acme.signIn("ada");
    SessionRecord laptop = acme.signIn("ada");
    SessionRecord desk = acme.signIn("ada");

    assertThat(acme.change(end("ada", phone.getSessionId())).getEnded()).isEqualTo(1);
    assertThat(acme.isGood(phone)).isFalse();
    assertThat(acme.isGood(laptop)).isTrue();
    acme.refused(ErrorCode.NOT_FOUND, end("ada", phone.getSessionId()));
    assertThat(acme.change(end("ada", "")).getEnded()).isEqualTo(2);
    assertThat(acme.isGood(laptop) || acme.isGood(desk)).isFalse();
  }

  @Test
  void aRevocationIsForgottenWhenAllItsTokensHaveExpired() {
    SessionRecord session = acme.signIn("ada");
    acme.change(end("ada", ""));
    acme.nowMs += RevocationList.RETENTION_MS - 1;
    acme.signIn("ada");
    assertThat(acme.isGood(session)).isFalse();
    acme.nowMs++;
    acme.signIn("ada");

    assertThat(acme.catalog.list(CatalogKeys.REVOCATIONS, "", 10)).isEmpty();
  }

  @Test
  void withTooManySessionsTheLeastRecentlyRenewedGoes() {
    SessionRecord first = acme.signIn("ada");
    acme.nowMs++;
    SessionRecord second = acme.signIn("ada");
    for (int i = 2; i < Sessions.MAX_PER_USER; i++) {
      acme.nowMs++;
      acme.signIn("ada");
    }
    SessionRecord renewed = acme.change(renewal(first)).getSession();
    acme.signIn("ada");

    assertThat(acme.isGood(second)).isFalse();
    acme.refused(ErrorCode.UNAUTHENTICATED, renewal(second));
    assertThat(acme.change(renewal(renewed)).hasSession()).isTrue();
  }

  @Test
  void theLastAddressesAreKnown() {
    for (int i = 0; i < 20; i++) {
      acme.address = "10.0.0." + i % 10;
      acme.signIn("ada");
    }
    UserRecord ada =
        new CatalogTransaction(acme.catalog, acme.nowMs)
            .get(CatalogKeys.user(TENANT_ID, "ada"), UserRecord.parser())
            .orElseThrow();

    assertThat(ada.getAddressesList())
        .hasSize(Sessions.MAX_ADDRESSES)
        .startsWith("10.0.0.9", "10.0.0.8");
  }

  @Test
  void aTenantFillsOnlyItsShareOfTheRevocationList() {
    acme.actor = "ada";
    fillRevocations(IdentityFixture.TENANT_ID + 1, RevocationList.ROOM);
    assertThat(acme.change(end("ada", acme.signIn("ada").getSessionId())).getEnded()).isEqualTo(1);

    fillRevocations(IdentityFixture.TENANT_ID, RevocationList.ROOM / 2);
    acme.refused(ErrorCode.OVERLOADED, end("ada", acme.signIn("ada").getSessionId()));
  }

  private void fillRevocations(int tenantId, int count) {
    for (int i = 0; i < count; i++) {
      acme.catalog.put(
          CatalogKeys.revocation("r" + i),
          RevocationRecord.newBuilder()
              .setSessionId("r" + i)
              .setTenantId(tenantId)
              .setUntilMs(Long.MAX_VALUE)
              .build());
    }
  }
}
