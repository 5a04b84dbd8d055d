package io.quorate.gateway.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.gateway.batch.BatchLimits;
import io.quorate.gateway.fake.EdgeFixture;
import io.quorate.gateway.fake.RawHttp;
import io.quorate.gateway.quota.RateLimits;
import io.quorate.proto.grpc.Method;
import io.quorate.proto.grpc.PublicMethods;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import io.quorate.v1.LeaderRequest;
import io.quorate.v1.LeaseKeepAliveRequest;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.client.GrpcClient;
import io.vertx.grpc.client.GrpcClientRequest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Streams on which neither side has anything to say, for longer than the idle timeout. */
@SlowTest
@Tag(Suite.CLIENTS)
final class SilentStreamsTest {
  private static final int IDLE_TIMEOUT_MS = 4_000;
  private static final Vertx VERTX = Vertx.vertx();
  private static EdgeFixture edge;

  @BeforeAll
  static void start() {
    edge =
        EdgeFixture.start(
            new GatewayConfig.Limits(
                20_000,
                20_000,
                20_000,
                IDLE_TIMEOUT_MS,
                1_000,
                64 << 20,
                2,
                1,
                BatchLimits.DEFAULTS,
                RateLimits.NONE));
  }

  @AfterAll
  static void stop() {
    edge.close();
    VERTX.close().toCompletionStage().toCompletableFuture().join();
  }

  @Test
  void grpcStreamsOutliveTheIdleTimeout() throws InterruptedException {
    LeaderRequest name =
        LeaderRequest.newBuilder().setName(ByteString.copyFromUtf8("silent")).build();
    BlockingQueue<Object> leaders = new LinkedBlockingQueue<>();
    open(PublicMethods.OBSERVE, leaders).write(name);
    assertThat(leaders.poll(20, TimeUnit.SECONDS)).hasToString("");
    BlockingQueue<Object> leases = new LinkedBlockingQueue<>();
    GrpcClientRequest<LeaseKeepAliveRequest, ?> keepAlive =
        open(PublicMethods.LEASE_KEEP_ALIVE, leases);
    keepAlive.write(LeaseKeepAliveRequest.newBuilder().setId(7).build());
    assertThat(leases.poll(20, TimeUnit.SECONDS)).asString().contains("lease_not_found");

    assertThat(leaders.poll(2 * IDLE_TIMEOUT_MS, TimeUnit.MILLISECONDS)).isNull();

    keepAlive.write(LeaseKeepAliveRequest.newBuilder().setId(7).build());
    assertThat(leases.poll(20, TimeUnit.SECONDS)).asString().contains("lease_not_found");
    byte[] value = "me".getBytes(StandardCharsets.UTF_8);
    RawHttp.once(edge.port(), "POST", "/v1/elections/silent?ttl=30s", EdgeFixture.OWNER, value);
    assertThat(leaders.poll(20, TimeUnit.SECONDS)).asString().contains("value: \"me\"");
  }

  /** Responses, and at last how the stream ended. */
  private static <Q, R> GrpcClientRequest<Q, R> open(
      Method<Q, R> method, BlockingQueue<Object> heard) {
    SocketAddress address = SocketAddress.inetSocketAddress(edge.port(), "127.0.0.1");
    Future<GrpcClientRequest<Q, R>> opened =
        GrpcClient.client(VERTX)
            .request(address, method.client())
            .onSuccess(call -> {
              call.headers().set("authorization", EdgeFixture.OWNER);
              call.exceptionHandler(heard::add);
              call.response()
                  .onSuccess(response -> {
                    response.handler(heard::add);
                    response.exceptionHandler(heard::add);
                    response.endHandler(end -> heard.add(response.status()));
                  });
            });
    return opened.toCompletionStage().toCompletableFuture().orTimeout(20, TimeUnit.SECONDS).join();
  }

