package io.quorate.system.bench.etcd;

import com.google.protobuf.Message;
import io.quorate.etcd.v3.WatchCreateRequest;
import io.quorate.etcd.v3.WatchRequest;
import io.quorate.etcd.v3.WatchResponse;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.client.GrpcClient;
import io.vertx.grpc.client.GrpcClientOptions;
import io.vertx.grpc.client.GrpcClientRequest;
import io.vertx.grpc.client.GrpcClientResponse;
import io.vertx.grpc.common.GrpcMessageDecoder;
import io.vertx.grpc.common.GrpcMessageEncoder;
import io.vertx.grpc.common.ServiceMethod;
import io.vertx.grpc.common.ServiceName;
import java.net.URI;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Blocking gRPC calls of etcd's API, to either system, or of Quorate's own. Thread-safe. */
public final class EtcdConnection implements AutoCloseable {
  /** The default of 64 KiB would let the client limit the rate of large responses. */
  private static final int WINDOW_BYTES = 4 << 20;

  private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
  private final Context context = vertx.getOrCreateContext();
  private final GrpcClient client =
      GrpcClient.builder(vertx)
          .with(new GrpcClientOptions().setMaxMessageSize(64 << 20))
          .with(
              new HttpClientOptions()
                  .setProtocolVersion(HttpVersion.HTTP_2)
                  .setInitialSettings(new Http2Settings().setInitialWindowSize(WINDOW_BYTES))
                  .setHttp2ConnectionWindowSize(WINDOW_BYTES)
                  .setHttp2ClearTextUpgrade(false))
          .build();
  private final SocketAddress address;
  private final Supplier<Map<String, String>> headers;

  public EtcdConnection(URI url) {
    this(url, Map::of);
  }

  public EtcdConnection(URI url, Supplier<Map<String, String>> headers) {
    this.headers = headers;
    address = SocketAddress.inetSocketAddress(url.getPort(), url.getHost());
  }

  /** Sends one request and returns the last response. Fails unless the status is OK. */
  public <R extends Message> R call(
      String service, String method, Message.Builder request, R prototype) {
    return run(
        service,
        method,
        prototype,
        call -> call.send(encode(request)).compose(GrpcClientResponse::last));
  }

  /** Returns when the watch exists. The listener runs on the event loop. */
  public void watch(WatchCreateRequest.Builder request, Consumer<WatchResponse> listener) {
    Promise<WatchResponse> created = Promise.promise();
    Handler<WatchResponse> handler =
        message -> {
          if (!created.tryComplete(message)) {
            listener.accept(message);
          }
        };
    WatchResponse first =
        run(
            "etcdserverpb.Watch",
            "Watch",
            WatchResponse.getDefaultInstance(),
            call -> {
              call.response().onComplete(response -> response.handler(handler), created::tryFail);
              return call.write(encode(WatchRequest.newBuilder().setCreateRequest(request)))
                  .compose(sent -> created.future());
            });
    if (!first.getCreated() || first.getCanceled()) {
      throw new AssertionError("the watch was not created: " + first);
    }
  }

  private <R extends Message> R run(
      String service,
      String method,
      R prototype,
      Function<GrpcClientRequest<Buffer, R>, Future<R>> exchange) {
    ServiceMethod<R, Buffer> called =
        ServiceMethod.client(
            ServiceName.create(service),
            method,
            GrpcMessageEncoder.IDENTITY,
            GrpcMessageDecoder.<R>decoder(prototype));
    Map<String, String> sent = headers.get();
    Promise<R> response = Promise.promise();
    context.runOnContext(now ->
        client
            .request(address, called)
            .compose(call -> {
              call.headers().addAll(sent);
              return exchange.apply(call);
            })
            .timeout(2, TimeUnit.MINUTES)
            .onComplete(response));
    return response.future().toCompletionStage().toCompletableFuture().join();
  }

  private static Buffer encode(Message.Builder message) {
    return Buffer.buffer(message.build().toByteArray());
  }

  @Override
  public void close() {
    vertx.close().await();
  }
}
