package io.quorate.gateway.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.fake.MovableClock;
import io.quorate.gateway.problem.Problems;
import io.quorate.gateway.upstream.NodeClient;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.ListCatalogResponse;
import io.quorate.internal.v1.RevocationRecord;
import io.quorate.internal.v1.SessionRecord;
import io.quorate.internal.v1.SlidingSession;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.access.TokenVerifier;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.grpc.Method;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A token whose signing key was retired long ago, at a gateway that has just started. */
class SlidingTokensTest {
  private static final TestKeys RETIRED = TestKeys.generate("old");
  private static final TestKeys CURRENT = TestKeys.generate("new");
  private static final int IDLE_MS = 3_600_000;

  private final MovableClock clock = new MovableClock();
  private final TestKeys.Catalogs catalogs =
      new TestKeys.Catalogs(
          TestKeys.catalog(CURRENT.record(2)).toBuilder()
              .addTenants(TenantRecord.newBuilder().setTenantId(7).setName("acme"))
              .build());
  private final SessionRecord.Builder session =
      SessionRecord.newBuilder()
          .setSessionId("s")
          .setGeneration(1)
          .addRoles("writer")
          .setRenewedAtMs(clock.millis())
          .setEndsAtMs(clock.millis() + 2 * IDLE_MS)
          .setSliding(SlidingSession.newBuilder().setPublicKey(RETIRED.record(1).getPublicKey()));
  private final Leader leader = new Leader();
  private final SlidingTokens tokens =
      new SlidingTokens(
          new CachedSession.Source(
              new CatalogClient(leader, catalogs, 0),
              catalogs,
              new TokenVerifier(catalogs::current, clock::seconds, check -> {}),
              clock,
              IDLE_MS),
          new SignInThrottle(3, clock));

  private final class Leader implements NodeClient {
    boolean isDown;
    int writes;

    @Override
    @SuppressWarnings("unchecked") // The request's type decides that of the response.
    public <Q, R> Future<R> call(String nodeId, Method<Q, R> method, Q request, long timeoutMs) {
      if (isDown) {
        return Future.failedFuture(ErrorCode.UNAVAILABLE.error("down"));
      }
      if (request instanceof CatalogChange change) {
        if (session.getEndsAtMs() <= clock.millis()) {
          return Future.failedFuture(SessionTokens.refusal());
        }
        writes++;
        session
            .setRenewedAtMs(clock.millis())
            .setEndsAtMs(clock.millis() + change.getIdentity().getExtendSession().getLifetimeMs());
        return Future.succeededFuture((R) CatalogChanged.newBuilder().setSession(session).build());
      }
      return Future.succeededFuture(
          (R)
              ListCatalogResponse.newBuilder()
                  .addRows(
                      ListCatalogResponse.Row.newBuilder()
                          .setRecord(session.build().toByteString()))
                  .build());
    }
  }

  private static String token(TestKeys signer) {
    return signer.sign(
        "{\"alg\":\"RS256\",\"kid\":\"old\"}",
        "{\"sliding\":true,\"tenant_id\":7,\"sub\":\"ada\",\"sid\":\"s\",\"gen\":1,\"exp\":1}");
  }

  /** Returns the caller's roles, or the error's code. */
  private String use(String token) {
    Caller plain =
        () -> {
          throw new AssertionError("the token is a sliding one");
        };
    return Future.succeededFuture()
        .compose(now -> tokens.identify(token, "192.0.2.1", plain))
        .compose(caller ->
            caller.refresh().map(recent -> String.join(",", caller.current().roleNames())))
        .otherwise(failure -> Problems.codeOf(failure).name())
        .result();
  }

  @Test
  void itLastsForMonthsAtOneWriteAnHourAndEndsWhenIdle() {
    String token = token(RETIRED);
    for (int step = 0; step < 10_000; step++) {
      clock.advance(Duration.ofMinutes(15));
      assertThat(use(token)).isEqualTo("writer");
    }
    assertThat(leader.writes).isLessThanOrEqualTo(2_500);

    clock.advance(Duration.ofHours(2));
    assertThat(use(token)).isEqualTo("UNAUTHENTICATED");
  }

  @Test
  void aForgedTokenNeitherSignsInNorExtendsTheSession() {
    clock.advance(Duration.ofMinutes(90));
    assertThat(use(token(CURRENT))).isEqualTo("UNAUTHENTICATED");
    assertThat(leader.writes).isZero();
  }

  @Test
  void itWorksWithoutTheCatalogUnlessItIsRevoked() {
    String token = token(RETIRED);
    assertThat(use(token)).isEqualTo("writer");
    leader.isDown = true;
    for (int step = 0; step < 18; step++) {
      clock.advance(Duration.ofMinutes(5));
      assertThat(use(token)).isEqualTo("writer");
    }

    session.setGeneration(2).setRoles(0, "reader");
    catalogs.view =
        catalogs.view.toBuilder()
            .addRevocations(RevocationRecord.newBuilder().setSessionId("s").setBelowGeneration(2))
            .build();
    assertThat(use(token)).isEqualTo("UNAVAILABLE");
    leader.isDown = false;
    assertThat(use(token)).isEqualTo("reader");
  }

  @Test
  void aCopyThatMayHaveMissedARevocationNeedsTheCatalog() {
    String token = token(RETIRED);
    assertThat(use(token)).isEqualTo("writer");
    clock.advance(Duration.ofMinutes(18));
    leader.isDown = true;

    assertThat(List.of(use(token), use(token))).containsOnly("UNAVAILABLE");
  }
}
