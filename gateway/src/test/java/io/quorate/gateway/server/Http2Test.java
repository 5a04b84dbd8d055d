package io.quorate.gateway.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.handler.codec.http2.Http2Error;
import io.quorate.gateway.fake.EdgeFixture;
import io.quorate.gateway.fake.FakeNode.Fault;
import io.quorate.gateway.http.Exchange;
import io.quorate.gateway.openapi.Call;
import io.quorate.gateway.openapi.Contract;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientConnection;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpClosedException;
import io.vertx.core.http.HttpConnectOptions;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.http.StreamResetException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The same routes over HTTP/2 without TLS, many on one connection. */
final class Http2Test {
  private static final Vertx VERTX = Vertx.vertx();
  private static final long CANCEL = Http2Error.CANCEL.code();
  private static EdgeFixture edge;
  private static HttpClientAgent client;

  private record Answer(int status, String etag, Buffer body) {}

  @BeforeAll
  static void start() {
    edge = EdgeFixture.start(EdgeFixture.limits(20_000));
    client =
        VERTX.createHttpClient(
            new HttpClientOptions()
                .setProtocolVersion(HttpVersion.HTTP_2)
                .setHttp2ClearTextUpgrade(false));
  }

  @AfterAll
  static void stop() {
    edge.close();
    await(VERTX.close());
  }

