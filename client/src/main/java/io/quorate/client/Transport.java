package io.quorate.client;

import io.quorate.client.Tried.Answered;
import io.quorate.client.Tried.Failed;
import io.quorate.proto.error.ErrorCode;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends calls over HTTP to a gateway, or directly to storage nodes. {@link Attempts} has the retry
 * rules. Thread-safe.
 *
 * @param direct null for a transport that knows the gateway only
 */
record Transport(
    HttpClient http,
    URI server,
    Credentials credentials,
    RetryPolicy retries,
    Duration timeout,
    String userAgent,
    @Nullable Direct direct) {
  Transport withTimeout(Duration newTimeout) {
    return new Transport(http, server, credentials, retries, newTimeout, userAgent, direct);
  }

  Transport withCredentials(Credentials newCredentials) {
    return new Transport(http, server, newCredentials, retries, timeout, userAgent, direct);
  }

  /** The same, that goes to storage nodes where it can. */
  Transport by(Direct way) {
    return new Transport(http, server, credentials, retries, timeout, userAgent, way);
  }

  /** Sends a call and waits for its result. */
  <T> T await(Call call, Answer<T> answer) {
    return Blocking.await(send(call, answer), call.effect());
  }

  /** Sends a request for tokens, which carries none. */
  <T> CompletableFuture<T> sendAnonymous(Call call, Answer<T> answer) {
    return new Attempts<>(throughGateway(call, answer), call.effect(), null, retries, timeout)
        .start();
  }

  /** Completes with what the answer says, or with a QuorateException for every other end. */
  <T> CompletableFuture<T> send(Call call, Answer<T> answer) {
    return start(call, throughGateway(call, answer));
  }

  /**
   * The same, straight to a storage node where that is open.
   *
   * @param onNode how a node takes the call; null when it can't
   */
  <T> CompletableFuture<T> send(
      Call call, Answer<T> answer, Supplier<? extends @Nullable OnNode<?, ?, T>> onNode) {
    Way<T> gateway = throughGateway(call, answer);
    OnNode<?, ?, T> forNode = direct == null ? null : onNode.get();
    return start(
        call,
        direct == null || forNode == null ? gateway : direct.way(forNode, call.effect(), gateway));
  }

  private <T> Way<T> throughGateway(Call call, Answer<T> answer) {
    return (tokens, remaining) ->
        exchange(call, BodyHandlers.ofByteArray(), tokens, remaining, read(call, answer));
  }

  /** The body of a successful answer, as it comes: for streams, whose bodies have no deadline. */
  CompletableFuture<Flow.Publisher<List<ByteBuffer>>> stream(Call call) {
    Function<HttpResponse<StreamBody>, Tried<Flow.Publisher<List<ByteBuffer>>>> read =
        response -> {
          var content = response.body().content();
          return content != null
              ? new Answered<>(content)
              : new Failed<>(Failure.of(response, response.body().refusal(), call.effect()));
        };
    return start(
        call, (tokens, remaining) -> exchange(call, StreamBody.HANDLER, tokens, remaining, read));
  }

  private <T> CompletableFuture<T> start(Call call, Way<T> way) {
    return new Attempts<>(way, call.effect(), credentials, retries, timeout).start();
  }

  private static <T> Function<HttpResponse<byte[]>, Tried<T>> read(Call call, Answer<T> answer) {
    return response -> {
      // 304 is the response to a conditional GET.
      if (response.statusCode() / 100 == 2 || response.statusCode() == 304) {
        return new Answered<>(answer.read().apply(response));
      }
      Failure failure = Failure.of(response, response.body(), call.effect());
      T absent = answer.absent();
      return absent != null && failure.error().code() == ErrorCode.NOT_FOUND
          ? new Answered<>(absent)
          : new Failed<>(failure);
    };
  }

  private <B, T> CompletableFuture<Tried<T>> exchange(
      Call call,
      BodyHandler<B> handler,
      @Nullable Tokens tokens,
      Duration remaining,
      Function<HttpResponse<B>, Tried<T>> read) {
    CompletableFuture<HttpResponse<B>> sent = http.sendAsync(request(call, tokens), handler);
    CompletableFuture<Tried<T>> tried =
        sent.handle(
            (response, error) ->
                error == null ? read.apply(response) : new Failed<>(failure(error, call)));
    Future<?> late =
        Timer.in(
            remaining, () -> tried.complete(new Failed<>(Failure.late(call.effect(), server))));
    var unused =
        tried.whenComplete(
            (result, error) -> {
              late.cancel(true);
              sent.cancel(true); // Nothing, unless nobody waits for it any more.
            });
    return tried;
  }

  private HttpRequest request(Call call, @Nullable Tokens tokens) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(server + call.target())).header("User-Agent", userAgent);
    call.applyTo(request);
    if (tokens != null) {
      request.header("Authorization", "Bearer " + tokens.accessToken());
    }
    return request.build();
  }

  private Failure failure(Throwable error, Call call) {
    Throwable cause = Steps.unwrapped(error);
    if (cause instanceof UncheckedIOException unchecked && unchecked.getCause() != null) {
      cause = unchecked.getCause();
    }
    if (cause instanceof IOException lost) {
      return Failure.of(lost, call.effect(), server);
    }
    throw new IllegalStateException("the HTTP client failed", cause);
  }
}
