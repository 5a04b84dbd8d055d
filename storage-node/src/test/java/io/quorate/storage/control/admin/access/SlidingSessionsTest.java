package io.quorate.storage.control.admin.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.CreateApiKeyRequest;
import io.quorate.internal.v1.ExtendSessionRequest;
import io.quorate.internal.v1.IdentityChange;
import io.quorate.internal.v1.SessionRecord;
import io.quorate.internal.v1.SigningKeyRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.error.ErrorCode;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SlidingSessionsTest {
  private static final long LIFETIME_MS = 7_200_000;

  private final IdentityFixture acme = new IdentityFixture();
  private int signIns;

  @BeforeEach
  void createUser() {
    acme.user("ada", "writer");
    acme.catalog.put(
        CatalogKeys.signingKey("k"), SigningKeyRecord.newBuilder().setKeyId("k").build());
  }

  private SessionRecord share(String apiKeyId) {
    IdentityChange.Builder change = IdentityChange.newBuilder();
    change
        .getShareSessionBuilder()
        .setIdPrefix("p")
        .setApiKeyId(apiKeyId)
        .setSigningKeyId("k")
        .getStartBuilder()
        .setUsername("ada")
        .setVerifiedHash("ada")
        .setSessionId("p" + ++signIns)
        .setLifetimeMs(LIFETIME_MS);
    return acme.change(change).getSession();
  }

  private static IdentityChange.Builder extension(SessionRecord session) {
    return IdentityChange.newBuilder()
        .setExtendSession(
            ExtendSessionRequest.newBuilder()
                .setUsername("ada")
                .setSessionId(session.getSessionId())
                .setLifetimeMs(LIFETIME_MS));
  }

  @Test
  void signInsShareASessionThatNeverReturnsOnceItIsIdle() {
    SessionRecord first = share("");
    acme.nowMs += LIFETIME_MS - 1;
    assertThat(share("").getSessionId()).isEqualTo(first.getSessionId());

    acme.nowMs += LIFETIME_MS;
    acme.refused(ErrorCode.UNAUTHENTICATED, extension(first));
    assertThat(share("").getSessionId()).isNotEqualTo(first.getSessionId());
  }

  @Test
  void aSessionIsRevokedLongAfterItsLastWrite() {
    SessionRecord session = share("");
    acme.nowMs += 2 * RevocationList.RETENTION_MS;
    acme.change(IdentityFixture.end("ada", ""));
    assertThat(acme.isGood(session)).isFalse();
  }

  @Test
  void aSessionHasTheRolesAndTheExpiryOfItsKey() {
    acme.change(
        IdentityChange.newBuilder()
            .setCreateApiKey(
                CreateApiKeyRequest.newBuilder()
                    .setKeyId("7k")
                    .setUsername("ada")
                    .addRoles("reader")
                    .setLifetimeMs(1_000)));

    SessionRecord extended = acme.change(extension(share("7k"))).getSession();

    assertThat(extended.getRolesList()).containsExactly("reader");
    assertThat(extended.getEndsAtMs()).isEqualTo(acme.nowMs + 1_000);
  }

  @Test
  void anOrdinarySessionDoesNotSlide() {
    acme.refused(ErrorCode.UNAUTHENTICATED, extension(acme.signIn("ada")));
  }
}
