package io.quorate.gateway.auth;

import static io.quorate.proto.error.QuorateException.invalid;

import io.quorate.client.admin.Schema;
import io.quorate.gateway.audit.SignInJournal;
import io.quorate.gateway.auth.SessionTokens.Renewal;
import io.quorate.gateway.auth.SessionTokens.Session;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.catalog.RequestOrigin;
import io.quorate.gateway.issuer.SingleSignOn;
import io.quorate.gateway.metrics.GatewayMetrics;
import io.quorate.gateway.metrics.LoginOutcome;
import io.quorate.gateway.problem.Problems;
import io.quorate.internal.v1.Actor;
import io.quorate.internal.v1.EndSessionsRequest;
import io.quorate.internal.v1.IdentityChange;
import io.quorate.internal.v1.RenewSessionRequest;
import io.quorate.internal.v1.SetPasswordRequest;
import io.quorate.internal.v1.StartSessionRequest;
import io.quorate.internal.v1.TokenCreator;
import io.quorate.internal.v1.UserRecord;
import io.quorate.model.access.Principal;
import io.quorate.model.secret.RandomBytes;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import java.time.Clock;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Starts sessions by password and renews them by token. An unknown tenant, an unknown user, a wrong
 * password and a disabled user get the same error after the same work. One per event loop.
 */
