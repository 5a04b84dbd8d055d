package io.quorate.storage.control.admin.access;

import static io.quorate.storage.control.admin.access.IdentityFixture.TENANT_ID;
import static io.quorate.storage.control.admin.access.SessionLimit.MAX_SESSIONS;
import static io.quorate.storage.control.admin.access.SessionLimit.MAX_UNCOUNTED;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.ClusterRecord;
import io.quorate.internal.v1.ExternalSession;
import io.quorate.internal.v1.IdentityChange;
import io.quorate.internal.v1.IssuerRecord;
import io.quorate.internal.v1.SessionRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.proto.error.ErrorCode;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SessionLimitTest {
  private static final long HOUR_MS = 3_600_000;
  private static final ExternalSession CORP =
      ExternalSession.newBuilder()
          .setIssuer("corp")
          .addClaims(ExternalSession.Claim.newBuilder().setName("groups").setValue("team"))
          .build();

  private final IdentityFixture acme = new IdentityFixture();
  private int users;

  @BeforeEach
  void thereIsAnIssuer() {
    IssuerRecord.Builder issuer = IssuerRecord.newBuilder().setName("corp").setSingleSignOn(true);
    issuer
        .addGrantsBuilder()
        .setClaim("groups")
        .setValue("team")
        .setTenantId(TENANT_ID)
        .addRoles("reader");
    acme.catalog.put(CatalogKeys.issuer("corp"), issuer.build());
    setLevel(FormatLevel.MOVE_CONTINUITY.number());
  }

  @Test
  void mostSignInsReadNoSessionsOfOthers() {
    store(5_000);
    signIn(MAX_UNCOUNTED);
    assertThat(acme.catalog.listedRecords).isLessThan(2 * 5_000);
  }

  @Test
  void theLimitIsExactAndARejectionReadsNoSessions() {
    store(MAX_SESSIONS - 5);
    signIn(5);
    acme.catalog.listedRecords = 0;
    acme.refused(ErrorCode.TOO_MANY_REQUESTS, next());
    assertThat(acme.catalog.listedRecords).isLessThan(100);
  }

  @Test
  void aSessionThatIsEndedFreesItsPlace() {
    store(MAX_SESSIONS - 1);
    signIn(1);
    var _ = acme.change(IdentityFixture.end("corp:u0", "s"));
    signIn(1);
    acme.refused(ErrorCode.TOO_MANY_REQUESTS, next());
  }

  @Test
  void expiredSessionsAreEvictedFasterThanOthersStart() {
    store(MAX_SESSIONS - 1);
    signIn(1);
    acme.nowMs += HOUR_MS;
    signIn(MAX_UNCOUNTED + 2);
    assertThat(acme.catalog.list(CatalogKeys.sessions(TENANT_ID), "", MAX_SESSIONS))
        .hasSizeLessThan(MAX_SESSIONS - 2 * MAX_UNCOUNTED);
  }

  @Test
  void duringAnUpgradeEachSignInCounts() {
    setLevel(FormatLevel.MOVE_CONTINUITY.number() - 1);
    signIn(1);
    store(MAX_SESSIONS - 1);
    acme.refused(ErrorCode.TOO_MANY_REQUESTS, next());
  }

  private void setLevel(int level) {
    acme.catalog.put(CatalogKeys.CLUSTER, ClusterRecord.newBuilder().setFormatLevel(level).build());
  }

  /** Adds sessions that expire in an hour, as a leader of an earlier version does. */
  private void store(int sessions) {
    for (int i = 0; i < sessions; i++) {
      SessionRecord session =
          SessionRecord.newBuilder()
              .setTenantId(TENANT_ID)
              .setUsername("corp:u" + users++)
              .setSessionId("s")
              .setExternal(CORP)
              .setEndsAtMs(acme.nowMs + HOUR_MS)
              .build();
      acme.catalog.put(Sessions.name(session), session);
    }
  }

  private void signIn(int times) {
    for (int i = 0; i < times; i++) {
      var _ = acme.change(next());
    }
  }

  private IdentityChange.Builder next() {
    IdentityChange.Builder change = IdentityFixture.start("corp:u" + users++, "", "s");
    change.getStartSessionBuilder().setExternal(CORP);
    return change;
  }
}
