package io.quorate.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.LegacyErrors;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.tls.CertificateFault;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpResponse;
import java.util.Locale;
import java.util.Optional;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/**
 * A failed attempt: its error, and whether its outcome is unknown.
 *
 * @param applied whether the write may have been applied despite the error
 * @param retryAfterMs the server's Retry-After, or 0
 * @param isMisrouted whether the request missed the API, and so says nothing about earlier attempts
 * @param isFinal whether a retry would fail in the same way, whatever the error's code says
 */
record FailedAttempt(
    QuorateException error,
    boolean applied,
    long retryAfterMs,
    boolean isMisrouted,
    boolean isFinal) {

  /** The JDK's message for a response that is not TLS; the same in every locale. */
  private static final String NOT_TLS = "unrecognized ssl message";

  FailedAttempt(QuorateException error, boolean applied, long retryAfterMs) {
    this(error, applied, retryAfterMs, false, false);
  }

  /**
   * An HTTP error response for one key. Its code is {@code NOT_FOUND} only if the key is absent.
   */
  static FailedAttempt ofKey(HttpResponse<byte[]> response, HttpCall.Effect effect) {
    FailedAttempt failure = of(response, response.body(), effect);
    QuorateException error = failure.error();
    // A proxy's response has no code, and a gateway's unknown route differs only in its text.
    if (error.code() == ErrorCode.NOT_FOUND
        && (error.detail().equals("there is no such route")
            || !parse(response.body()).path("code").isTextual())) {
      String detail = error.detail() + "; check the gateway's URL, which must not end in /v1";
      return new FailedAttempt(
          ErrorCode.INVALID_ARGUMENT.error(detail, error.getCause()), false, 0, true, false);
    }
    return failure;
  }

  /** An HTTP error response. */
  static FailedAttempt of(HttpResponse<?> response, byte[] body, HttpCall.Effect effect) {
    JsonNode problem = parse(body);
    String detail = problem.path("detail").textValue();
    String field = problem.path("field").textValue();
    return refused(
        ErrorCodes.of(problem.path("code").textValue(), response.statusCode()),
        detail == null ? "the server returned HTTP " + response.statusCode() : detail,
        field == null && detail != null ? LegacyErrors.field(detail) : field,
        new ProblemDetails(
            response.statusCode(),
            response.headers().firstValue("Quorate-Request-Id").orElse(null),
            problem.path("current_revision").asLong(-1)),
        retryAfterMs(response),
        effect);
  }

  /** An error that a server returned. */
  static FailedAttempt refused(
      ErrorCode told,
      String detail,
      @Nullable String field,
      ProblemDetails details,
      long retryAfterMs,
      HttpCall.Effect effect) {
    boolean read = effect == HttpCall.Effect.NONE;
    ErrorCode code = read && told == ErrorCode.OUTCOME_UNKNOWN ? ErrorCode.UNAVAILABLE : told;
    return new FailedAttempt(
        code.error(detail, details).withField(field),
        !read && code.fate() == ErrorCode.Fate.UNKNOWN,
        retryAfterMs);
  }

  /** An I/O failure other than the call's deadline. */
  static FailedAttempt of(IOException cause, HttpCall.Effect effect, URI server) {
    if (cause instanceof ConnectException || cause instanceof HttpConnectTimeoutException) {
      return notSent("can't connect to " + server, cause);
    }
    if (cause instanceof SSLException
        && String.valueOf(cause.getMessage()).toLowerCase(Locale.ROOT).contains(NOT_TLS)) {
      String detail =
          "%s speaks HTTP without TLS: use http://%1$s".formatted(server.getAuthority());
      return new FailedAttempt(ErrorCode.INVALID_ARGUMENT.error(detail, cause), false, 0);
    }
    Optional<CertificateFault> fault = CertificateFault.of(cause);
    if (fault.isPresent()) {
      return notSent("the certificate of " + server + " " + fault.get().text(), cause);
    }
    if (cause instanceof SSLHandshakeException) {
      return notSent("no TLS connection to " + server + ": " + cause.getMessage(), cause);
    }
    return lost("lost the connection to " + server, cause, effect, ErrorCode.UNAVAILABLE);
  }

  /** A request that was never sent, and so had no effect. */
  private static FailedAttempt notSent(String detail, Throwable cause) {
    return new FailedAttempt(ErrorCode.UNAVAILABLE.error(detail, cause), false, 0);
  }

  /**
   * A request that was sent and got no response.
   *
   * @param ofRead the error code to use if the request is a read
   */
  static FailedAttempt lost(
      String detail, @Nullable Throwable cause, HttpCall.Effect effect, ErrorCode ofRead) {
    if (effect == HttpCall.Effect.NONE) {
      return new FailedAttempt(ofRead.error(detail, cause), false, 0);
    }
    return new FailedAttempt(unknown(detail, cause), true, 0);
  }

  /** The error of a write that may have been applied. */
  static QuorateException unknown(String detail, @Nullable Throwable cause) {
    String message = detail + "; the write may have been applied or not";
    return ErrorCode.OUTCOME_UNKNOWN.error(message, cause);
  }

  FailedAttempt asFinal() {
    return new FailedAttempt(error, applied, retryAfterMs, isMisrouted, true);
  }

  private static long retryAfterMs(HttpResponse<?> response) {
    String value = response.headers().firstValue("Retry-After").orElse("0");
    boolean seconds = value.length() <= 4 && value.chars().allMatch(Character::isDigit);
    return seconds && !value.isEmpty() ? Long.parseLong(value) * 1_000 : 0;
  }

  /** A missing node for anything but a JSON object: a proxy's page, an empty body. */
  static JsonNode parse(byte[] body) {
    if (body.length == 0 || body[0] != '{') {
      return Json.MAPPER.missingNode();
    }
    try {
      return Json.MAPPER.readTree(body);
    } catch (IOException e) {
      // Includes an invalid character encoding, which Jackson does not report as malformed JSON.
      return Json.MAPPER.missingNode();
    }
  }
}
