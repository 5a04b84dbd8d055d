package io.quorate.system.acceptance.lock;

import com.google.protobuf.ByteString;
import io.quorate.proto.grpc.Method;
import io.quorate.proto.grpc.PublicMethods;
import io.quorate.system.harness.DevCluster;
import io.quorate.v1.LockRequest;
import io.quorate.v1.LockResponse;
import io.quorate.v1.QueuePlace;
import io.quorate.v1.UnlockRequest;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.client.GrpcClient;
import io.vertx.grpc.client.GrpcClientOptions;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Acquires locks through the gRPC service. */
final class GrpcLockClient implements LockClient {
  private static final long TIMEOUT_SECONDS = 30;

  private final Vertx vertx = Vertx.vertx();
  private final DevCluster cluster;
  private final GrpcClient client =
      GrpcClient.client(
          vertx,
          new GrpcClientOptions(),
          new HttpClientOptions()
              .setProtocolVersion(HttpVersion.HTTP_2)
              .setHttp2ClearTextUpgrade(false));

  GrpcLockClient(DevCluster cluster) {
    this.cluster = cluster;
  }

  @Override
  public Optional<HeldLock> take(String lock) throws Exception {
    ByteString name = ByteString.copyFromUtf8(lock);
    LockRequest request =
        LockRequest.newBuilder().setName(name).setTtlMs(2_000).setWaitMs(10_000).build();
    Optional<LockResponse> answer = call(PublicMethods.LOCK, request);
    if (answer.isEmpty()) {
      return Optional.empty();
    }
    QueuePlace place = answer.get().getHolder();
    UnlockRequest unlock =
        UnlockRequest.newBuilder().setName(name).setLease(place.getLease()).build();
    return Optional.of(
        new HeldLock(
            place.getKey().toStringUtf8(),
            place.getFencingToken(),
            () -> call(PublicMethods.UNLOCK, unlock),
            () -> {}));
  }

  /** Empty for whatever is an error. */
  private <Q, R> Optional<R> call(Method<Q, R> method, Q message) throws Exception {
    String authorization = cluster.session().authorization();
    Promise<Optional<R>> answer = Promise.promise();
    client
        .request(
            SocketAddress.inetSocketAddress(cluster.url().getPort(), cluster.url().getHost()),
            method.client())
        .compose(call -> {
          call.headers().set("authorization", authorization);
          call.end(message);
          return call.response();
        })
        .onComplete(
            response -> {
              response.handler(told -> answer.tryComplete(Optional.of(told)));
              response.exceptionHandler(failure -> answer.tryComplete(Optional.empty()));
              response.endHandler(end -> answer.tryComplete(Optional.empty()));
            },
            failure -> answer.tryComplete(Optional.empty()));
    return answer
        .future()
        .toCompletionStage()
        .toCompletableFuture()
        .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  @Override
  public void close() {
    vertx.close().toCompletionStage().toCompletableFuture().join();
  }
}
