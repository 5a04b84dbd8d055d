package io.quorate.gateway.etcd.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.gateway.auth.TestKeys;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.gateway.upstream.NodeClient;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ClusterRecord;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.UserRecord;
import io.quorate.model.access.ExternalAccess;
import io.quorate.model.access.TokenVerifier;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.grpc.Method;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The roles of a certificate's user across the cache's timers. */
final class UserCacheTest {
  private static final CatalogView VIEW =
      CatalogView.newBuilder()
          .setCluster(ClusterRecord.newBuilder().setFormatLevel(FormatLevel.SUPPORTED.number()))
          .addSigningKeys(TestKeys.generate("key").record(1))
          .addGroups(GroupRecord.newBuilder().setGroupId(CatalogKeys.GROUP).addReplicas("n1"))
          .addTenants(TenantRecord.newBuilder().setTenantId(7).setName("acme"))
          .build();
  private static final Future<UserRecord> OUTAGE =
      Future.failedFuture(ErrorCode.UNAVAILABLE.error("down"));

  private Future<UserRecord> stored = Future.succeededFuture(record("writer").build());
  private long nowMs;
  private int reads;

  private CatalogView view = VIEW;
  private final CatalogSource catalogs =
      new CatalogSource() {
        @Override
        public CatalogView current() {
          return view;
        }

        @Override
        public void suspectStale() {}
      };
  private final UserCache.User user =
      new UserCache(
              new CatalogClient(new Leader(), catalogs, 0),
              new TenantIndex(catalogs),
              new TokenVerifier(catalogs::current, () -> 0, check -> {}),
              () -> nowMs)
          .of(7, "ada");

  private final class Leader implements NodeClient {
    @Override
    @SuppressWarnings("unchecked") // Only users are looked up.
    public <Q, R> Future<R> call(String nodeId, Method<Q, R> method, Q request, long timeoutMs) {
      reads++;
      return (Future<R>) stored;
    }
  }

  private static UserRecord.Builder record(String role) {
    return UserRecord.newBuilder().setTenantId(7).addRoles(role);
  }

  private String roles() {
    assertThat(user.refresh().succeeded()).isTrue();
    return user.principal().map(known -> String.join(",", known.roleNames())).orElse("none");
  }

  @Test
  void aUserIsReadOnceAMinuteWhileTheCatalogIsUnchanged() {
    for (; nowMs <= 60_000; nowMs += 1_000) {
      assertThat(roles()).isEqualTo("writer");
    }

    assertThat(reads).isEqualTo(2);
  }

  @Test
  void aChangeOfTheCatalogAppliesAfterTwoSeconds() {
    assertThat(roles()).isEqualTo("writer");
    view = view.toBuilder().setRevision(9).build();
    stored = Future.succeededFuture(record("writer").setDisabled(true).build());
    nowMs = 1_999;
    assertThat(roles()).isEqualTo("writer");
    nowMs = 2_000;
    assertThat(roles()).isEqualTo("none");
  }

  @Test
  void theUserOfAnotherTenantWithTheSameNameHasNoRoles() {
    stored = Future.succeededFuture(record("owner").setTenantId(8).build());
    assertThat(roles()).isEqualTo("none");
  }

  @Test
  void onlyAKnownUserOutlastsAnOutage() {
    stored = OUTAGE;
    assertThat(user.refresh().failed()).isTrue();
    stored = Future.succeededFuture(record("reader").build());
    assertThat(roles()).isEqualTo("reader");

    stored = OUTAGE;
    for (; nowMs < 3_600_000; nowMs += 60_000) {
      assertThat(roles()).isEqualTo("reader");
    }
  }

  @Test
  void anUnusedCopyMayHaveMissedARevocation() {
    assertThat(roles()).isEqualTo("writer");
    stored = OUTAGE;
    nowMs = 600_000;
    assertThat(user.refresh().failed()).isTrue();
  }

  @Test
  void aRevocationAppliesAtOnceAndCostsOneRead() {
    assertThat(roles()).isEqualTo("writer");
    stored = Future.succeededFuture(record("reader").build());
    revoke();
    assertThat(roles()).isEqualTo("reader");
    assertThat(roles()).isEqualTo("reader");
    assertThat(reads).isEqualTo(2);
  }

  @Test
  void aRevokedUserWhoCannotBeReadGetsNoService() {
    assertThat(roles()).isEqualTo("writer");
    stored = OUTAGE;
    revoke();
    assertThat(user.refresh().failed()).isTrue();
    assertThatThrownBy(() -> user.current(0)).hasMessageContaining("can't be read");
  }

  @Test
  void aCertificateFromBeforeTheDeletionOfItsNameIsRejected() {
    stored = Future.succeededFuture(record("writer").setCertificatesFromMs(5_000).build());
    assertThat(roles()).isEqualTo("writer");
    assertThatThrownBy(() -> user.current(4_000)).hasMessageContaining("deleted user");
    assertThat(user.current(5_000).subject()).isEqualTo("ada");
  }

  private void revoke() {
    CatalogView.Builder next = view.toBuilder();
    next.getClusterBuilder().setAccessGeneration(1);
    next.addRevocationsBuilder()
        .setSessionId(ExternalAccess.userId(7, "ada"))
        .setBelowGeneration(1);
    view = next.build();
  }

  @Test
  void recentRolesAreUsedDuringARead() {
    assertThat(roles()).isEqualTo("writer");
    stored = Promise.<UserRecord>promise().future();
    view = view.toBuilder().setRevision(9).build();
    nowMs = 4_999;
    assertThat(roles()).isEqualTo("writer");
    nowMs = 6_000;
    assertThat(roles()).isEqualTo("writer");
    assertThat(reads).isEqualTo(2);
  }

  @Test
  void staleRolesAreUsedOnlyAfterAWaitForTheCatalog() throws Exception {
    assertThat(roles()).isEqualTo("writer");
    stored = Promise.<UserRecord>promise().future();
    view = view.toBuilder().setRevision(9).build();
    nowMs = 5_000;
    long startNanos = System.nanoTime();

    user.refresh().await(20, TimeUnit.SECONDS);

    assertThat(System.nanoTime() - startNanos).isGreaterThan(TimeUnit.MILLISECONDS.toNanos(900));
    assertThat(roles()).isEqualTo("writer");
  }

  @Test
  void belowTheFormatLevelAChangeIsNotAnnounced() {
    view = view.toBuilder().clearCluster().build();
    assertThat(roles()).isEqualTo("writer");
    stored = Future.succeededFuture(record("reader").build());

    nowMs = 2_000;

    assertThat(roles()).isEqualTo("reader");
  }
}
