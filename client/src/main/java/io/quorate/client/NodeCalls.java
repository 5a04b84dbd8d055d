package io.quorate.client;

import io.netty.channel.ConnectTimeoutException;
import io.quorate.client.NodeReply.Answered;
import io.quorate.client.NodeReply.Lost;
import io.quorate.client.NodeReply.NotSent;
import io.quorate.client.NodeReply.Refused;
import io.quorate.proto.config.HostPort;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.grpc.GrpcTrailers;
import io.quorate.proto.grpc.Method;
import io.quorate.proto.grpc.NodeConnections;
import io.quorate.proto.grpc.ProbedClient;
import io.quorate.proto.tls.LiveCredentials;
import io.quorate.proto.tls.TlsFiles;
import io.quorate.proto.vertx.VertxGrpc;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.client.GrpcClient;
import io.vertx.grpc.client.GrpcClientRequest;
import io.vertx.grpc.client.GrpcClientResponse;
import io.vertx.grpc.common.GrpcStatus;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Unary gRPC calls to storage nodes, over one HTTP/2 connection per node, on one daemon event loop.
 * A call that fails after it was sent has an unknown outcome. Thread-safe.
 */
final class NodeCalls {
  /** The response to a batch holds up to about 16 MiB of values. */
  private static final long MAX_ANSWER_BYTES = 32L << 20;

  private final NodeTimeouts timeouts;
  private final Vertx vertx;
  private final GrpcClient client;

  NodeCalls(@Nullable NodeTls tls, NodeTimeouts timeouts) {
    this.timeouts = timeouts;
    vertx =
        Vertx.vertx(
            new VertxOptions()
                .setEventLoopPoolSize(1)
                .setWorkerPoolSize(1)
                .setInternalBlockingPoolSize(1)
                .setUseDaemonThread(true)
                .setFileSystemOptions(
                    new FileSystemOptions()
                        .setFileCachingEnabled(false)
                        .setClassPathResolvingEnabled(false)));
    try {
      // Only this constructor takes both options and an HTTP client.
      client =
          VertxGrpc.client(
              vertx,
              MAX_ANSWER_BYTES,
              new ProbedClient(
                  vertx, httpOptions(vertx, tls, timeouts.connectMs()), timeouts.pingIntervalMs()));
    } catch (RuntimeException | Error e) {
      var _ = vertx.close();
      throw e;
    }
  }

  private static HttpClientOptions httpOptions(Vertx vertx, @Nullable NodeTls tls, int connectMs) {
    HttpClientOptions options = NodeConnections.options(connectMs);
    return tls == null
        ? options
        : LiveCredentials.open(
                vertx, new TlsFiles(tls.certificate(), tls.privateKey(), Optional.of(tls.ca())))
            .client(options);
  }

  /**
   * Sends a call. Cancelling the future cancels the request.
   *
   * @param address {@code host:port}
   * @param remaining the time until the caller cancels the call
   */
  <Q, R> CompletableFuture<NodeReply<R>> call(
      String address, Method<Q, R> method, Q message, Tokens tokens, Duration remaining) {
    Duration timeout = remaining.compareTo(timeouts.call()) < 0 ? remaining : timeouts.call();
    CompletableFuture<NodeReply<R>> reply = new CompletableFuture<>();
    if (timeout.compareTo(remaining) < 0) {
      Future<?> late =
          Timer.in(
              timeout,
              () -> reply.complete(new Lost<>("no response in time from " + address, true)));
      var _ = reply.whenComplete((result, error) -> late.cancel(false));
    }
    SocketAddress node = HostPort.parse(address).socketAddress();
    try {
      var _ =
          client
              .request(node, method.client())
              .onComplete(
                  request -> {
                    request.headers().set("authorization", "Bearer " + tokens.accessToken());
                    // Propagates the deadline, so that the node stops when the caller has.
                    request.timeout(Math.max(1, timeout.toMillis()), TimeUnit.MILLISECONDS);
                    send(request, message, reply, address);
                  },
                  notSent ->
                      reply.complete(new NotSent<>(notSent instanceof ConnectTimeoutException)));
    } catch (RejectedExecutionException | IllegalStateException closed) {
      reply.complete(new NotSent<>(false));
    }
    return reply;
  }

  private <Q, R> void send(
      GrpcClientRequest<Q, R> request,
      Q message,
      CompletableFuture<NodeReply<R>> reply,
      String address) {
    if (reply.isDone()) {
      request.cancel();
      return;
    }
    Context context = vertx.getOrCreateContext();
    Received<R> received = new Received<>(address, reply);
    var _ =
        reply.whenComplete((result, error) -> {
          if (error != null || result instanceof Lost) {
            context.runOnContext(_ -> received.release(request));
          }
        });
    request.exceptionHandler(received::lost);
    request.send(message).onComplete(received::take, received::lost);
  }

  /** Collects a response as it arrives. Runs on the event loop. */
  private static final class Received<R> {
    private final String address;
    private final CompletableFuture<NodeReply<R>> reply;
    private @Nullable R message;
    private boolean ended;

    Received(String address, CompletableFuture<NodeReply<R>> reply) {
      this.address = address;
      this.reply = reply;
    }

    void take(GrpcClientResponse<?, R> response) {
      response.exceptionHandler(this::lost);
      response.errorHandler(error -> lost(new IllegalStateException("reset: " + error)));
      response.handler(part -> message = part);
      response.endHandler(end -> finish(response));
    }

    private void finish(GrpcClientResponse<?, R> response) {
      ended = true;
      R answer = message;
      boolean isOk = response.status() == GrpcStatus.OK;
      reply.complete(isOk && answer != null ? new Answered<>(answer) : refusal(response));
    }

    void lost(Throwable cause) {
      ended = true;
      reply.complete(
          new Lost<>("lost the connection to " + address + ": " + cause.getMessage(), false));
    }

    void release(GrpcClientRequest<?, R> request) {
      if (!ended) {
        ended = true;
        request.cancel();
      }
    }
  }

  private static <R> NodeReply<R> refusal(GrpcClientResponse<?, R> response) {
    GrpcTrailers trailers = new GrpcTrailers(response.headers(), response.trailers());
    QuorateException error =
        trailers.error(
            trailers.hasCode() ? ErrorCode.OUTCOME_UNKNOWN : ofStatus(response.status()));
    return new Refused<>(
        error.code(),
        error.detail(),
        error.field().orElse(null),
        trailers.get(GrpcTrailers.LEADER),
        number(trailers.get(GrpcTrailers.EPOCH), 0),
        number(trailers.get(GrpcTrailers.CURRENT_REVISION), -1));
  }

  /**
   * A status without a Quorate code is the gRPC library's. Only UNIMPLEMENTED proves that the
   * service did not run.
   */
  private static ErrorCode ofStatus(@Nullable GrpcStatus status) {
    return status == GrpcStatus.UNIMPLEMENTED ? ErrorCode.UNAVAILABLE : ErrorCode.OUTCOME_UNKNOWN;
  }

  private static long number(String text, long otherwise) {
    return text.isEmpty() ? otherwise : SingleKey.number(text);
  }

  /** Closes the connections and the event loop. */
  void close() {
    var _ = vertx.close();
  }
}
