package io.quorate.gateway.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.quorate.gateway.auth.SessionTokens.Session;
import io.quorate.gateway.catalog.RequestOrigin;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.RevocationRecord;
import io.quorate.internal.v1.SigningKeyRecord;
import io.quorate.internal.v1.TokenBasis;
import io.quorate.model.access.Principal;
import io.quorate.model.access.TokenVerifier;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The cache of API keys across its timers. */
final class BearerApiKeysTest {
  private static final String HEADER = "Bearer qk_2k0_secret";
  private static final long MINUTE_MS = 60_000;

  private CatalogView view = CatalogView.newBuilder().addSigningKeys(signingKey()).build();
  private long nowMs;
  private int reads;
  private Future<Session> stored = session("writer", 1, Long.MAX_VALUE);
  private final CatalogSource catalogs =
      new CatalogSource() {
        @Override
        public CatalogView current() {
          return view;
        }

        @Override
        public void suspectStale() {}
      };
  private final BearerApiKeys keys =
      new BearerApiKeys(
          new TokenVerifier(catalogs::current, () -> nowMs / 1_000, check -> {}),
          catalogs,
          (key, origin) -> {
            reads++;
            return stored;
          },
          ((InstantSource) () -> Instant.ofEpochMilli(nowMs)).withZone(ZoneOffset.UTC));

  private static SigningKeyRecord signingKey() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
      generator.initialize(512);
      return SigningKeyRecord.newBuilder()
          .setPublicKey(ByteString.copyFrom(generator.generateKeyPair().getPublic().getEncoded()))
          .build();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  private static Future<Session> session(String role, int generation, long endsAtSeconds) {
    return Future.succeededFuture(
        new Session(
            "default",
            2,
            "bot",
            List.of(role),
            "2k0",
            generation,
            endsAtSeconds,
            TokenBasis.getDefaultInstance()));
  }

  private Future<?> prepare() {
    return keys.prepare(HEADER, () -> new RequestOrigin("127.0.0.1", ""));
  }

  private Principal request() {
    assertThat(prepare().succeeded()).isTrue();
    return keys.authenticate(HEADER);
  }

  @Test
  void aStreamOutlastsTheLifetimeOfTokensWithOneReadAMinute() {
    request();
    for (; nowMs <= 60 * MINUTE_MS; nowMs += 5_000) {
      assertThat(keys.authenticate(HEADER).subject()).isEqualTo("bot");
    }
    assertThat(reads).isEqualTo(61);
  }

  @Test
  void concurrentRequestsShareOneRead() {
    Promise<Session> pending = Promise.promise();
    stored = pending.future();
    List<Future<?>> waiting = List.of(prepare(), prepare());
    assertThat(waiting).noneMatch(Future::isComplete);
    session("writer", 1, Long.MAX_VALUE).onComplete(pending);
    assertThat(waiting).allMatch(Future::succeeded);
    assertThat(reads).isOne();
  }

  @Test
  void aRevocationAppliesToTheNextRequest() {
    request();
    stored = session("reader", 2, Long.MAX_VALUE);
    view =
        view.toBuilder()
            .addRevocations(RevocationRecord.newBuilder().setSessionId("2k0").setBelowGeneration(2))
            .build();
    assertThatThrownBy(() -> keys.authenticate(HEADER)).hasMessageContaining("may have changed");
    assertThat(request().roleNames()).containsExactly("reader");
  }

  @Test
  void aKeyEndsAtItsExpiry() {
    stored = session("writer", 1, 10);
    request();
    nowMs = 10_000;
    stored = Future.failedFuture(ApiKeySignIn.refusal());
    assertThatThrownBy(this::request).hasMessageContaining("not valid");
  }

  @Test
  void withoutTheCatalogAKeyIsTrustedNoLongerThanAToken() {
    request();
    stored = Future.failedFuture(ErrorCode.UNAVAILABLE.error("no leader"));
    nowMs = 13 * MINUTE_MS;
    assertThat(request().subject()).isEqualTo("bot");
    nowMs = 15 * MINUTE_MS;
    assertThat(prepare().cause()).hasMessageContaining("no leader");
    assertThatThrownBy(() -> keys.authenticate(HEADER)).isInstanceOf(QuorateException.class);
  }
}
