package io.quorate.gateway.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.gateway.fake.EdgeFixture;
import io.quorate.gateway.fake.Eventually;
import io.quorate.gateway.fake.RawHttp;
import io.quorate.gateway.fake.RawHttp.Answer;
import io.quorate.gateway.quota.RateLimits;
import io.quorate.proto.grpc.PublicMethods;
import io.quorate.v1.GetRequest;
import io.quorate.v1.GetResponse;
import io.quorate.v1.LeaseKeepAliveRequest;
import io.quorate.v1.LeaseKeepAliveResponse;
import io.quorate.v1.WatchRequest;
import io.quorate.v1.WatchResponse;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.client.GrpcClient;
import io.vertx.grpc.client.GrpcClientRequest;
import io.vertx.grpc.client.GrpcClientResponse;
import io.vertx.grpc.common.GrpcStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tenants at their limits: what they are told, and that nobody else is. */
final class AdmissionTest {
  private EdgeFixture edge;

  @AfterEach
  void stop() {
    edge.close();
  }

  private void start(RateLimits limits) {
    edge = EdgeFixture.start(EdgeFixture.limits(2_000, limits));
  }

  @Test
  void whoAsksTooOftenIsToldWhenToComeAgain() throws InterruptedException {
    start(new RateLimits(10, 0, 0, 0));
    List<Answer> answers = new ArrayList<>();
    try (RawHttp http = new RawHttp(edge.port())) {
      do {
        answers.add(http.send("PUT", "/v1/kv/a1", EdgeFixture.OWNER, new byte[] {1}));
      } while (answers.get(answers.size() - 1).status() != 429 && answers.size() < 10_000);
    }
    assertThat(answers).hasSizeGreaterThan(10);
    Answer refused = answers.get(answers.size() - 1);
    assertThat(refused.text()).contains("\"code\":\"rate_limited\"");
    assertThat(refused.header("Retry-After")).isEqualTo("1");
    assertThat(refused.header("RateLimit-Policy")).isEqualTo("\"requests\";q=10;w=1");
    assertThat(refused.header("RateLimit")).isEqualTo("\"requests\";r=0;t=1");
    assertThat(answers.get(0).header("RateLimit")).as("with much left").isNull();
    Answer last = answers.get(answers.size() - 2);
    assertThat(last.header("RateLimit")).as("with little left").isNotNull();
    assertThat(get(EdgeFixture.STRANGER).status()).as("another tenant").isEqualTo(404);
    Eventually.until(() -> get(EdgeFixture.OWNER).status() == 200);
  }

  @Test
  void aRefusalDoesNotWaitForTheBody() {
    start(new RateLimits(10, 0, 0, 0));
    overdraw();
    try (RawHttp http = new RawHttp(edge.port())) {
      http.write(
          String.join(
                  "\r\n",
                  "PUT /v1/kv/large HTTP/1.1",
                  "Host: test",
                  "Authorization: Bearer owner",
                  "Content-Length: 1000000",
                  "",
                  "")
              .getBytes(StandardCharsets.ISO_8859_1));
      assertThat(http.read(false).status()).isEqualTo(429);
    }
  }

  /** Told late, and still each on its connection, whose bodies are dropped meanwhile. */
  @Test
  void whoGoesOnAskingIsToldEachTime() {
    start(new RateLimits(10, 0, 0, 0));
    overdraw();
    try (RawHttp http = new RawHttp(edge.port())) {
      for (int i = 0; i < 15; i++) {
        Answer refused = http.send("PUT", "/v1/kv/a1", EdgeFixture.OWNER, new byte[100_000]);
        assertThat(refused.status()).isEqualTo(429);
        assertThat(refused.header("RateLimit")).isNotNull();
      }
    }
    assertThat(get(EdgeFixture.STRANGER).status()).isEqualTo(404);
  }