  @Test
  void serverSentEventsOutliveTheIdleTimeout() throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), edge.port())) {
      socket.setSoTimeout(IDLE_TIMEOUT_MS * 5);
      String request =
          "GET /v1/watch?prefix=silent/ HTTP/1.1\r\nHost: test\r\nAuthorization: "
              + EdgeFixture.OWNER
              + "\r\n\r\n";
      socket.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
      long begun = System.nanoTime();
      while (System.nanoTime() - begun < TimeUnit.MILLISECONDS.toNanos(2 * IDLE_TIMEOUT_MS)) {
        assertThat(socket.getInputStream().read()).isNotNegative();
      }
    }
  }

  /** Over HTTP/1, which has no pings. */
  @Test
  void aResponseMayTakeLongerThanTheIdleTimeout() {
    try (RawHttp http = new RawHttp(edge.port())) {
      // The connection's event loop learns the leader first, since each redirect would be delayed
      // too.
      assertThat(http.send("GET", "/v1/kv/absent", EdgeFixture.OWNER, null).status())
          .isEqualTo(404);
      edge.cluster().nodes().forEach(node -> node.delayMs = 2 * IDLE_TIMEOUT_MS);
      assertThat(http.send("GET", "/v1/kv/absent", EdgeFixture.OWNER, null).status())
          .isEqualTo(404);
    } finally {
      edge.cluster().nodes().forEach(node -> node.delayMs = 0);
    }
  }

  /**
   * The JDK's client begins by an upgrade from HTTP/1.1, and so does the Java client of Quorate.
   */
  @Test
  void anUpgradedConnectionOutlivesTheIdleTimeout() throws Exception {
    HttpRequest watch =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + edge.port() + "/v1/watch"))
            .header("Authorization", EdgeFixture.OWNER)
            .build();
    HttpResponse<InputStream> response =
        HttpClient.newHttpClient().send(watch, HttpResponse.BodyHandlers.ofInputStream());
    assertThat(response.version()).isEqualTo(HttpClient.Version.HTTP_2);
    try (InputStream events = response.body()) {
      long begun = System.nanoTime();
      while (System.nanoTime() - begun < TimeUnit.MILLISECONDS.toNanos(2 * IDLE_TIMEOUT_MS)) {
        assertThat(events.read()).isNotNegative();
      }
    }
  }

  /** Its stream gets events all the time, so only its silence tells that it is gone. */
  @Test
  void aClientThatAcknowledgesNothingIsGone() throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), edge.port())) {
      socket.setSoTimeout(IDLE_TIMEOUT_MS * 5);
      socket.getOutputStream().write(watchOverHttp2());
      InputStream in = socket.getInputStream();
      long begun = System.nanoTime();
      while (in.read() >= 0) {
        assertThat(System.nanoTime() - begun)
            .isLessThan(TimeUnit.MILLISECONDS.toNanos(5 * IDLE_TIMEOUT_MS));
      }
    }
  }

  /** The preface, SETTINGS and the HEADERS of a GET, with literal fields (RFC 7541 §6.2.2). */
  private static byte[] watchOverHttp2() throws IOException {
    ByteArrayOutputStream fields = new ByteArrayOutputStream();
    fields.write(new byte[] {(byte) 0x82, (byte) 0x86}); // GET, http
    field(fields, new byte[] {0x01}, "test"); // :authority
    field(fields, new byte[] {0x04}, "/v1/watch"); // :path
    field(fields, new byte[] {0x0f, 0x08}, EdgeFixture.OWNER); // authorization
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.ISO_8859_1));
    out.write(new byte[] {0, 0, 0, 4, 0, 0, 0, 0, 0});
    out.write(new byte[] {0, 0, (byte) fields.size(), 1, 5, 0, 0, 0, 1});
    fields.writeTo(out);
    return out.toByteArray();
  }

  private static void field(ByteArrayOutputStream fields, byte[] name, String value)
      throws IOException {
    fields.write(name);
    fields.write(value.length());
    fields.write(value.getBytes(StandardCharsets.ISO_8859_1));
  }
}
