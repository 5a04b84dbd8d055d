package io.quorate.gateway.issuer;

import io.quorate.client.admin.Schema;
import io.quorate.gateway.issuer.SingleSignOn.SignedOn;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The device flow (RFC 8628), for a terminal without a browser. The client keeps the device code
 * and polls, and each poll is one request to the provider. The flow sends a PKCE challenge, because
 * Keycloak requires it of a client that has PKCE enforced. On its event loop only.
 */
public record DeviceFlow(SingleSignOn providers, IdTokens idTokens) {
  private static final String ENDPOINT = "device_authorization_endpoint";
  static final int MAX_CODE_LENGTH = 8_192;
  private static final int DEFAULT_INTERVAL_SECONDS = 5;
  private static final int MAX_SECONDS = 1_800;

  /** The request that begins a sign-in. */
  public record Start(String issuer) {}

  /** A poll, with what the client has kept since the start. */
  public record Finish(
      String issuer,
      @Schema(maxLength = MAX_CODE_LENGTH) String deviceCode,
      String codeVerifier,
      @Schema(maxLength = 64) @Nullable String tenant,
      boolean anyTenant) {
    @Override
    public String toString() {
      return "Finish[" + issuer + "]";
    }
  }

  /** The result of a poll that has not failed. */
  public sealed interface Poll {}

  /** The user has not decided yet. The status is authorization_pending or slow_down. */
  public record Pending(String status) implements Poll {}

  /** The user has approved the sign-in. */
  public record Approved(SignedOn user) implements Poll {}

  /** Returns the members of RFC 8628, 3.2, and the {@code code_verifier} to keep. */
  public Future<JsonObject> start(Start request) {
    String verifier = Pkce.newVerifier();
    return providers.with(
        request.issuer(),
        provider -> {
          ProviderRejection.require(
              provider.configuration().containsKey(ENDPOINT),
              "the provider does not offer the device flow");
          return provider
              .post(ENDPOINT, provider.authorizationRequest(verifier))
              .map(response -> started(response).put("code_verifier", verifier));
        });
  }

  private static JsonObject started(JsonObject response) {
    ProviderClient.requireSuccess(response, "the provider has rejected the device flow");
    // Google has its own name for the address.
    Object address = response.getValue("verification_uri", response.getValue("verification_url"));
    if (!(response.getValue("device_code") instanceof String deviceCode)
        || !(response.getValue("user_code") instanceof String userCode)
        || !(address instanceof String url)
        || !url.startsWith("https://")) {
      throw ProviderRejection.of("the provider has sent no device code with an https address", "");
    }
    JsonObject started =
        new JsonObject()
            .put("device_code", deviceCode)
            .put("user_code", ProviderRejection.printable(userCode))
            .put("verification_uri", url)
            .put("expires_in", seconds(response, "expires_in", MAX_SECONDS))
            .put("interval", seconds(response, "interval", DEFAULT_INTERVAL_SECONDS));
    if (response.getValue("verification_uri_complete") instanceof String complete
        && complete.startsWith("https://")) {
      started.put("verification_uri_complete", complete);
    }
    return started;
  }

  private static long seconds(JsonObject response, String name, int otherwise) {
    return response.getValue(name) instanceof Number seconds
        ? Math.max(1, Math.min(seconds.longValue(), MAX_SECONDS))
        : otherwise;
  }

  /** Polls the provider once, and verifies the ID token if the user has approved the sign-in. */
  public Future<Poll> finish(Finish request) {
    Map<String, String> form =
        Map.of(
            "grant_type", "urn:ietf:params:oauth:grant-type:device_code",
            "device_code", request.deviceCode(),
            "code_verifier", request.codeVerifier());
    return providers.with(
        request.issuer(),
        provider ->
            provider
                .post("token_endpoint", form)
                .compose(response -> polled(provider, response, request)));
  }

  private Future<Poll> polled(ProviderClient provider, JsonObject response, Finish request) {
    if (response.getValue("error") instanceof String error
        && (error.equals("authorization_pending") || error.equals("slow_down"))) {
      return Future.succeededFuture(new Pending(error));
    }
    ProviderClient.requireSuccess(response, "the provider has rejected the device code");
    IdTokens.Expected expected =
        new IdTokens.Expected(
            Optional.empty(), Optional.ofNullable(request.tenant()), request.anyTenant());
    return idTokens.identify(provider, response, expected).map(Approved::new);
  }
}
