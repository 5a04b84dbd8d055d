package io.quorate.system.bench.age;

import static io.quorate.system.bench.age.AgeLoad.expect;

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
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/** Blocking gRPC calls of etcd's API, to either system. */
final class EtcdConnection implements AutoCloseable {
  private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
  private final Context context = vertx.getOrCreateContext();
  private final GrpcClient client =
      GrpcClient.builder(vertx)
          .with(new GrpcClientOptions().setMaxMessageSize(64 << 20))
          .with(
              new HttpClientOptions()
                  .setProtocolVersion(HttpVersion.HTTP_2)
                  .setHttp2ClearTextUpgrade(false))
          .build();
  private final SocketAddress address;

  EtcdConnection(URI url) {
    address = SocketAddress.inetSocketAddress(url.getPort(), url.getHost());
  }

  /** Makes a unary call, and fails unless its status is OK. */
  <R extends Message> R call(String service, String method, Message.Builder request, R prototype) {
    return run(
        service,
        method,
        prototype,
        call -> call.send(encode(request)).compose(GrpcClientResponse::last));
  }

  /** Returns when the watch exists. The listener runs on the event loop. */
  void watch(WatchCreateRequest.Builder request, Consumer<WatchResponse> listener) {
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
    expect("creation of a watch", first.getCreated() && !first.getCanceled(), true);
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
    Promise<R> response = Promise.promise();
    context.runOnContext(
        now ->
            client
                .request(address, called)
                .compose(exchange)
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
