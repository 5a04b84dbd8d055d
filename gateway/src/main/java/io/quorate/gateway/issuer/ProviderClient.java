package io.quorate.gateway.issuer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.internal.v1.IssuerRecord;
import io.quorate.proto.file.TextFile;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Quorate as an OAuth client of one provider. vertx-auth's client is not used, because its requests
 * would bypass {@link GuardedFetch}. On its event loop only.
 *
 * @param secrets the directory of the client secrets
 * @param configuration the provider's discovery document
 */
record ProviderClient(
    Vertx vertx,
    GuardedFetch fetch,
    Optional<Path> secrets,
    IssuerRecord issuer,
    JsonObject configuration) {
  private static final String BASIC = "client_secret_basic";
  private static final String POST = "client_secret_post";

  /** Shorter codes would also match ordinary words of an error's description. */
  private static final int MIN_HIDDEN_LENGTH = 8;

  String endpoint(String name) {
    if (configuration.getValue(name) instanceof String url && url.startsWith("https://")) {
      return url;
    }
    throw ProviderRejection.unavailable(
        "the provider's OpenID configuration has no https URL as " + name, "");
  }

  /** The parameters with which both flows begin. */
  Map<String, String> authorizationRequest(String verifier) {
    List<String> scopes =
        issuer.getScopesCount() == 0 ? List.of("profile", "email") : issuer.getScopesList();
    return Map.of(
        "client_id",
        issuer.getAudience(),
        "scope",
        "openid " + String.join(" ", scopes),
        "code_challenge",
        Pkce.hash(verifier),
        "code_challenge_method",
        "S256");
  }

  /** Posts a form with the client's credentials. The response can be an error of OAuth. */
  Future<JsonObject> post(String endpointName, Map<String, String> parameters) {
    String url = endpoint(endpointName);
    return vertx
        .executeBlocking(this::secret, false)
        .compose(secret -> post(url, parameters, secret).map(got -> hide(got, parameters, secret)))
        .recover(failure ->
            Future.failedFuture(
                ProviderRejection.unavailable(
                    "the provider's " + endpointName + " can't be used", failure.toString())));
  }

  /** The document lists the provider's methods, but a client may be registered for only one. */
  private Future<JsonObject> post(
      String url, Map<String, String> parameters, Optional<String> secret) {
    Map<String, String> inBody = new HashMap<>(parameters);
    inBody.put("client_id", issuer.getAudience());
    secret.ifPresent(known -> inBody.put("client_secret", known));
    if (secret.isEmpty() || (supports(POST) && !supports(BASIC))) {
      return fetch.post(url, form(inBody), Optional.empty());
    }
    return fetch
        .post(url, form(parameters), Optional.of("Basic " + basic(secret.get())))
        .compose(response ->
            rejectsClient(response) && supports(POST)
                ? fetch.post(url, form(inBody), Optional.empty())
                : Future.succeededFuture(response));
  }

  private String basic(String secret) {
    String pair = encoded(issuer.getAudience()) + ":" + encoded(secret);
    return Base64.getEncoder().encodeToString(pair.getBytes(UTF_8));
  }

  private boolean supports(String method) {
    return configuration.getValue("token_endpoint_auth_methods_supported")
            instanceof JsonArray methods
        && methods.contains(method);
  }

  /** The file is read each time, so that the secret can be rotated. */
  private Optional<String> secret() throws IOException {
    Optional<Path> file = secrets.map(directory -> directory.resolve(issuer.getName()));
    return file.isEmpty() || Files.notExists(file.get())
        ? Optional.empty()
        : Optional.of(TextFile.read(file.get()).strip());
  }

  /** Some providers quote the request in an error's description, which is logged. */
  private JsonObject hide(
      JsonObject response, Map<String, String> parameters, Optional<String> secret) {
    if (response.getValue("error_description") instanceof String description) {
      String text =
          secret
              .filter(known -> !known.isEmpty())
              .map(known ->
                  description
                      .replace(basic(known), "***")
                      .replace(encoded(known), "***")
                      .replace(known, "***"))
              .orElse(description);
      for (String name : List.of("code", "device_code", "code_verifier")) {
        String value = parameters.getOrDefault(name, "");
        text = value.length() < MIN_HIDDEN_LENGTH ? text : text.replace(value, "***");
      }
      response.put("error_description", text);
    }
    return response;
  }

  /**
   * Throws if a response is an error (RFC 6749, 5.2).
   *
   * @param reason describes the errors that are not about the client
   */
  static void requireSuccess(JsonObject response, String reason) {
    if (response.getValue("error") != null) {
      Object description = response.getValue("error_description");
      throw ProviderRejection.of(
          rejectsClient(response)
              ? "the provider does not accept Quorate's client id or secret for this flow"
              : reason,
          "it says "
              + response.getValue("error")
              + (description == null ? "" : ": " + description));
    }
  }

  private static boolean rejectsClient(JsonObject response) {
    Object error = response.getValue("error");
    return "invalid_client".equals(error) || "unauthorized_client".equals(error);
  }

  static String form(Map<String, String> parameters) {
    return new TreeMap<>(parameters)
        .entrySet().stream()
            .map(parameter -> parameter.getKey() + "=" + encoded(parameter.getValue()))
            .collect(Collectors.joining("&"));
  }

  private static String encoded(String text) {
    return URLEncoder.encode(text, UTF_8);
  }
}
