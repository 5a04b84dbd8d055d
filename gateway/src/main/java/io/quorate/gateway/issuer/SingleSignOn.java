package io.quorate.gateway.issuer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.admin.Schema;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.internal.v1.ExternalSession;
import io.quorate.internal.v1.IssuerRecord;
import io.quorate.proto.auth.SignedToken;
import io.quorate.proto.bytes.Sha256;
import io.quorate.proto.catalog.FormatLevel;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.file.TextFile;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * OpenID Connect's authorization code flow with PKCE (RFC 7636). The gateway keeps no state between
 * the two steps, so any gateway can finish a sign-in. The client keeps the random verifier, and the
 * state and the nonce are hashes of it, which ties the provider's response to that client.
 *
 * <p>vertx-auth's OAuth client is not used, because its requests would bypass {@link GuardedFetch}.
 * One per event loop.
 */
public final class SingleSignOn {
  private static final Logger log = LoggerFactory.getLogger(SingleSignOn.class);
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final int VERIFIER_BYTES = 32;

  /** An ID token can list hundreds of groups. */
  private static final int MAX_TOKEN_LENGTH = 64 << 10;

  private final Vertx vertx;
  private final CatalogSource catalogs;
  private final TokenExchange exchange;
  private final GuardedFetch fetch;
  private final Optional<Path> secrets;
  private final Clock clock;

  /** The request that begins a sign-in. The provider checks that the redirect URI is registered. */
  public record Start(String issuer, @Schema(maxLength = 1_024) String redirectUri) {}

  /** The provider's response, with what the client has kept since the start. */
  public record Finish(
      String issuer,
      @Schema(maxLength = 1_024) String redirectUri,
      String codeVerifier,
      @Schema(maxLength = 8_192) String code,
      String state,
      @Schema(maxLength = 256) @Nullable String iss,
      @Schema(maxLength = 64) @Nullable String tenant) {
    @Override
    public String toString() {
      return "Finish[" + issuer + "]";
    }
  }

  /** A verified user, and what its session must keep. */
  public record SignedOn(ExternalIdentity identity, ExternalSession session) {}

  public SingleSignOn(
      Vertx vertx,
      CatalogSource catalogs,
      TokenExchange exchange,
      IssuerAccess access,
      Clock clock) {
    this.vertx = vertx;
    this.catalogs = catalogs;
    this.exchange = exchange;
    this.fetch = new GuardedFetch(vertx, access);
    this.secrets = access.secrets();
    this.clock = clock;
  }

  /** The issuers through which people can sign in. */
  public Stream<IssuerRecord> issuers() {
    return catalogs.current().getIssuersList().stream().filter(IssuerRecord::getSingleSignOn);
  }

  private IssuerRecord issuer(String name) {
    IssuerRecord issuer =
        issuers()
            .filter(known -> known.getName().equals(name))
            .findFirst()
            .orElseThrow(
                () ->
                    QuorateException.invalid(
                        "invalid issuer: none with this name offers single sign-on"));
    FormatLevel.SELF_SERVICE.require(catalogs.current(), "single sign-on");
    return issuer;
  }

  /**
   * Returns the {@code url} to open in a browser, and the {@code state} and {@code code_verifier}
   * to keep.
   */
  public Future<JsonObject> start(Start request) {
    IssuerRecord issuer = issuer(request.issuer());
    byte[] random = new byte[VERIFIER_BYTES];
    RANDOM.nextBytes(random);
    String verifier = HexFormat.of().formatHex(random);
    String state = bound("state", issuer, verifier);
    String query =
        form(
            "response_type",
            "code",
            "client_id",
            issuer.getAudience(),
            "redirect_uri",
            request.redirectUri(),
            "scope",
            "openid "
                + (issuer.getScopesCount() == 0
                    ? "profile email"
                    : String.join(" ", issuer.getScopesList())),
            "state",
            state,
            "nonce",
            bound("nonce", issuer, verifier),
            "code_challenge",
            hash(verifier),
            "code_challenge_method",
            "S256");
    return exchange
        .keysOf(issuer)
        .configuration()
        .map(provider -> endpoint(provider, "authorization_endpoint"))
        .map(
            url ->
                JsonObject.of(
                    "url",
                    url + (url.contains("?") ? "&" : "?") + query,
                    "state",
                    state,
                    "code_verifier",
                    verifier));
  }

  /** Redeems the code, and verifies the ID token. The provider accepts a code only once. */
  public Future<SignedOn> finish(Finish response) {
    IssuerRecord issuer = issuer(response.issuer());
    require(
        response.state().equals(bound("state", issuer, response.codeVerifier())),
        "the response belongs to another sign-in");
    IssuerKeys keys = exchange.keysOf(issuer);
    return keys.configuration()
        .compose(
            provider -> {
              // RFC 9207: the code of one provider must not be sent to another.
              require(
                  response.iss() == null
                      ? !Boolean.TRUE.equals(
                          provider.getValue("authorization_response_iss_parameter_supported"))
                      : issuer.getUrl().equals(response.iss()),
                  "the response is from another provider");
              return redeem(issuer, endpoint(provider, "token_endpoint"), response);
            })
        .map(SingleSignOn::idToken)
        .compose(
            token ->
                keys.signed(token)
                    .map(
                        isSigned -> {
                          require(
                              isSigned && !token.header().containsKey("crit"),
                              "the provider has not signed the ID token with RS256 or ES256");
                          return identify(issuer, token.claims(), response);
                        }));
  }

