package io.quorate.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.LegacyErrors;
import io.quorate.proto.error.QuorateException;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A sign-in through one identity provider, with a browser or with a device code. Both ways block
 * until the user has signed in, and store the tokens. Immutable.
 */
public final class SignOn {
  /** What a client must add to its interval when the provider says so (RFC 8628, 3.5). */
  private static final int SLOW_DOWN_SECONDS = 5;

  private static final int MAX_BACKOFF_SECONDS = 30;

  private final Auth auth;
  private final Transport transport;
  private final String issuer;
  private final Map<String, Object> tenantChoice;
  private final boolean reauthenticates;

  /**
   * A new session.
   *
   * @param tenants the names of all tenants that the user may enter; empty if the gateway runs a
   *     version that does not report them
   */
  public record Result(Tokens tokens, List<String> tenants) {
    public Result {
      tenants = List.copyOf(tenants);
    }
  }

  /** What the user must do: open the URL on any device, and enter or confirm the code. */
  public record DevicePrompt(URI url, String userCode) {}

  private record CodeStarted(String url, String state, String codeVerifier) {}

  private record DeviceStarted(
      String deviceCode,
      String codeVerifier,
      String userCode,
      String verificationUri,
      @Nullable String verificationUriComplete,
      long expiresIn,
      long interval) {}

  SignOn(
      Auth auth,
      Transport transport,
      String issuer,
      Map<String, Object> tenantChoice,
      boolean reauthenticates) {
    this.auth = auth;
    this.transport = transport;
    this.issuer = issuer;
    this.tenantChoice = tenantChoice;
    this.reauthenticates = reauthenticates;
  }

  /** Signs in to this tenant. By default, the user must have access to only one. */
  public SignOn tenant(String name) {
    return new SignOn(auth, transport, issuer, Map.of("tenant", name), reauthenticates);
  }

  /** Signs in to one of the user's tenants. The result names the others. */
  public SignOn anyTenant() {
    return new SignOn(auth, transport, issuer, Map.of("any_tenant", true), reauthenticates);
  }

  /**
   * Makes the provider show its login page even if the browser has a session there. The device flow
   * has no such option.
   */
  public SignOn reauthenticate() {
    return new SignOn(auth, transport, issuer, tenantChoice, true);
  }

  /** Signs in with a browser that the provider redirects to this program. */
  public Result withBrowser(URI redirect, Auth.Browser browser) {
    Map<String, @Nullable Object> body = new HashMap<>();
    body.put("issuer", issuer);
    body.put("redirect_uri", redirect.toString());
    CodeStarted started = start("/v1/auth/sso/start", body, CodeStarted.class);
    URI url = URI.create(started.url() + (reauthenticates ? "&prompt=login" : ""));
    Map<String, String> response = browser.signIn(url, started.state());
    if (response.containsKey("error")) {
      throw ErrorCode.UNAUTHENTICATED.error(
          "the provider has rejected the sign-in: "
              + response.getOrDefault("error_description", response.get("error")));
    }
    List.of("code", "state", "iss").forEach(name -> body.put(name, response.get(name)));
    body.put("code_verifier", started.codeVerifier());
    body.putAll(tenantChoice);
    try {
      return result(finish("/v1/auth/sso/finish", body));
    } catch (QuorateException e) {
      // An earlier version rejects any_tenant before it uses the code.
      if (!LegacyErrors.isUnknownMember(e) || body.remove("any_tenant") == null) {
        throw e;
      }
      return result(finish("/v1/auth/sso/finish", body));
    }
  }

  /**
   * Signs in with the device flow (RFC 8628), which needs no browser on this machine.
   *
   * @param show shows the prompt to the user, and returns at once
   */
  public Result withDevice(Consumer<DevicePrompt> show) throws InterruptedException {
    DeviceStarted started =
        start("/v1/auth/sso/device/start", Map.of("issuer", issuer), DeviceStarted.class);
    String complete = started.verificationUriComplete();
    URI url = URI.create(complete == null ? started.verificationUri() : complete);
    show.accept(new DevicePrompt(url, started.userCode()));
    Map<String, Object> body = new HashMap<>(tenantChoice);
    body.put("issuer", issuer);
    body.put("device_code", started.deviceCode());
    body.put("code_verifier", started.codeVerifier());
    return poll(started, body);
  }

  /**
   * Polls until the code expires, and backs off while the gateway or the provider is unavailable
   * (RFC 8628, 3.5).
   */
  private Result poll(DeviceStarted started, Object body) throws InterruptedException {
    long startNanos = System.nanoTime();
    long intervalSeconds = Math.max(1, started.interval());
    long pauseSeconds = intervalSeconds;
    QuorateException outage = null;
    while (System.nanoTime() - startNanos < TimeUnit.SECONDS.toNanos(started.expiresIn())) {
      TimeUnit.SECONDS.sleep(pauseSeconds);
      try {
        JsonNode response = finish("/v1/auth/sso/device/finish", body);
        if (!response.has("status")) {
          return result(response);
        }
        if (response.path("status").asText().equals("slow_down")) {
          intervalSeconds += SLOW_DOWN_SECONDS;
        }
        outage = null;
        pauseSeconds = intervalSeconds;
      } catch (QuorateException e) {
        if (!e.code().isTransient()) {
          throw e;
        }
        outage = e;
        pauseSeconds = Math.max(intervalSeconds, Math.min(2 * pauseSeconds, MAX_BACKOFF_SECONDS));
      }
    }
    throw outage != null
        ? outage.prefixed("the code has expired while polls were failing: ")
        : ErrorCode.UNAUTHENTICATED.error(
            "the code has expired before it was confirmed; sign in again");
  }

  private <T> T start(String path, Object body, Class<T> type) {
    HttpCall call = new HttpCall("POST", path, HttpCall.Effect.NONE).json(Json.body(body));
    return Blocking.read(
        transport.sendAnonymous(call, ResponseDecoder.ofBody(json -> Json.read(json, type))));
  }

  private JsonNode finish(String path, Object body) {
    HttpCall call = HttpCall.post(path).json(Json.body(body));
    ResponseDecoder<JsonNode> decoder = ResponseDecoder.ofBody(Json::object);
    return auth.attempt(() -> Blocking.write(transport.sendAnonymous(call, decoder)));
  }

  private Result result(JsonNode response) {
    List<String> tenants = new ArrayList<>();
    response.path("tenants").forEach(name -> tenants.add(name.asText()));
    return new Result(auth.stored(Auth.tokens(response)), tenants);
  }
}
