package io.quorate.client;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.client.admin.ApiKeyLabel;
import io.quorate.client.admin.KeyGrant;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Login, logout and token refresh. */
public final class Auth {
  private final Transport transport;

  Auth(Transport transport) {
    this.transport = transport;
  }

  /**
   * The caller's identity, as the server authenticated it.
   *
   * @param grants the keys that all of the caller's roles allow; empty without a custom role
   * @param tenants the tenants of a session of single sign-on, with its own; otherwise empty
   * @param displayName what the provider of single sign-on calls the user; never an identity
   */
  public record Identity(
      String subject,
      String tenant,
      List<String> roles,
      @Nullable String expiresAt,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) List<KeyGrant> grants,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> tenants,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String displayName) {
    public Identity {
      grants = grants == null ? List.of() : List.copyOf(grants);
      tenants = tenants == null ? List.of() : List.copyOf(tenants);
    }
  }

  /** The prefix that distinguishes API keys from refresh tokens. */
  static final String API_KEY = "qk_";

  private static final ResponseDecoder<Tokens> TOKENS =
      ResponseDecoder.ofBody(body -> tokens(Json.object(body)));

  private record Login(String tenant, String username, String password) {}

  private record PasswordChange(
      String tenant, String username, String password, String newPassword) {}

  /** Signs in and stores the tokens; {@code tenant} is {@code system} for staff. */
  public Tokens login(String tenant, String username, String password) {
    return signIn(
        () -> ask(HttpCall.post("/v1/auth/login"), new Login(tenant, username, password)));
  }

  /**
   * Signs in with an API key. The token store keeps the key in place of a refresh token, since the
   * key is exchanged for each new access token.
   */
  public Tokens loginWithApiKey(String apiKey) {
    return signIn(() -> exchange(apiKey));
  }

  /**
   * Signs in with a token of an external issuer that staff have configured. There is no refresh
   * token: call this again with a valid token before the access token expires. {@link
   * QuorateClient.Builder#issuerTokenFile} does that for a token in a file.
   *
   * @param tenant may be null if the token grants access to only one tenant
   */
  public Tokens loginWithToken(String token, @Nullable String tenant) {
    return stored(exchangeIssuerToken(token, tenant));
  }

  /** Safe to retry after a lost response, since an exchange starts no session. */
  Tokens exchangeIssuerToken(String token, @Nullable String tenant) {
    Map<String, String> body = new HashMap<>();
    body.put("grant_type", "urn:ietf:params:oauth:grant-type:token-exchange");
    body.put("subject_token", token);
    if (tenant != null) {
      body.put("tenant", tenant);
    }
    HttpCall call = new HttpCall("POST", "/v1/auth/token", HttpCall.Effect.REPEATABLE);
    return attempt(() -> ask(call, body));
  }

  /** The names of the issuers that offer single sign-on. */
  public List<String> signOnIssuers() {
    return Blocking.read(
        transport.sendAnonymous(
            HttpCall.get("/v1/auth/sso"),
            ResponseDecoder.ofBody(body -> Json.read(body, SignOnIssuers.class).issuers())));
  }

  private record SignOnIssuers(List<String> issuers) {}

  /** The part of single sign-on that involves the user. */
  public interface Browser {
    /** Opens a URL, and returns the query parameters of the redirect that has this state. */
    Map<String, String> signIn(URI url, String state);
  }

  /**
   * Signs in through an identity provider, and stores the tokens.
   *
   * @param tenant may be null if the user has access to only one tenant
   */
  public Tokens loginWithProvider(
      String issuer, URI redirect, @Nullable String tenant, Browser browser) {
    SignOn signOn = tenant == null ? signOn(issuer) : signOn(issuer).tenant(tenant);
    return signOn.withBrowser(redirect, browser).tokens();
  }

  /** Prepares a sign-in through an identity provider, with a choice of the flow and the tenant. */
  public SignOn signOn(String issuer) {
    return new SignOn(this, transport, issuer, Map.of(), false);
  }

  /**
   * Changes a password, which may be a one-time one, and signs in with the new one. All other
   * sessions of the user are revoked.
   */
  public Tokens changePassword(
      String tenant, String username, String password, String newPassword) {
    PasswordChange change = new PasswordChange(tenant, username, password, newPassword);
    return stored(ask(HttpCall.post("/v1/auth/password"), change));
  }

  /**
   * Revokes the session and clears the stored tokens, which are cleared even if this throws. An API
   * key has no session, so its tokens are only cleared.
   */
  public void logout() {
    boolean hasSession = transport.credentials().sessionToken().isPresent();
    try {
      if (hasSession) {
        HttpCall call = new HttpCall("POST", "/v1/auth/logout", HttpCall.Effect.REPEATABLE);
        transport.await(call, ResponseDecoder.NOTHING);
      }
    } catch (QuorateException e) {
      // After a lost response, the retry's rejection is the cause of an unknown outcome.
      QuorateException last = e.getCause() instanceof QuorateException cause ? cause : e;
      if (last.code() != ErrorCode.UNAUTHENTICATED) {
        throw e;
      }
    } finally {
      transport.credentials().clear();
    }
  }

  /**
   * Returns an opaque id of the tenant's data, to save with the progress of resumable work. It
   * differs for another cluster or tenant, and after a restore in place or a recovery.
   *
   * @return empty if the gateway runs a version without this id
   */
  public Optional<String> dataId() {
    return transport.await(
        HttpCall.get("/v1/auth/whoami"),
        ResponseDecoder.ofBody(
            body -> Optional.ofNullable(Json.object(body).path("data_id").textValue())));
  }

  public Identity whoami() {
    return transport.await(
        HttpCall.get("/v1/auth/whoami"),
        ResponseDecoder.ofBody(body -> Json.read(body, Identity.class)));
  }

  /**
   * Returns what an issuer calls a user of the caller's tenant, such as an author. That name is not
   * unique.
   */
  public Optional<String> displayName(String username) {
    return transport.await(
        HttpCall.get(
            "/v1/auth/display-name?user="
                + URLEncoder.encode(username, StandardCharsets.UTF_8).replace("+", "%20")),
        ResponseDecoder.ofBody(
            body -> Optional.ofNullable(Json.object(body).path("display_name").textValue())));
  }

  /** Describes an API key of the caller's tenant, such as an author's; empty if it was revoked. */
  public Optional<ApiKeyLabel> apiKey(String id) {
    return apiKeyLabel("?id=" + PercentEncoding.query(id));
  }

  /** Describes the API key that this client uses, with its expiry; empty for other credentials. */
  public Optional<ApiKeyLabel> apiKey() {
    return apiKeyLabel("");
  }

  private Optional<ApiKeyLabel> apiKeyLabel(String query) {
    JsonNode key =
        transport.await(
            HttpCall.get("/v1/auth/api-key" + query), ResponseDecoder.ofBody(Json::object));
    Instant expiresAt =
        key.has("expires_at") ? KvResponses.time(key.path("expires_at").asText()) : null;
    return Optional.ofNullable(key.path("name").textValue())
        .map(name -> new ApiKeyLabel(name, expiresAt));
  }

  /**
   * Returns the access token, for requests that this client does not send itself. A token that is
   * about to expire is refreshed first, so calling this every few seconds always gives a valid one.
   */
  public String accessToken() {
    return Blocking.read(transport.credentials().lasting()).accessToken();
  }

  /** Called by the token store, under its lock. */
  Tokens refresh(Tokens old) {
    String refreshToken = old.refreshToken();
    if (refreshToken == null) {
      throw ErrorCode.UNAUTHENTICATED.error(
          "the access token has expired and there is no refresh token; sign in again");
    }
    try {
      return exchange(refreshToken);
    } catch (QuorateException e) {
      if (e.code() == ErrorCode.UNAUTHENTICATED) {
        throw ErrorCode.UNAUTHENTICATED.error(
            "the session has expired or was revoked; sign in again", e.getCause());
      }
      if (e.code() == ErrorCode.OUTCOME_UNKNOWN) {
        // The call that needs the token was not sent.
        throw ErrorCode.UNAVAILABLE.error("the token refresh got no response", e.getCause());
      }
      throw e;
    }
  }

  /** Safe to retry after a lost response: the server briefly accepts a refresh token again. */
  private Tokens exchange(String secret) {
    boolean isKey = secret.startsWith(API_KEY);
    String kind = isKey ? "api_key" : "refresh_token";
    HttpCall call = new HttpCall("POST", "/v1/auth/token", HttpCall.Effect.REPEATABLE);
    Tokens tokens = ask(call, Map.of("grant_type", kind, kind, secret));
    return isKey ? new Tokens(tokens.accessToken(), secret, tokens.expiresAt()) : tokens;
  }

  /** Token requests carry no access token. */
  private Tokens ask(HttpCall call, Object body) {
    return Blocking.write(transport.sendAnonymous(call.json(Json.body(body)), TOKENS));
  }

  private Tokens signIn(Supplier<Tokens> request) {
    return stored(attempt(request));
  }

  /** A sign-in without a response leaves at most a session that nobody can use. */
  <T> T attempt(Supplier<T> request) {
    try {
      return request.get();
    } catch (QuorateException e) {
      if (e.code() == ErrorCode.OUTCOME_UNKNOWN) {
        throw ErrorCode.UNAVAILABLE.error(
            "the sign-in at " + transport.server() + " got no response; try again", e.getCause());
      }
      throw e;
    }
  }

  Tokens stored(Tokens tokens) {
    transport.credentials().save(tokens);
    return tokens;
  }

  static Tokens tokens(JsonNode answer) {
    String access = answer.path("access_token").textValue();
    if (access == null) {
      throw ErrorCode.INTERNAL.error("the server's response has no access token");
    }
    long seconds = answer.path("expires_in").asLong(0);
    return new Tokens(
        access,
        answer.path("refresh_token").textValue(),
        seconds > 0 ? Instant.now().plusSeconds(seconds) : null);
  }
}