  @Test
  void bytesAreCountedInBothDirections() throws InterruptedException {
    start(new RateLimits(0, 10_000, 0, 0));
    byte[] value = new byte[40_000];
    assertThat(put(value).status()).isEqualTo(201);
    Answer refused = get(EdgeFixture.OWNER);
    assertThat(refused.status()).isEqualTo(429);
    assertThat(refused.header("RateLimit-Policy"))
        .isEqualTo("\"bytes\";q=10000;qu=\"content-bytes\";w=1");
    Eventually.until(() -> get(EdgeFixture.OWNER).status() == 200);
    assertThat(get(EdgeFixture.OWNER).status()).as("for what was read").isEqualTo(429);
    assertThat(get(EdgeFixture.STRANGER).status()).isEqualTo(404);
  }

  /** So every operation of a batch counts. */
  private void overdraw() {
    StringBuilder batch = new StringBuilder("{\"operations\":[");
    for (int i = 0; i < 200; i++) {
      batch.append(i == 0 ? "" : ",").append("{\"get\":{\"key\":\"a\"}}");
    }
    byte[] body = batch.append("]}").toString().getBytes(StandardCharsets.UTF_8);
    String type = "Content-Type: application/json";
    assertThat(
            RawHttp.once(edge.port(), "POST", "/v1/batch", EdgeFixture.OWNER, body, type).status())
        .isEqualTo(200);
    assertThat(get(EdgeFixture.OWNER).status()).isEqualTo(429);
  }

  @Test
  void eachKeepAliveOfAStreamCounts() {
    start(new RateLimits(10, 0, 0, 0));
    Vertx vertx = Vertx.vertx();
    try {
      long answers =
          GrpcClient.client(vertx)
              .request(
                  SocketAddress.inetSocketAddress(edge.port(), "127.0.0.1"),
                  PublicMethods.LEASE_KEEP_ALIVE.client())
              .compose(AdmissionTest::keepAliveOften)
              .toCompletionStage()
              .toCompletableFuture()
              .orTimeout(10, TimeUnit.SECONDS)
              .join();
      assertThat(answers).isEqualTo(200);
      assertThat(get(EdgeFixture.OWNER).status()).isEqualTo(429);
    } finally {
      vertx.close().toCompletionStage().toCompletableFuture().join();
    }
  }

  /** How many answers there were. */
  private static Future<Long> keepAliveOften(
      GrpcClientRequest<LeaseKeepAliveRequest, LeaseKeepAliveResponse> request) {
    request.headers().set("authorization", EdgeFixture.OWNER);
    Future<Long> answers =
        request.response().compose(response -> response.collect(Collectors.counting()));
    for (int i = 0; i < 200; i++) {
      request.write(LeaseKeepAliveRequest.newBuilder().setId(1).build());
    }
    request.end();
    return answers;
  }

  @Test
  void callsAreRefusedInTheSameWay() {
    start(new RateLimits(10, 0, 0, 0));
    overdraw();
    Vertx vertx = Vertx.vertx();
    try {
      GrpcClientResponse<GetRequest, GetResponse> refused =
          GrpcClient.client(vertx)
              .request(
                  SocketAddress.inetSocketAddress(edge.port(), "127.0.0.1"),
                  PublicMethods.KV_GET.client())
              .compose(request -> {
                request.headers().set("authorization", EdgeFixture.OWNER);
                return request.send(
                    GetRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build());
              })
              .compose(
                  response -> response.end().transform(ended -> Future.succeededFuture(response)))
              .toCompletionStage()
              .toCompletableFuture()
              .orTimeout(10, TimeUnit.SECONDS)
              .join();
      assertThat(refused.status()).isEqualTo(GrpcStatus.RESOURCE_EXHAUSTED);
      assertThat(refused.headers().get("quorate-code")).isEqualTo("rate_limited");
      assertThat(refused.headers().get("retry-after")).isNotNull();
      assertThat(refused.headers().get("ratelimit")).startsWith("\"requests\";r=0");
    } finally {
      vertx.close().toCompletionStage().toCompletableFuture().join();
    }
  }

