package io.quorate.gateway.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.gateway.auth.SessionTokens.Session;
import io.quorate.gateway.auth.SignIn.Credentials;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.catalog.RequestOrigin;
import io.quorate.gateway.metrics.LoginOutcome;
import io.quorate.internal.v1.Actor;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.IdentityChange;
import io.quorate.internal.v1.ShareSessionRequest;
import io.quorate.internal.v1.UserRecord;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.secret.RandomBytes;
import io.quorate.proto.bytes.Sha256;
import io.quorate.proto.error.ErrorCode;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.function.Function;

/**
 * The sign-in of the etcd port, which has one field for a password or an API key. Its clients sign
 * in for each stream, many at a time, and don't retry. So identical sign-ins in flight share one
 * result, others wait for the login queue, and all sign-ins of a credential share a sliding
 * session. One per event loop.
 */
public final class SecretSignIn {
  private static final int QUEUE_RETRY_MS = 100;
  private static final int QUEUE_RETRIES = 200;
  private static final int ID_PART_BYTES = 8;

  private final Vertx vertx;
  private final SignIn signIn;
  private final ApiKeySignIn apiKeys;
  private final SlidingTokens sliding;
  private final Map<Client, Future<String>> results = new HashMap<>();
  private final UnverifiedLimit waitingKeys = new UnverifiedLimit();
  private final UnverifiedLimit waitingPasswords = new UnverifiedLimit();

  /** Clients at other addresses have other limits, so they must not learn of a result. */
  private record Client(Credentials claimed, String address) {}

  SecretSignIn(Vertx vertx, SignIn signIn, ApiKeySignIn apiKeys, int idleMs) {
    this.vertx = vertx;
    this.signIn = signIn;
    this.apiKeys = apiKeys;
    this.sliding =
        new SlidingTokens(
            new CachedSession.Source(
                signIn.catalog(),
                apiKeys.catalogs(),
                signIn.tokens().verifier(),
                signIn.clock(),
                idleMs),
            signIn.throttle());
  }

  /** The verifier of the tokens that {@link #token} returns. */
  public SlidingTokens tokens() {
    return sliding;
  }

  /**
   * Returns a token.
   *
   * @param secret the user's password, or one of its API keys
   * @return fails with UNAUTHENTICATED if the secret is not this user's
   */
  public Future<String> token(String tenant, String username, String secret, RequestOrigin origin) {
    Client client = new Client(new Credentials(tenant, username, secret), origin.address());
    return (ApiKey.parse(secret).isPresent() ? waitingKeys : waitingPasswords)
        .run(
            origin.address(),
            () -> {
              Future<String> result =
                  results.computeIfAbsent(client, first -> token(first.claimed(), origin));
              return result.andThen(ended -> results.remove(client, result));
            });
  }

  private Future<String> token(Credentials claimed, RequestOrigin origin) {
    SessionTokens tokens = signIn.tokens();
    boolean isKey = ApiKey.parse(claimed.password()).isPresent();
    if (!FormatLevel.ETCD_ACCESS.isActiveIn(apiKeys.catalogs().current())) {
      return (isKey ? byKey(claimed, origin) : signIn.byPassword(claimed, origin))
          .map(session -> tokens.access(session).token());
    }
    String keyId = signingKeyId();
    ShareSessionRequest.Builder request = ShareSessionRequest.newBuilder().setSigningKeyId(keyId);
    Future<Session> shared =
        isKey
            ? byKey(claimed, origin)
                .compose(key ->
                    share(claimed.actor(origin), key.tenantId(), request.setApiKeyId(key.id())))
            : byPassword(claimed, origin, request);
    // A session verifies its tokens with one key, and a rotation may have taken effect meanwhile.
    return shared
        .map(session -> tokens.sliding(session).token())
        .compose(token ->
            keyId.equals(signingKeyId()) ? Future.succeededFuture(token) : token(claimed, origin));
  }

  private String signingKeyId() {
    return signIn.tokens().signer().keyId(signIn.clock().millis());
  }

  private Future<Session> byKey(Credentials claimed, RequestOrigin origin) {
    return apiKeys
        .byKey(claimed.password(), origin)
        .map(session -> {
          if (!session.tenant().equals(claimed.tenant())
              || !session.username().equals(claimed.username())) {
            throw ErrorCode.UNAUTHENTICATED.error("the API key belongs to another user");
          }
          return session;
        })
        .onComplete(ended -> signIn.count(LoginOutcome.ACCEPTED, ended));
  }

  private Future<Session> byPassword(
      Credentials claimed, RequestOrigin origin, ShareSessionRequest.Builder request) {
    Actor actor = claimed.actor(origin);
    Function<UserRecord, Future<Session>> share =
        user -> {
          request.getStartBuilder().setVerifiedHash(user.getPasswordHash());
          return share(actor, user.getTenantId(), request);
        };
    return whenQueueHasRoom(QUEUE_RETRIES)
        .compose(room -> signIn.byPassword(claimed, origin, share))
        .compose(session -> signIn.journal().accepted(actor).map(session));
  }

  private Future<Void> whenQueueHasRoom(int retries) {
    return retries > 0 && signIn.passwords().isFull()
        ? vertx.timer(QUEUE_RETRY_MS).compose(due -> whenQueueHasRoom(retries - 1))
        : Future.succeededFuture();
  }

  /** Finds the session of a verified credential. It writes only to start or extend that session. */
  private Future<Session> share(Actor actor, int tenantId, ShareSessionRequest.Builder request) {
    String credential =
        String.join(
            " ",
            request.getSigningKeyId(),
            request.getApiKeyId(),
            request.getStart().getVerifiedHash());
    String prefix =
        HexFormat.of().formatHex(Sha256.of(credential.getBytes(UTF_8)), 0, ID_PART_BYTES);
    request
        .setIdPrefix(prefix)
        .getStartBuilder()
        .setUsername(actor.getSubject())
        .setSessionId(prefix + RandomBytes.hex(ID_PART_BYTES))
        .setLifetimeMs(sliding.source().lifetimeMs());
    IdentityChange change =
        IdentityChange.newBuilder()
            .setTenant(actor.getTenant())
            .setTenantId(tenantId)
            .setShareSession(request)
            .build();
    CatalogClient catalog = signIn.catalog();
    return catalog
        .session(tenantId, actor.getSubject(), prefix)
        .compose(found ->
            found.isEmpty() || sliding.source().needsExtension(found.get())
                ? catalog.signIn(actor, change).map(CatalogChanged::getSession)
                : Future.succeededFuture(found.get()))
        .map(record -> Session.of(actor.getTenant(), record));
  }

  /** Hashes a new password, on the threads that verify passwords. */
  public Future<String> hash(String password) {
    return signIn.passwords().admittedHash(password);
  }
}
