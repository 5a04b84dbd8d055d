package io.quorate.gateway.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.admin.Schema;
import io.quorate.gateway.auth.SignIn.Credentials;
import io.quorate.gateway.http.Exchange;
import io.quorate.gateway.http.RequestReader;
import io.quorate.gateway.problem.CorrelationId;
import io.quorate.proto.admin.Member;
import io.quorate.proto.auth.TokenVerifier;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.net.URLDecoder;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A request of {@code POST /v1/auth/token}, as JSON or as a form of OAuth 2 (RFC 6749). */
record TokenRequest(
    String grantType,
    @Schema(maxLength = TokenVerifier.MAX_LENGTH) @Nullable String refreshToken,
    @Schema(maxLength = ApiKey.MAX_LENGTH) @Nullable String apiKey,
    @Nullable String clientId,
    @Schema(maxLength = ApiKey.MAX_LENGTH) @Nullable String clientSecret,
    @Schema(maxLength = 8 * 1_024) @Nullable String subjectToken,
    @Schema(maxLength = Credentials.MAX_TENANT_LENGTH) @Nullable String tenant) {
  private static final String BASIC = "Basic ";

  /** Reads a request. In a form, OAuth requires that unknown and empty parameters are ignored. */
  static TokenRequest read(RoutingContext context) {
    if (!isForm(context)) {
      return RequestReader.read(TokenRequest.class, context);
    }
    JsonObject json = new JsonObject();
    for (Member member : Member.of(TokenRequest.class)) {
      List<String> values = context.request().formAttributes().getAll(member.name());
      if (values.size() > 1) {
        throw QuorateException.invalid("'" + member.name() + "' is repeated");
      }
      values.stream()
          .filter(value -> !value.isEmpty())
          .forEach(value -> json.put(member.name(), value));
    }
    return RequestReader.read(TokenRequest.class, json.toBuffer().getBytes());
  }

  /** The content type can't decide alone, because {@code curl -d} labels JSON as a form. */
  static boolean isForm(RoutingContext context) {
    return !context.body().isEmpty() && context.request().formAttributes().contains("grant_type");
  }

  /** The client's secret, from the body or from HTTP's Basic scheme; null if there is none. */
  @Nullable String secret(HttpServerRequest request) {
    String header = request.getHeader(HttpHeaders.AUTHORIZATION);
    if (clientSecret != null
        || header == null
        || !header.regionMatches(true, 0, BASIC, 0, BASIC.length())) {
      return clientSecret;
    }
    try {
      String pair =
          new String(Base64.getDecoder().decode(header.substring(BASIC.length()).strip()), UTF_8);
      return URLDecoder.decode(pair.substring(pair.indexOf(':') + 1), UTF_8);
    } catch (IllegalArgumentException e) {
      throw ErrorCode.INVALID_ARGUMENT.error(
          "invalid Authorization header: expected Basic with the base64 of USER:API_KEY", e);
    }
  }

  /** Adds the members in which OAuth's libraries look for the error of a form. */
  static void failed(RoutingContext context) {
    if (!(context.failure() instanceof QuorateException failure)
        || failure.code().httpStatus() > 401
        || !isForm(context)) {
      context.next();
      return;
    }
    boolean isClient =
        "client_credentials".equals(context.request().getFormAttribute("grant_type"));
    String error =
        failure.code() != ErrorCode.UNAUTHENTICATED
            ? "invalid_request"
            : isClient ? "invalid_client" : "invalid_grant";
    new Exchange(context.request(), CorrelationId.of(context))
        .problem(
            failure.code(),
            failure.detail(),
            JsonObject.of("error", error, "error_description", failure.detail()));
  }

  @Override
  public String toString() {
    return "TokenRequest[" + grantType + "]";
  }
}