  @Test
  void connectionsAreCountedUntilTheyClose() throws InterruptedException {
    start(new RateLimits(0, 0, 2, 0));
    try (RawHttp first = new RawHttp(edge.port())) {
      assertThat(get(first, EdgeFixture.OWNER).status()).isEqualTo(404);
      try (RawHttp second = new RawHttp(edge.port())) {
        assertThat(get(second, EdgeFixture.OWNER).status()).isEqualTo(404);
        assertThat(get(second, EdgeFixture.OWNER).status()).isEqualTo(404);
        Answer third = get(EdgeFixture.OWNER);
        assertThat(third.status()).isEqualTo(429);
        assertThat(third.text()).contains("\"code\":\"too_many_connections\"");
        assertThat(get(EdgeFixture.STRANGER).status()).isEqualTo(404);
      }
      Eventually.until(() -> get(EdgeFixture.OWNER).status() == 404);
    }
  }

  @Test
  void watchesAreCountedUntilTheirClientsAreGone() throws Exception {
    start(new RateLimits(0, 0, 0, 1));
    for (int round = 0; round < 3; round++) {
      AtomicReference<Socket> watcher = new AtomicReference<>();
      Eventually.until(() -> {
        watcher.set(watch());
        return watcher.get() != null;
      });
      Answer second =
          RawHttp.once(edge.port(), "GET", "/v1/watch?prefix=b", EdgeFixture.OWNER, null);
      assertThat(second.status()).isEqualTo(429);
      watcher.get().close();
    }
  }

  @Test
  void watchesByGrpcAreCountedInTheSameWay() throws Exception {
    start(new RateLimits(0, 0, 0, 1));
    Vertx vertx = Vertx.vertx();
    try {
      GrpcClient client = GrpcClient.client(vertx);
      for (int round = 0; round < 3; round++) {
        AtomicReference<GrpcClientRequest<WatchRequest, WatchResponse>> call =
            new AtomicReference<>();
        Eventually.until(() -> {
          call.set(watch(client));
          return get(call.get().response()).headers().get("quorate-code") == null;
        });
        assertThat(watch()).isNull();
        call.get().cancel();
      }
    } finally {
      get(vertx.close());
    }
  }

  private GrpcClientRequest<WatchRequest, WatchResponse> watch(GrpcClient client) {
    var request =
        get(
            client.request(
                SocketAddress.inetSocketAddress(edge.port(), "127.0.0.1"),
                PublicMethods.WATCH.client()));
    request.headers().set("authorization", EdgeFixture.OWNER);
    get(request.end(WatchRequest.getDefaultInstance()));
    return request;
  }

  private static <T> T get(Future<T> future) {
    return future.toCompletionStage().toCompletableFuture().orTimeout(10, TimeUnit.SECONDS).join();
  }

  /** A client that watches and reads no further than to see that it does; null when it may not. */
  private @Nullable Socket watch() {
    try {
      Socket socket = new Socket(InetAddress.getLoopbackAddress(), edge.port());
      socket
          .getOutputStream()
          .write(
              "GET /v1/watch?prefix=a HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer owner\r\n\r\n"
                  .getBytes(StandardCharsets.ISO_8859_1));
      byte[] status = socket.getInputStream().readNBytes("HTTP/1.1 200".length());
      if (new String(status, StandardCharsets.ISO_8859_1).endsWith("200")) {
        return socket;
      }
      socket.close();
      return null;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Answer put(byte[] value) {
    return RawHttp.once(edge.port(), "PUT", "/v1/kv/a1", EdgeFixture.OWNER, value);
  }

  private Answer get(String token) {
    return RawHttp.once(edge.port(), "GET", "/v1/kv/a1", token, null);
  }

  private static Answer get(RawHttp http, String token) {
    return http.send("GET", "/v1/kv/a1", token, null);
  }
}