record SignIn(
    CatalogClient catalog,
    PasswordVerifier passwords,
    SignInThrottle throttle,
    SessionTokens tokens,
    SignInJournal journal,
    Clock clock,
    GatewayMetrics metrics) {
  private static final int SESSION_ID_BYTES = 8;

  /** A caller's unverified credentials. */
  record Credentials(
      @Schema(maxLength = MAX_TENANT_LENGTH) String tenant,
      String username,
      @Schema(maxLength = MAX_PASSWORD_LENGTH) String password) {
    static final int MAX_TENANT_LENGTH = 64;
    static final int MAX_PASSWORD_LENGTH = 1_024;

    Actor actor(RequestOrigin origin) {
      return origin.actor(tenant, username);
    }

    @Override
    public String toString() {
      return "Credentials[not shown]";
    }
  }

  Future<Session> byPassword(Credentials claimed, RequestOrigin origin) {
    return byPassword(claimed, origin, user -> start(claimed, user.getPasswordHash(), origin));
  }

  /** Changes the password, which may be a one-time password, and signs in. */
  Future<Session> byNewPassword(Credentials claimed, String chosen, RequestOrigin origin) {
    NewPassword.require(chosen, claimed.username());
    if (chosen.equals(claimed.password())) {
      throw ErrorCode.WEAK_PASSWORD.error("the new password must differ from the current one");
    }
    return byPassword(claimed, origin, user -> change(claimed, user, chosen, origin));
  }

  /** Verifies a password, and lets {@code next} provide the session. */
  Future<Session> byPassword(
      Credentials claimed, RequestOrigin origin, Function<UserRecord, Future<Session>> next) {
    return counted(LoginOutcome.ACCEPTED, () -> verified(claimed, origin, next))
        .onFailure(refusal -> journal.refused(claimed.actor(origin), refusal));
  }

  /** Starts the session of a user whom an identity provider has signed in. */
  Future<Session> byProvider(
      Supplier<Future<SingleSignOn.SignedOn>> verification, RequestOrigin origin) {
    return counted(
            LoginOutcome.ACCEPTED,
            () ->
                verification
                    .get()
                    .compose(user ->
                        start(
                            origin.actor(
                                user.identity().tenant().getName(), user.identity().username()),
                            StartSessionRequest.newBuilder().setExternal(user.session()))))
        .onFailure(refusal -> journal.refused(origin.actor("", ""), refusal));
  }

  /** Starts a session of the administrator with whose token a machine has just joined. */
  Future<Session> byMachineToken(TokenCreator creator, RequestOrigin origin) {
    return counted(
        LoginOutcome.ACCEPTED,
        () ->
            start(
                origin.actor(Principal.SYSTEM_TENANT, creator.getUsername()),
                StartSessionRequest.newBuilder()
                    .setVerifiedHash(creator.getPasswordHash())
                    .setSessionId(creator.getSessionId())));
  }

  Future<Session> byRefreshToken(String token, RequestOrigin origin) {
    return counted(LoginOutcome.RENEWED, () -> renew(tokens.readRefresh(token), origin));
  }

  /** Renews a UI session by the unexpired access token in its cookie. */
  Future<Session> byUiToken(String token, RequestOrigin origin) {
    return counted(LoginOutcome.RENEWED, () -> renew(tokens.readUiAccess(token), origin));
  }

  /** Verifies the password, subject to throttling, and passes the user to {@code next}. */
  private Future<Session> verified(
      Credentials claimed, RequestOrigin origin, Function<UserRecord, Future<Session>> next) {
    SignInThrottle.Attempt attempt =
        throttle.begin(claimed.tenant() + "/" + claimed.username(), origin.address());
    return passwords.admit(() ->
        catalog
            .user(claimed.tenant(), claimed.username())
            .compose(user -> require(claimed, user, attempt))
            .compose(next));
  }

  private Future<UserRecord> require(
      Credentials claimed, Optional<UserRecord> user, SignInThrottle.Attempt attempt) {
    attempt.requireUsual(user.orElse(UserRecord.getDefaultInstance()).getAddressesList());
    Optional<String> hash = user.map(UserRecord::getPasswordHash).filter(known -> !known.isEmpty());
    return passwords
        .matches(claimed.password(), hash, attempt)
        .map(matches -> {
          Optional<UserRecord> accepted =
              user.filter(known -> matches && !known.getDisabled() && !hasEnded(known));
          attempt.verified(accepted.isPresent());
          return accepted.orElseThrow(SignIn::refusal);
        });
  }

  private boolean hasEnded(UserRecord user) {
    return user.getOneTimeUntilMs() != 0 && user.getOneTimeUntilMs() <= clock.millis();
  }

  private Future<Session> start(Credentials claimed, String verifiedHash, RequestOrigin origin) {
    return start(
        claimed.actor(origin), StartSessionRequest.newBuilder().setVerifiedHash(verifiedHash));
  }

  private Future<Session> start(Actor user, StartSessionRequest.Builder request) {
    request.setUsername(user.getSubject()).setLifetimeMs(tokens.lifetimes().sessionMs());
    if (request.getSessionId().isEmpty()) {
      request.setSessionId(newSessionId());
    }
    return catalog
        .signIn(user, in(user.getTenant()).setStartSession(request).build())
        .map(started -> Session.of(user.getTenant(), started.getSession()));
  }

  ExchangeCheck exchangeCheck() {
    return ExchangeCheck.begin(catalog, tokens.verifier().view());
  }

  TenantSwitch switches() {
    return new TenantSwitch(catalog, tokens);
  }

  static String newSessionId() {
    return RandomBytes.hex(SESSION_ID_BYTES);
  }

  private Future<Session> change(
      Credentials claimed, UserRecord user, String chosen, RequestOrigin origin) {
    SetPasswordRequest.Builder request =
        SetPasswordRequest.newBuilder()
            .setUsername(claimed.username())
            .setVerifiedHash(user.getPasswordHash());
    return passwords
        .hash(chosen)
        .compose(hash -> {
          IdentityChange change =
              in(claimed.tenant()).setSetPassword(request.setPasswordHash(hash)).build();
          return catalog
              .change(claimed.actor(origin), change)
              .compose(
                  changed -> start(claimed, hash, origin).recover(SignIn::passwordChangedOnly));
        });
  }

  private static IdentityChange.Builder in(String tenant) {
    return IdentityChange.newBuilder().setTenant(tenant);
  }

  /** Fails with a code that is not retryable, so that clients don't resend the old password. */
  private static Future<Session> passwordChangedOnly(Throwable failure) {
    return Future.failedFuture(
        ErrorCode.OUTCOME_UNKNOWN.error(
            "the password was changed, but no session could be started; log in with the new password",
            failure));
  }

  private Future<Session> renew(Renewal renewal, RequestOrigin origin) {
    RenewSessionRequest request =
        RenewSessionRequest.newBuilder()
            .setUsername(renewal.username())
            .setSessionId(renewal.sessionId())
            .setGeneration(renewal.generation())
            .build();
    return catalog
        .signIn(
            origin.actor(renewal.tenant(), renewal.username()),
            in(renewal.tenant()).setRenewSession(request).build())
        .map(renewed -> {
          if (!renewed.hasSession()) {
            throw SessionTokens.refusal();
          }
          return Session.of(renewal.tenant(), renewed.getSession());
        });
  }

  /**
   * Revokes the caller's session, or all of the user's sessions. Completes when renewal is no
   * longer possible; access tokens are rejected everywhere shortly afterwards.
   *
   * @throws QuorateException INVALID_ARGUMENT for an API key, which has no session
   */
  Future<Void> logout(Principal caller, boolean everywhere, RequestOrigin origin) {
    if (!everywhere && caller.hasApiKey()) {
      throw invalid("an API key has no session to log out of; revoke the API key instead");
    }
    EndSessionsRequest request =
        EndSessionsRequest.newBuilder()
            .setUsername(caller.subject())
            .setSessionId(everywhere ? "" : caller.sessionId())
            .build();
    return catalog
        .change(
            origin.actor(caller),
            in(caller.tenant()).setTenantId(caller.tenantId()).setEndSessions(request).build())
        .<Void>mapEmpty()
        // Another request has already ended the session.
        .recover(Problems.on(ErrorCode.NOT_FOUND, Future.succeededFuture()));
  }

  private static QuorateException refusal() {
    return ErrorCode.UNAUTHENTICATED.error("tenant, user name or password is wrong");
  }

  /**
   * Records an attempt's outcome in the metrics. A user or session that was deleted meanwhile gets
   * the same error as an unknown user.
   */
  private Future<Session> counted(LoginOutcome success, Supplier<Future<Session>> attempt) {
    return Future.succeededFuture()
        .compose(now -> attempt.get())
        .recover(Problems.handling(ErrorCode.NOT_FOUND, unknown -> Future.failedFuture(refusal())))
        .onComplete(ended -> count(success, ended));
  }

  /** Records the outcome of a sign-in of any kind in the metrics. */
  void count(LoginOutcome success, AsyncResult<Session> ended) {
    metrics.login(ended.succeeded() ? success : outcome(ended.cause()));
  }

  private static LoginOutcome outcome(Throwable failure) {
    return switch (Problems.codeOf(failure)) {
      case UNAUTHENTICATED, PASSWORD_CHANGE_NEEDED -> LoginOutcome.REFUSED;
      case TOO_MANY_REQUESTS -> LoginOutcome.THROTTLED;
      default -> LoginOutcome.FAILED;
    };
  }
}
