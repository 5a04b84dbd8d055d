package io.quorate.gateway.auth;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.fake.FakeIdentity;
import io.quorate.gateway.fake.MovableClock;
import io.quorate.gateway.fake.RoutedServer;
import io.quorate.gateway.http.BoundedBody;
import io.quorate.gateway.metrics.GatewayMetrics;
import io.quorate.gateway.upstream.NodeClient;
import io.quorate.proto.grpc.Method;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.json.JsonObject;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The token route responds to every form, in the terms of OAuth 2. */
final class TokenFormsTest {
  private static final Vertx VERTX = Vertx.vertx();
  private static final String FORM = "application/x-www-form-urlencoded";
  private static final String GRANT = "urn:ietf:params:oauth:grant-type:token-exchange";
  private static final String REFRESH = "grant_type=refresh_token&refresh_token=x";
  private static final List<HttpClient> CLIENTS =
      Stream.of(HttpVersion.HTTP_1_1, HttpVersion.HTTP_2)
          .<HttpClient>map(version ->
              VERTX.createHttpClient(
                  new HttpClientOptions()
                      .setProtocolVersion(version)
                      .setHttp2ClearTextUpgrade(false)))
          .toList();
  private static PasswordVerifier passwords;
  private static int port;

  private record Response(int status, String challenge, JsonObject problem) {}

  @BeforeAll
  static void start() {
    MovableClock clock = new MovableClock();
    FakeIdentity identity = new FakeIdentity(clock);
    NodeClient nodes =
        new NodeClient() {
          @Override
          @SuppressWarnings("unchecked") // the method determines the types
          public <Q, R> Future<R> call(String node, Method<Q, R> method, Q request, long timeout) {
            return Future.succeededFuture((R) identity.answer(request));
          }
        };
    var catalogs = new TestKeys.Catalogs(TestKeys.catalog(TestKeys.generate("k1").record(1)));
    GatewayMetrics metrics = new GatewayMetrics(new SimpleMeterRegistry());
    passwords = new PasswordVerifier(VERTX, 1, 1, metrics);
    AuthRoutes routes =
        new AuthRoutes(
            VERTX,
            catalogs,
            new CatalogClient(nodes, catalogs, 3_000),
            passwords,
            new SignInThrottle(100, clock),
            AuthConfig.DEFAULTS,
            new Access(BearerTokenTest.authenticator(catalogs, clock, metrics)),
            clock,
            metrics);
    port = RoutedServer.start(VERTX, routes).actualPort();
  }

  @AfterAll
  static void stop() {
    passwords.close();
    await(VERTX.close());
  }

  static Stream<Arguments> forms() {
    String exchange = "grant_type=" + GRANT + "&subject_token=";
    return Stream.of(
        Arguments.of("an ended session", REFRESH, "invalid_grant"),
        Arguments.of("escapes", "grant%5Ftype=refresh%5ftoken&refresh_token=x\n", "invalid_grant"),
        Arguments.of(
            "the longest token",
            exchange + "a".repeat(BoundedBody.MAX_BYTES - exchange.length()),
            "invalid_grant"),
        Arguments.of("many fields", "scope=a&".repeat(5_000) + REFRESH, "invalid_grant"),
        Arguments.of("a long name", "n".repeat(20_000) + "&" + REFRESH, "invalid_grant"),
        Arguments.of("empty parts", "&&=&=a&tenant=&tenant&" + REFRESH, "invalid_grant"),
        Arguments.of("an unknown grant type", "grant_type=password", "unsupported_grant_type"),
        Arguments.of("a bad escape", REFRESH + "%zz", "invalid_request"),
        Arguments.of("half an escape", REFRESH + "&%", "invalid_request"),
        Arguments.of("a repeated field", REFRESH + "&" + REFRESH, "invalid_request"),
        Arguments.of("no grant type", "refresh_token=x", "invalid_request"),
        Arguments.of("nothing", "", "invalid_request"));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("forms")
  void aRejectedFormGets400WithItsCause(String name, String form, String error) {
    assertThat(post("/v1/auth/token", FORM + "; charset=UTF-8", form, ""))
        .as(name)
        .allSatisfy(response -> {
          assertThat(response.status()).isEqualTo(400);
          assertThat(response.problem().getString("error")).isEqualTo(error);
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {"application/json", FORM})
  void longJsonIsReadWhateverItsLabelAndKeepsIts401(String type) {
    String json = JsonObject.of("grant_type", GRANT, "subject_token", "%".repeat(60_000)).encode();
    assertThat(post("/v1/auth/token", type, json, ""))
        .extracting(Response::status)
        .containsOnly(401);
  }

  @Test
  void aWrongBasicPasswordGetsABasicChallenge() {
    String basic = "Basic " + Base64.getEncoder().encodeToString("app:wrong".getBytes(UTF_8));
    assertThat(post("/v1/auth/token", FORM, "grant_type=client_credentials", basic))
        .allSatisfy(response -> {
          assertThat(response.status()).isEqualTo(401);
          assertThat(response.challenge()).isEqualTo("Basic realm=\"quorate\"");
          assertThat(response.problem().getString("error")).isEqualTo("invalid_client");
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {FORM, "multipart/form-data; boundary=b", "multipart/form-data"})
  void otherRoutesRejectFormsAsTheyRejectAnyTextThatIsNotJson(String type) {
    String part = "--b\r\nContent-Disposition: form-data; name=\"a\"\r\n\r\n";
    assertThat(post("/v1/auth/login", type, part + "a=" + "a".repeat(9_000), ""))
        .extracting(response -> response.problem().getString("detail"))
        .containsOnly("invalid body: it is not valid JSON");
  }

  @Test
  void aFormBeyondTheLimitOfBodiesGets413() {
    assertThat(post("/v1/auth/token", FORM, "a".repeat(BoundedBody.MAX_BYTES + 1), ""))
        .extracting(Response::status)
        .containsOnly(413);
  }

  /** Returns the responses over HTTP/1.1 and HTTP/2. The body's length is not announced. */
  private static List<Response> post(String path, String type, String body, String authorization) {
    return CLIENTS.stream()
        .map(client ->
            client
                .request(HttpMethod.POST, port, "127.0.0.1", path)
                .compose(request ->
                    request
                        .setChunked(true)
                        .putHeader("Content-Type", type)
                        .putHeader("Authorization", authorization)
                        .send(body)
                        .compose(head ->
                            head.body()
                                .map(bytes ->
                                    new Response(
                                        head.statusCode(),
                                        head.getHeader("WWW-Authenticate"),
                                        bytes.toJsonObject())))))
        .map(TokenFormsTest::await)
        .toList();
  }

  private static <T> T await(Future<T> future) {
    return future.toCompletionStage().toCompletableFuture().orTimeout(30, TimeUnit.SECONDS).join();
  }
}
