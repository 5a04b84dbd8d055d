package io.quorate.gateway.issuer;

import static io.quorate.gateway.issuer.ProviderRejection.require;

import io.quorate.client.admin.Schema;
import io.quorate.gateway.issuer.SingleSignOn.SignedOn;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The authorization code flow with PKCE. The client keeps the random verifier, and the state and
 * the nonce are hashes of it, which ties the provider's response to that client. On its event loop
 * only.
 */
public record CodeFlow(SingleSignOn providers, IdTokens idTokens) {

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
      @Schema(maxLength = 64) @Nullable String tenant,
      boolean anyTenant) {
    @Override
    public String toString() {
      return "Finish[" + issuer + "]";
    }
  }

  /**
   * Returns the {@code url} to open in a browser, and the {@code state} and {@code code_verifier}
   * to keep.
   */
  public Future<JsonObject> start(Start request) {
    return providers.with(
        request.issuer(), provider -> Future.succeededFuture(start(provider, request)));
  }

  private static JsonObject start(ProviderClient provider, Start request) {
    String verifier = Pkce.newVerifier();
    String state = bound("state", request.issuer(), verifier);
    Map<String, String> query = new HashMap<>(provider.authorizationRequest(verifier));
    query.put("response_type", "code");
    query.put("redirect_uri", request.redirectUri());
    query.put("state", state);
    query.put("nonce", bound("nonce", request.issuer(), verifier));
    String endpoint = provider.endpoint("authorization_endpoint");
    String url = endpoint + (endpoint.contains("?") ? "&" : "?") + ProviderClient.form(query);
    return JsonObject.of("url", url, "state", state, "code_verifier", verifier);
  }

  /** Redeems the code, and verifies the ID token. The provider accepts a code only once. */
  public Future<SignedOn> finish(Finish response) {
    return providers.with(response.issuer(), provider -> finish(provider, response));
  }

  private Future<SignedOn> finish(ProviderClient provider, Finish response) {
    require(
        response.state().equals(bound("state", response.issuer(), response.codeVerifier())),
        "the response belongs to another sign-in");
    // RFC 9207: the code of one provider must not be sent to another.
    Object sendsIss =
        provider.configuration().getValue("authorization_response_iss_parameter_supported");
    require(
        response.iss() == null
            ? !Boolean.TRUE.equals(sendsIss)
            : provider.issuer().getUrl().equals(response.iss()),
        "the response is from another provider");
    IdTokens.Expected expected =
        new IdTokens.Expected(
            Optional.of(bound("nonce", response.issuer(), response.codeVerifier())),
            Optional.ofNullable(response.tenant()),
            response.anyTenant());
    return provider
        .post(
            "token_endpoint",
            Map.of(
                "grant_type", "authorization_code",
                "code", response.code(),
                "redirect_uri", response.redirectUri(),
                "code_verifier", response.codeVerifier()))
        .compose(tokens -> {
          ProviderClient.requireSuccess(tokens, "the provider has rejected the code");
          return idTokens.identify(provider, tokens, expected);
        });
  }

  private static String bound(String purpose, String issuer, String verifier) {
    return Pkce.hash(purpose + " " + issuer + " " + verifier);
  }
}
