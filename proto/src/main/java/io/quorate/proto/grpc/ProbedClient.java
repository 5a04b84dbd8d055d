package io.quorate.proto.grpc;

import io.netty.channel.Channel;
import io.netty.channel.group.ChannelGroup;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.util.AttributeKey;
import io.quorate.proto.vertx.HttpClients;
import io.quorate.proto.vertx.NettyChannels;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClosedException;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.http.StreamResetException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The HTTP/2 client for all connections to storage nodes. It has one connection for each node, and
 * replaces one whose node is silent: a {@link ConnectionProbe} closes an established connection,
 * and a timeout one whose handshake does not end. Thread-safe.
 */
public final class ProbedClient implements HttpClient {
  /** More calls that wait for one connection mean that its node is stuck. */
  private static final int MAX_WAITING_CALLS = 1_024;

  private static final long WAIT_MS = 5_000;
  private static final AttributeKey<Boolean> TIMED = AttributeKey.valueOf("quorate.handshake");

  private final HttpClient pool;
  private final ChannelGroup channels;
  private final long waitMs;

  public ProbedClient(Vertx vertx, HttpClientOptions options, int pingIntervalMs) {
    this(vertx, options, pingIntervalMs, Math.max(WAIT_MS, 2L * options.getConnectTimeout()));
  }

  /**
   * Creates a client whose calls wait {@code waitMs} for a connection. A handshake may take twice
   * as long.
   */
  ProbedClient(Vertx vertx, HttpClientOptions options, int pingIntervalMs, long waitMs) {
    this.waitMs = waitMs;
    this.pool =
        HttpClients.builder(vertx)
            .with(options)
            .with(new PoolOptions().setHttp2MaxSize(1).setMaxWaitQueueSize(MAX_WAITING_CALLS))
            .withConnectHandler(connection -> ConnectionProbe.start(connection, pingIntervalMs))
            .build();
    this.channels = NettyChannels.openedBy(pool);
  }

  @Override
  public Future<HttpClientRequest> request(RequestOptions request) {
    return pool.request(request.setConnectTimeout(waitMs))
        .onComplete(ProbedClient::dropLateResponse, this::notOpened);
  }

  /**
   * At an error of the connection, Vert.x fails all its calls but continues to decode. It then
   * throws at a response to one of them, unless that call was reset.
   */
  private static void dropLateResponse(HttpClientRequest request) {
    request
        .response()
        .onFailure(failure -> {
          if (!(failure instanceof StreamResetException
              || failure instanceof HttpClosedException)) {
            request.reset(Http2Error.CANCEL.code());
          }
        });
  }

  private void notOpened(Throwable failure) {
    if (failure instanceof TimeoutException) {
      channels.forEach(this::limitHandshake);
    }
  }

  /**
   * Vert.x waits for a node's first frame without a limit, and opens no other connection meanwhile.
   */
  private void limitHandshake(Channel channel) {
    if (!ConnectionProbe.isProbed(channel) && channel.attr(TIMED).setIfAbsent(true) == null) {
      Runnable expire =
          () -> {
            if (!ConnectionProbe.isProbed(channel)) {
              ConnectionProbe.abort(channel);
            }
          };
      var _ = channel.eventLoop().schedule(expire, waitMs, TimeUnit.MILLISECONDS);
    }
  }

  @Override
  public Future<Void> shutdown(Duration timeout) {
    return pool.shutdown(timeout);
  }
}
