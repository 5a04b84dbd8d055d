package io.quorate.client;

import io.quorate.client.AttemptResult.Answered;
import io.quorate.client.AttemptResult.Failed;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.tls.CertificateFault;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Flow;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Sends calls over HTTP to a gateway, or directly to storage nodes. {@link Attempts} has the retry
 * rules. Thread-safe.
 *
 * @param attemptTimeout how long a gateway may be silent before another one is tried
 * @param direct null for a transport that uses only the gateway
 */
record Transport(
    HttpClient http,
    GatewayFailover gateways,
    TokenSource credentials,
    RetryPolicy retries,
    Duration timeout,
    Duration attemptTimeout,
    String userAgent,
    @Nullable Direct direct) {
  /** A used refresh token is accepted again for 30 seconds, so its retry can't wait longer. */
  private static final Duration MAX_TOKEN_ATTEMPT = Duration.ofSeconds(10);

  URI server() {
    return gateways.current();
  }

  Transport withTimeout(Duration newTimeout) {
    return withTimeout(newTimeout, Duration.ZERO);
  }

  /** Returns a transport for long polls, which the server may hold for {@code wait}. */
  Transport withTimeout(Duration newTimeout, Duration wait) {
    return new Transport(
        http,
        gateways,
        credentials,
        retries,
        newTimeout.plus(wait),
        newTimeout.dividedBy(2).plus(wait),
        userAgent,
        direct);
  }

  Transport withCredentials(TokenSource newCredentials) {
    return new Transport(
        http, gateways, newCredentials, retries, timeout, attemptTimeout, userAgent, direct);
  }

  /** Returns a transport that uses direct access where it can. */
  Transport by(Direct way) {
    return new Transport(
        http, gateways, credentials, retries, timeout, attemptTimeout, userAgent, way);
  }

  /** Sends a call and waits for its result. */
  <T> T await(HttpCall call, ResponseDecoder<T> answer) {
    return Blocking.await(send(call, answer), call.effect());
  }

  /** Sends a conditional update as a {@link RightsUpdate}, and waits for the response's body. */
  byte[] awaitUpdateOfRights(HttpCall call) {
    HttpCall check = call.ifMatchOnly(RightsUpdate.UNMATCHED_TAG);
    AttemptSender<byte[]> attempts =
        new RightsUpdate<>(
            throughGateway(call, ResponseDecoder.BODY),
            throughGateway(
                check,
                BodyHandlers.ofByteArray(),
                read(check, ResponseDecoder.BODY).andThen(RightsUpdate::ofCheck)));
    return Blocking.write(start(HttpCall.Effect.REPEATABLE, UnaryOperator.identity(), attempts));
  }

  /** Sends a token request, which carries no access token. */
  <T> CompletableFuture<T> sendAnonymous(HttpCall call, ResponseDecoder<T> answer) {
    AttemptSender<T> way = throughGateway(call, answer);
    return new Attempts<>(
            server(), way, answer.afterUnknown(), call.effect(), null, retries, timeout)
        .start();
  }

  /** Sends a call through the gateway; completes with its result or a QuorateException. */
  <T> CompletableFuture<T> send(HttpCall call, ResponseDecoder<T> answer) {
    return start(call.effect(), answer.afterUnknown(), throughGateway(call, answer));
  }

  /**
   * Sends a call directly to a storage node if possible, else through the gateway.
   *
   * @param onNode builds the call for a node; returns null if nodes do not support it
   */
  <T> CompletableFuture<T> send(
      HttpCall call,
      ResponseDecoder<T> answer,
      Supplier<? extends @Nullable DirectCall<?, ?, T>> onNode) {
    AttemptSender<T> gateway = throughGateway(call, answer);
    DirectCall<?, ?, T> forNode = direct == null ? null : onNode.get();
    return start(
        call.effect(),
        answer.afterUnknown(),
        direct == null || forNode == null ? gateway : direct.way(forNode, call.effect(), gateway));
  }

  private <T> AttemptSender<T> throughGateway(HttpCall call, ResponseDecoder<T> answer) {
    return throughGateway(call, BodyHandlers.ofByteArray(), read(call, answer));
  }

  private <B, T> AttemptSender<T> throughGateway(
      HttpCall call, BodyHandler<B> handler, Function<HttpResponse<B>, AttemptResult<T>> read) {
    Set<URI> untrusted = ConcurrentHashMap.newKeySet();
    return (tokens, deadlineNanos) -> exchange(call, handler, tokens, read, untrusted);
  }

  /** Sends a call and streams its response body. The deadline does not apply to the body. */
  CompletableFuture<Flow.Publisher<List<ByteBuffer>>> stream(HttpCall call) {
    Function<HttpResponse<StreamBody>, AttemptResult<Flow.Publisher<List<ByteBuffer>>>> read =
        response -> {
          var content = response.body().content();
          return content != null
              ? new Answered<>(content)
              : new Failed<>(FailedAttempt.of(response, response.body().refusal(), call.effect()));
        };
    return start(
        call.effect(), UnaryOperator.identity(), throughGateway(call, StreamBody.HANDLER, read));
  }

  private <T> CompletableFuture<T> start(
      HttpCall.Effect effect, UnaryOperator<T> afterUnknown, AttemptSender<T> way) {
    return new Attempts<>(server(), way, afterUnknown, effect, credentials, retries, timeout)
        .start();
  }

  private static <T> Function<HttpResponse<byte[]>, AttemptResult<T>> read(
      HttpCall call, ResponseDecoder<T> answer) {
    return response -> {
      // 304 is the response to a conditional GET.
      if (response.statusCode() / 100 == 2 || response.statusCode() == 304) {
        return new Answered<>(answer.read().apply(response));
      }
      FailedAttempt failure =
          call.target().startsWith(SingleKey.ROOT + "/")
              ? FailedAttempt.ofKey(response, call.effect())
              : FailedAttempt.of(response, response.body(), call.effect());
      T absent = answer.absent();
      return absent != null && failure.error().code() == ErrorCode.NOT_FOUND
          ? new Answered<>(absent)
          : new Failed<>(failure);
    };
  }

  private <B, T> CompletableFuture<AttemptResult<T>> exchange(
      HttpCall call,
      BodyHandler<B> handler,
      @Nullable Tokens tokens,
      Function<HttpResponse<B>, AttemptResult<T>> read,
      Set<URI> untrusted) {
    URI server = server();
    CompletableFuture<HttpResponse<B>> sent =
        http.sendAsync(request(server, call, tokens), handler);
    CompletableFuture<AttemptResult<T>> tried =
        sent.handle((response, error) -> {
          if (error != null || (response.statusCode() >= 502 && response.statusCode() <= 504)) {
            gateways.failed(server);
          }
          return error == null
              ? read.apply(response)
              : new Failed<>(failure(server, error, call, untrusted));
        });
    var _ =
        tried.whenComplete((result, error) -> {
          if (tried.isCancelled()) {
            // A gateway that hangs shows only in the deadline, which cancels the attempt.
            gateways.failed(server);
          }
          // A no-op, unless the attempt was cancelled.
          sent.cancel(true);
        });
    return tried;
  }

  private HttpRequest request(URI server, HttpCall call, @Nullable Tokens tokens) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(server + call.target())).header("User-Agent", userAgent);
    call.applyTo(request);
    if (gateways.canFailOver() && call.effect() != HttpCall.Effect.NOT_IDEMPOTENT) {
      long timeoutMs = Math.max(1, attemptTimeout.toMillis());
      request.timeout(
          Duration.ofMillis(
              tokens == null ? Math.min(timeoutMs, MAX_TOKEN_ATTEMPT.toMillis()) : timeoutMs));
    }
    if (tokens != null) {
      if (tokens.accessToken().chars().anyMatch(c -> c < ' ' || c > '~')) {
        // The JDK's own error would quote the token.
        throw QuorateException.invalid(
            "invalid token: it contains a line break or another character that is not printable ASCII");
      }
      request.header("Authorization", "Bearer " + tokens.accessToken());
    }
    return request.build();
  }

  /**
   * A certificate that was rejected would be rejected again, so a call ends when it has rejected
   * those of all gateways.
   *
   * @param untrusted the gateways whose certificates this call has rejected
   */
  private FailedAttempt failure(URI server, Throwable error, HttpCall call, Set<URI> untrusted) {
    Throwable cause = AsyncChain.unwrapped(error);
    if (cause instanceof UncheckedIOException unchecked && unchecked.getCause() != null) {
      cause = unchecked.getCause();
    }
    if (cause instanceof IOException lost) {
      if (CertificateFault.of(lost).isPresent()) {
        untrusted.add(server);
      }
      FailedAttempt failure = FailedAttempt.of(lost, call.effect(), server);
      return untrusted.size() == gateways.size() ? failure.asFinal() : failure;
    }
    throw new IllegalStateException("the HTTP client failed", cause);
  }
}