  private Future<JsonObject> redeem(IssuerRecord issuer, String url, Finish response) {
    String form =
        form(
            "grant_type",
            "authorization_code",
            "code",
            response.code(),
            "redirect_uri",
            response.redirectUri(),
            "code_verifier",
            response.codeVerifier());
    return vertx
        .executeBlocking(() -> authorization(issuer), false)
        .compose(
            basic ->
                fetch.post(
                    url,
                    basic.isPresent() ? form : form + "&" + form("client_id", issuer.getAudience()),
                    basic))
        .recover(
            failure -> {
              log.warn(
                  "redeeming a sign-in code failed issuer={} error={}",
                  issuer.getName(),
                  failure.toString());
              return Future.failedFuture(
                  ErrorCode.ISSUER_UNAVAILABLE.error(
                      "the provider's token endpoint can't be used; sign in again, or see the gateway's log"));
            });
  }

  /** The header of a confidential client. The file is read each time, so it can be rotated. */
  private Optional<String> authorization(IssuerRecord issuer) throws IOException {
    Optional<Path> file = secrets.map(directory -> directory.resolve(issuer.getName()));
    if (file.isEmpty() || Files.notExists(file.get())) {
      return Optional.empty();
    }
    String pair =
        URLEncoder.encode(issuer.getAudience(), UTF_8)
            + ":"
            + URLEncoder.encode(TextFile.read(file.get()).strip(), UTF_8);
    return Optional.of("Basic " + Base64.getEncoder().encodeToString(pair.getBytes(UTF_8)));
  }

  private static SignedToken idToken(JsonObject response) {
    require(
        !"invalid_client".equals(response.getValue("error")),
        "the provider does not accept Quorate's client id or secret");
    require(
        !response.containsKey("error"),
        "the provider has rejected the code, which may be used or expired");
    return SignedToken.parse(String.valueOf(response.getValue("id_token")), MAX_TOKEN_LENGTH)
        .orElseThrow(() -> rejection("the provider has sent no valid ID token"));
  }

  private SignedOn identify(IssuerRecord issuer, Map<String, Object> claims, Finish response) {
    require(
        bound("nonce", issuer, response.codeVerifier()).equals(claims.get("nonce"))
            && issuer.getAudience().equals(claims.getOrDefault("azp", issuer.getAudience())),
        "the ID token belongs to another sign-in");
    List<IssuerRecord.Grant> grants = ExternalIdentity.matching(issuer, claims);
    require(
        grants.stream()
            .anyMatch(
                grant -> response.tenant() == null || grant.getTenant().equals(response.tenant())),
        "no grant gives your account access; ask an operator. Its ID token has the claims "
            + String.join(", ", new TreeSet<>(claims.keySet())));
    ExternalIdentity identity =
        ExternalIdentity.of(
                issuer,
                claims,
                catalogs,
                Optional.ofNullable(response.tenant()),
                clock.millis() / 1_000)
            .orElseThrow(
                () ->
                    rejection(
                        "the ID token has expired, is for another client or a deleted tenant, or lacks a verified claim "
                            + issuer.getUsernameClaim()));
    ExternalSession.Builder session =
        ExternalSession.newBuilder()
            .setIssuer(issuer.getName())
            .setUrl(issuer.getUrl())
            .setAudience(issuer.getAudience());
    grants.forEach(
        grant -> session.addClaimsBuilder().setName(grant.getClaim()).setValue(grant.getValue()));
    return new SignedOn(identity, session.build());
  }

  private static String endpoint(JsonObject provider, String name) {
    if (provider.getValue(name) instanceof String url && url.startsWith("https://")) {
      return url;
    }
    throw ErrorCode.ISSUER_UNAVAILABLE.error(
        "the provider's OpenID configuration has no https URL as " + name);
  }

  private static String bound(String purpose, IssuerRecord issuer, String verifier) {
    return hash(purpose + " " + issuer.getName() + " " + verifier);
  }

  private static String hash(String text) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(Sha256.of(text.getBytes(UTF_8)));
  }

  private static String form(String... namesAndValues) {
    StringJoiner form = new StringJoiner("&");
    for (int i = 0; i < namesAndValues.length; i += 2) {
      form.add(namesAndValues[i] + "=" + URLEncoder.encode(namesAndValues[i + 1], UTF_8));
    }
    return form.toString();
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw rejection(otherwise);
    }
  }

  private static QuorateException rejection(String reason) {
    return ErrorCode.UNAUTHENTICATED.error("single sign-on failed: " + reason);
  }
}