  @Test
  void keysOverOneConnection() {
    List<Future<Answer>> puts = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      puts.add(send(HttpMethod.PUT, "/v1/kv/h2/" + i, Buffer.buffer("v" + i)));
    }
    for (int i = 0; i < 200; i++) {
      assertThat(await(puts.get(i)).status()).isEqualTo(201);
      Answer got = await(send(HttpMethod.GET, "/v1/kv/h2/" + i, Buffer.buffer()));
      assertThat(got.body().toString()).isEqualTo("v" + i);
      assertThat(got.etag()).isEqualTo(await(puts.get(i)).etag());
    }
  }

  @Test
  void aBodyThatIsTooLargeIsRefusedAndTheConnectionLives() {
    Answer refused = await(send(HttpMethod.PUT, "/v1/kv/big", Buffer.buffer(new byte[3 << 20])));
    assertThat(refused.status()).isEqualTo(413);
    assertThat(await(send(HttpMethod.PUT, "/v1/kv/small", Buffer.buffer("x"))).status())
        .isEqualTo(201);
  }

  @Test
  void aSignedInClientMayCancelManyRequests() {
    HttpClientConnection connection = connect();
    HttpClientResponse other = await(watch(connection));
    Promise<Void> ended = Promise.promise();
    other.exceptionHandler(ended::tryFail);

    for (int i = 0; i < 2 * AnonymousResetLimit.MAX_RESETS; i++) {
      await(watch(connection).compose(response -> response.request().reset(CANCEL)));
    }

    assertThat(await(watch(connection)).statusCode()).isEqualTo(200);
    assertThat(ended.future().isComplete()).isFalse();
    await(connection.close());
  }

  @Test
  void aConnectionWithoutASignInIsClosedAfterManyResets() {
    HttpClientConnection connection = connect();
    Promise<Long> goAway = Promise.promise();
    connection.goAwayHandler(frame -> goAway.tryComplete(frame.getErrorCode()));

    for (int i = 0; i <= AnonymousResetLimit.MAX_RESETS; i++) {
      await(upload(connection).compose(request -> request.reset(CANCEL)));
    }
    var _ = upload(connection);

    assertThat(await(goAway.future())).isEqualTo(Http2Error.ENHANCE_YOUR_CALM.code());
  }

  @Test
  void resetsThatSuchAConnectionProvokesCountToo() {
    HttpClientConnection connection = connect();
    Promise<Long> goAway = Promise.promise();
    connection.goAwayHandler(frame -> goAway.tryComplete(frame.getErrorCode()));

    for (int i = 0; i <= AnonymousResetLimit.MAX_RESETS; i++) {
      Future<HttpClientResponse> shorterThanAnnounced =
          connection
              .request(new RequestOptions().setMethod(HttpMethod.POST).setURI("/v1/auth/login"))
              .compose(request -> request.putHeader("Content-Length", "9").send("{}"));
      assertThatThrownBy(() -> await(shorterThanAnnounced))
          .hasCauseInstanceOf(StreamResetException.class);
    }
    var _ = upload(connection);

    assertThat(await(goAway.future())).isEqualTo(Http2Error.ENHANCE_YOUR_CALM.code());
  }

  private static HttpClientConnection connect() {
    return await(
        client.connect(new HttpConnectOptions().setHost("127.0.0.1").setPort(edge.port())));
  }

  private static Future<HttpClientResponse> watch(HttpClientConnection connection) {
    return connection
        .request(new RequestOptions().setURI("/v1/watch?prefix=cancelled"))
        .compose(request -> request.putHeader("Authorization", EdgeFixture.OWNER).send());
  }

  /** Begins a request without credentials, whose body the gateway waits for. */
  private static Future<HttpClientRequest> upload(HttpClientConnection connection) {
    return connection
        .request(new RequestOptions().setMethod(HttpMethod.POST).setURI("/v1/auth/login"))
        .compose(request ->
            request.exceptionHandler(reset -> {}).setChunked(true).writeHead().map(request));
  }

  /** A client resets a stream that has a body after HEAD, and after many the connection ends. */
  @Test
  void headHasNoBody() {
    for (String path :
        List.of("/v1/kv/none", "/v1/kv", "/openapi.json", "/livez", "/v1/watch", "/none")) {
      Buffer body =
          await(
              client
                  .request(HttpMethod.HEAD, edge.port(), "127.0.0.1", path)
                  .compose(request -> request.putHeader("Authorization", EdgeFixture.OWNER).send())
                  .compose(HttpClientResponse::body));
      assertThat(body.length()).as(path).isZero();
    }
  }

  /** Its stream is closed when the answer is read, which is no client that went away. */
  @Test
  void aLockOutlivesTheStreamThatTookIt() {
    Buffer none = Buffer.buffer();
    assertThat(await(send(HttpMethod.POST, "/v1/locks/h2?ttl=1h", none)).status()).isEqualTo(200);
    Answer other = await(send(HttpMethod.POST, "/v1/locks/h2?ttl=1h&wait=1s", none));
    assertThat(other.status()).isEqualTo(409);
  }

  /** curl ends with 0 and half of the rows when the stream is reset with NO_ERROR. */
  @Test
  void aScanThatFailsMidwayIsResetWithAnError() {
    assertThatThrownBy(() -> scanThatFailsMidway(client))
        .hasCauseInstanceOf(StreamResetException.class)
        .extracting(e -> ((StreamResetException) e.getCause()).getCode())
        .isEqualTo(Exchange.INTERNAL_ERROR);
  }

  @Test
  void aScanThatFailsMidwayOverHttp1ClosesTheConnection() {
    assertThatThrownBy(() -> scanThatFailsMidway(VERTX.createHttpClient()))
        .hasCauseInstanceOf(HttpClosedException.class);
  }

  private static void scanThatFailsMidway(HttpClient client) {
    for (int i = 0; i < 12; i++) {
      Buffer value = Buffer.buffer(new byte[1 << 20]);
      assertThat(await(send(HttpMethod.PUT, "/v1/kv/{cut}" + i, value)).status()).isIn(200, 201);
    }
    HttpClientResponse response =
        await(
            client
                .request(HttpMethod.GET, edge.port(), "127.0.0.1", "/v1/kv?prefix={cut}")
                .compose(request ->
                    request
                        .putHeader("Authorization", EdgeFixture.OWNER)
                        .putHeader("Accept", "application/x-ndjson")
                        .send()
                        .map(HttpClientResponse::pause)));
    edge.cluster().nodes().forEach(node -> node.readFault = Fault.OVERLOADED);
    try {
      Future<Buffer> body = response.body();
      response.resume();
      await(body);
    } finally {
      edge.cluster().nodes().forEach(node -> node.readFault = Fault.NONE);
    }
  }

  private static Future<Answer> send(HttpMethod method, String target, Buffer body) {
    return client
        .request(method, edge.port(), "127.0.0.1", target)
        .compose(request -> {
          request.putHeader("Authorization", EdgeFixture.OWNER);
          // The answer is asked for here, on the event loop: attached by the test's thread, it
          // could come after the first bytes of the body and miss them.
          return (method.equals(HttpMethod.GET) ? request.send() : request.send(body))
              .compose(response -> answer(request, body, response));
        });
  }

  private static Future<Answer> answer(
      HttpClientRequest request, Buffer sent, HttpClientResponse response) {
    return response
        .body()
        .map(bytes -> {
          Contract.documented()
              .verify(
                  new Call(
                      request.getMethod().name(),
                      request.getURI(),
                      request.headers(),
                      sent.getBytes(),
                      response.statusCode(),
                      response.headers(),
                      bytes.getBytes(),
                      false));
          return new Answer(response.statusCode(), response.getHeader("ETag"), bytes);
        });
  }

  private static <T> T await(Future<T> future) {
    return future.toCompletionStage().toCompletableFuture().orTimeout(60, TimeUnit.SECONDS).join();
  }
}
