package io.quorate.gateway.issuer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.handler.codec.http.QueryStringDecoder;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/** The endpoints of single sign-on of a {@link TestIssuer}, with the client {@code quorate}. */
public final class TestSignOn {
  /** Replaces members of the discovery document. */
  public volatile JsonObject discovery = new JsonObject();

  /** Replaces claims of the ID token. */
  public volatile JsonObject claims = new JsonObject();

  public volatile JsonObject userInfo = JsonObject.of("sub", "ada");

  /** If it is not empty, UserInfo returns this JWT. */
  public volatile String signedUserInfo = "";

  /** If it is not empty, the token endpoint returns it. */
  public volatile JsonObject error = new JsonObject();

  /** Empty for a public client. */
  public volatile String secret = "";

  public volatile boolean wantsSecretInBody;

  private final TestIssuer issuer;

  /** The parameters of the request that each unused code was issued for. */
  private final Map<String, Map<String, String>> codes = new ConcurrentHashMap<>();

  TestSignOn(TestIssuer issuer) {
    this.issuer = issuer;
  }

  JsonObject configuration() {
    JsonObject endpoints = new JsonObject();
    for (String name : List.of("authorization", "token", "userinfo", "device_authorization")) {
      endpoints.put(name + "_endpoint", "https://" + issuer.host() + "/oauth/" + name);
    }
    return endpoints.mergeIn(discovery);
  }

  /** Plays the user who opens a URL and signs in, and returns the code. */
  public String authorize(String url) {
    return issue(parameters(url.substring(url.indexOf('?') + 1)));
  }

  private String issue(Map<String, String> request) {
    String code = UUID.randomUUID().toString();
    codes.put(code, request);
    return code;
  }

  void handle(HttpServerRequest request, String body) {
    if (request.path().equals("/oauth/userinfo") && !signedUserInfo.isEmpty()) {
      request
          .response()
          .putHeader("Content-Type", "application/jwt;charset=UTF-8")
          .end(signedUserInfo);
      return;
    }
    String authorization = request.getHeader("Authorization");
    JsonObject response =
        switch (request.path()) {
          case "/oauth/userinfo" -> "Bearer opaque".equals(authorization) ? userInfo : error("no");
          case "/oauth/token" -> token(parameters(body), authorization);
          default -> device(parameters(body), authorization);
        };
    int status = response.containsKey("error") || response.equals(error) ? 400 : 200;
    request.response().setStatusCode(status).end(response.encode());
  }

  private JsonObject device(Map<String, String> form, String authorization) {
    return isClient(form, authorization)
        ? new JsonObject()
            .put("device_code", issue(form))
            .put("user_code", "WDJB-MJHT")
            .put("verification_url", "https://" + issuer.host() + "/device")
            .put("expires_in", 600)
        : error("invalid_client");
  }

  private JsonObject token(Map<String, String> form, String authorization) {
    if (!isClient(form, authorization)) {
      return error("invalid_client");
    }
    if (!error.isEmpty()) {
      return error;
    }
    boolean isDevice =
        form.get("grant_type").equals("urn:ietf:params:oauth:grant-type:device_code");
    Map<String, String> request = codes.remove(form.get(isDevice ? "device_code" : "code"));
    if (request == null
        || !Pkce.hash(form.get("code_verifier")).equals(request.get("code_challenge"))) {
      return error("invalid_grant");
    }
    long now = Instant.now().getEpochSecond();
    JsonObject token =
        JsonObject.of(
            "iss", issuer.url(), "aud", "quorate", "sub", "ada", "iat", now, "exp", now + 600);
    if (!isDevice) {
      token.put("nonce", request.get("nonce"));
    }
    return JsonObject.of("access_token", "opaque", "id_token", issuer.token(token.mergeIn(claims)));
  }

  private boolean isClient(Map<String, String> form, String authorization) {
    if (secret.isEmpty() || wantsSecretInBody) {
      return authorization == null
          && "quorate".equals(form.get("client_id"))
          && secret.equals(form.getOrDefault("client_secret", ""));
    }
    String pair = Base64.getEncoder().encodeToString(("quorate:" + secret).getBytes(UTF_8));
    return ("Basic " + pair).equals(authorization) && !form.containsKey("client_secret");
  }

  private static JsonObject error(String code) {
    return JsonObject.of("error", code);
  }

  private static Map<String, String> parameters(String form) {
    Map<String, String> parameters = new HashMap<>();
    new QueryStringDecoder(form, false)
        .parameters()
        .forEach((name, values) -> parameters.put(name, values.get(0)));
    return parameters;
  }
}
