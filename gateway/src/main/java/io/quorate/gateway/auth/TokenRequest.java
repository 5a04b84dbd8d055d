package io.quorate.gateway.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.admin.Schema;
import io.quorate.gateway.auth.SignIn.Credentials;
import io.quorate.gateway.http.BoundedBody;
import io.quorate.gateway.http.Exchange;
import io.quorate.gateway.http.MediaTypes;
import io.quorate.gateway.http.RequestReader;
import io.quorate.gateway.problem.CorrelationId;
import io.quorate.gateway.problem.Problem;
import io.quorate.gateway.problem.ProblemException;
import io.quorate.model.access.TokenVerifier;
import io.quorate.proto.admin.Member;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.net.URLDecoder;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A request of {@code POST /v1/auth/token}, as JSON or as a form of OAuth 2 (RFC 6749). */
record TokenRequest(
    String grantType,
    @Schema(maxLength = TokenVerifier.MAX_LENGTH) @Nullable String refreshToken,
    @Schema(maxLength = ApiKey.MAX_LENGTH) @Nullable String apiKey,
    @Nullable String clientId,
    @Schema(maxLength = ApiKey.MAX_LENGTH) @Nullable String clientSecret,
    @Schema(maxLength = BoundedBody.MAX_BYTES) @Nullable String subjectToken,
    @Schema(maxLength = Credentials.MAX_TENANT_LENGTH) @Nullable String tenant) {
  private static final String BASIC = "Basic ";
  private static final String FORM = "application/x-www-form-urlencoded";
  private static final Pattern JSON_START = Pattern.compile("\\uFEFF?\\s*\\{");

  /** The one unknown parameter that is not ignored, because its caller expects no change. */
  private static final Pattern DRY_RUN =
      Pattern.compile("(?i)(^|&)dry[-_]?run\\b(?!=(false|0)\\b)");

  /** The key of the grant type among the data of a routing context. */
  private static final String GRANT_TYPE = "grant_type";

  static TokenRequest read(RoutingContext context) {
    TokenRequest request =
        isForm(context) ? ofForm(context) : RequestReader.read(TokenRequest.class, context);
    context.put(GRANT_TYPE, request.grantType);
    return request;
  }

  /** The content type can't decide alone, because {@code curl -d} labels JSON as a form. */
  private static boolean isForm(RoutingContext context) {
    return MediaTypes.is(context.request(), FORM) && !JSON_START.matcher(text(context)).lookingAt();
  }

  private static String text(RoutingContext context) {
    return context.body().isEmpty() ? "" : context.body().buffer().toString(UTF_8);
  }

  /** OAuth requires that unknown and empty parameters are ignored. */
  private static TokenRequest ofForm(RoutingContext context) {
    String form = text(context);
    if (DRY_RUN.matcher(context.request().query() + "&" + form).find()) {
      throw QuorateException.invalidField("dry_run", "is not supported here; nothing was changed");
    }
    List<String> known = Member.of(TokenRequest.class).stream().map(Member::name).toList();
    JsonObject json = new JsonObject();
    for (String parameter : form.strip().split("&", -1)) {
      String[] parts = parameter.split("=", 2);
      String name = decoded(parts[0]);
      if (parts.length == 2 && !parts[1].isEmpty() && known.contains(name)) {
        if (json.containsKey(name)) {
          throw QuorateException.invalidField(name, "is repeated");
        }
        json.put(name, decoded(parts[1]));
      }
    }
    return RequestReader.read(TokenRequest.class, json.toBuffer().getBytes());
  }

  private static String decoded(String text) {
    try {
      return URLDecoder.decode(text, UTF_8);
    } catch (IllegalArgumentException e) {
      throw ErrorCode.INVALID_ARGUMENT.error(
          "invalid form: each % must be followed by two hexadecimal digits", e);
    }
  }

  /** The client's secret, from the body or from HTTP's Basic scheme; null if there is none. */
  @Nullable String secret(HttpServerRequest request) {
    String credentials = basic(request);
    if (clientSecret != null || credentials == null) {
      return clientSecret;
    }
    try {
      String pair = new String(Base64.getDecoder().decode(credentials), UTF_8);
      return URLDecoder.decode(pair.substring(pair.indexOf(':') + 1), UTF_8);
    } catch (IllegalArgumentException e) {
      throw ErrorCode.INVALID_ARGUMENT.error(
          "invalid Authorization header: expected Basic with the base64 of USER:API_KEY", e);
    }
  }

  private static @Nullable String basic(HttpServerRequest request) {
    String header = request.getHeader(HttpHeaders.AUTHORIZATION);
    return header != null && header.regionMatches(true, 0, BASIC, 0, BASIC.length())
        ? header.substring(BASIC.length()).strip()
        : null;
  }

  /**
   * Responds to a rejected form as OAuth's libraries expect (RFC 6749, 5.2). Quorate's own clients
   * send JSON, and sign in again at its 401.
   */
  static void failed(RoutingContext context) {
    if (!(context.failure() instanceof QuorateException failure)
        || failure.code().httpStatus() > 401) {
      context.next();
      return;
    }
    boolean isRejected = failure.code() == ErrorCode.UNAUTHENTICATED;
    boolean isClient = isRejected && "client_credentials".equals(context.get(GRANT_TYPE));
    if (isClient && basic(context.request()) != null) {
      context.response().putHeader(Problem.CHALLENGE_HEADER, "Basic realm=\"quorate\"");
    }
    if (!isForm(context)) {
      context.next();
      return;
    }
    String error = isClient ? "invalid_client" : isRejected ? "invalid_grant" : "invalid_request";
    new Exchange(context.request(), CorrelationId.of(context))
        .problem(
            isRejected && !isClient ? ErrorCode.INVALID_ARGUMENT : failure.code(),
            failure.detail(),
            JsonObject.of("error", error, "error_description", failure.detail())
                .mergeIn(ProblemException.membersOf(failure)));
  }

  @Override
  public String toString() {
    return "TokenRequest[" + grantType + "]";
  }
}
