package io.quorate.gateway.auth;

import static org.assertj.core.api.Assertions.assertThat;

import com.password4j.Argon2Function;
import com.password4j.types.Argon2;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.fake.Eventually;
import io.quorate.gateway.fake.FakeIdentity;
import io.quorate.gateway.fake.MovableClock;
import io.quorate.gateway.fake.RoutedServer;
import io.quorate.gateway.http.RouteModule;
import io.quorate.gateway.metrics.GatewayMetrics;
import io.quorate.gateway.openapi.ContractClient;
import io.quorate.gateway.upstream.NodeClient;
import io.quorate.internal.v1.ApiKeyRecord;
import io.quorate.internal.v1.AuditEvent;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.CreateApiKeyRequest;
import io.quorate.internal.v1.IdentityChange;
import io.quorate.internal.v1.LookupUserRequest;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.UserRecord;
import io.quorate.model.access.SignedToken;
import io.quorate.model.access.TokenVerifier;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.grpc.Method;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The routes over a socket, as programs and the UI use them; the storage node is a fake. */
final class AuthRoutesTest {
  private static final Vertx VERTX = Vertx.vertx();
  private static final TestKeys KEY = TestKeys.generate("k1");
  private static final int TRIES = 60;
  private static final String ADA =
      "{\"tenant\":\"acme\",\"username\":\"ada\",\"password\":\"right\"}";

  private final MovableClock clock = new MovableClock();
  private final TestKeys.Catalogs catalogs = new TestKeys.Catalogs(catalog(KEY));
  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
  private final GatewayMetrics metrics = new GatewayMetrics(registry);
  private final FakeDirectory directory = new FakeDirectory(clock);
  private final PasswordVerifier passwords = new PasswordVerifier(VERTX, 1, 2, metrics);
  private final HttpClient http = new ContractClient();
  private final SignInThrottle throttle = new SignInThrottle(TRIES, clock);
  private HttpServer server;

  @BeforeEach
  void start() {
    Access access = new Access(BearerTokenTest.authenticator(catalogs, clock, metrics));
    RouteModule routes =
        new AuthRoutes(
            VERTX,
            catalogs,
            new CatalogClient(directory, catalogs, 3_000),
            passwords,
            throttle,
            AuthConfig.DEFAULTS,
            access,
            clock,
            metrics);
    server = RoutedServer.start(VERTX, routes);
    directory.add("acme", user("ada", "right", "writer").build());
  }

  @AfterEach
  void stop() {
    server.close();
    passwords.close();
  }

  @AfterAll
  static void close() {
    VERTX.close();
  }

  @Test
  void aLoginGivesTokensThatTellWhoItWas() {
    JsonObject tokens = json(post("/v1/auth/login", ADA));

    assertThat(tokens.getString("token_type")).isEqualTo("Bearer");
    assertThat(tokens.getInteger("expires_in")).isEqualTo(900);
    assertThat(tokens.getInteger("refresh_expires_in")).isEqualTo(43_200);
    JsonObject whoami = json(whoami(tokens.getString("access_token")));
    assertThat(whoami.getString("subject")).isEqualTo("ada");
    assertThat(whoami.getString("tenant")).isEqualTo("acme");
    assertThat(whoami.getJsonArray("roles")).containsExactly("writer");
    assertThat(whoami.getString("expires_at")).endsWith("Z");
  }

  @Test
  void refusedSignInsAreCountedAndWrittenDownLater() throws InterruptedException {
    String wrong = ADA.replace("right", "wrong");
    for (String body : List.of(wrong, wrong, wrong, ADA.replace("ada", "hunter2"))) {
      assertThat(post("/v1/auth/login", body).statusCode()).isEqualTo(401);
    }
    Eventually.until(() -> attempts("user/ada") == 3 && attempts("user") == 1);

    assertThat(events()).allMatch(event -> event.getActor().getSubject().isEmpty());
    assertThat(events().toString()).doesNotContain("hunter2");
  }

  private List<AuditEvent> events() {
    return directory.identity.changes().stream()
        .flatMap(change -> change.getRecordEvents().getEventsList().stream())
        .toList();
  }

  /** As the audit log counts them. */
  private int attempts(String target) {
    return events().stream()
        .filter(event -> event.getTarget().equals(target))
        .mapToInt(event -> Integer.parseInt(event.getDetails(0).getValue()))
        .sum();
  }

  @Test
  void allWrongSignInsGetTheSameAnswer() {
    directory.add("acme", user("eve", "right", "writer").setDisabled(true).build());
    Set<String> answers = new HashSet<>();
    for (String body :
        List.of(
            ADA.replace("right", "wrong"),
            ADA.replace("ada", "nobody"),
            ADA.replace("acme", "nowhere"),
            ADA.replace("ada", "eve"))) {
      HttpResponse<String> response = post("/v1/auth/login", body);
      assertThat(response.statusCode()).isEqualTo(401);
      assertThat(response.headers().firstValue("WWW-Authenticate")).isPresent();
      JsonObject problem = new JsonObject(response.body());
      problem.remove("request_id");
      answers.add(problem.encode());
    }

    assertThat(answers).hasSize(1);
  }

  @Test
  void aSignInAsNobodyTakesAsLongAsOneAsSomebody() {
    String wrong = ADA.replace("right", "wrong");
    String nobody = ADA.replace("ada", "nobody");
    for (int i = 0; i < 5; i++) {
      post("/v1/auth/login", wrong);
      post("/v1/auth/login", nobody);
    }
    // The median of pairs, since the compiler or a busy machine can change the speed at any time.
    double[] ratios =
        DoubleStream.generate(() -> (double) nanosOf(nobody) / nanosOf(wrong))
            .limit(15)
            .sorted()
            .toArray();

    assertThat(ratios[ratios.length / 2]).isBetween(0.6, 1.6);
  }

  @Test
  void whoGuessesIsToldToWait() {
    for (int i = 0; i < TRIES; i++) {
      throttle.begin("acme/ada", "127.0.0.1").verified(false);
    }
    HttpResponse<String> refused = post("/v1/auth/login", ADA);

    assertThat(refused.statusCode()).isEqualTo(429);
    assertThat(refused.headers().firstValue("Retry-After")).contains("30");
    assertThat(directory.lookups).as("it costs nothing").isEmpty();
  }

  @Test
  void badInputIsRefusedBeforeAnyWork() {
    for (String body :
        List.of(
            "",
            "{}",
            "[]",
            "not json",
            "{\"tenant\":\"acme\",\"username\":\"ada\"}",
            "{\"tenant\":1,\"username\":\"ada\",\"password\":\"right\"}",
            ADA.replace("ada", "a".repeat(200)),
            ADA.replace("right", "r".repeat(2_000)),
            ADA.replace("}", ",\"admin\":true}"))) {
      assertThat(post("/v1/auth/login", body).statusCode()).as(body).isEqualTo(400);
    }
    assertThat(post("/v1/auth/login", "{\"tenant\":\"" + "a".repeat(70_000)).statusCode())
        .isEqualTo(413);
    assertThat(directory.lookups).isEmpty();
  }

  @Test
  void moreSignInsThanTheQueueHoldsGet429() throws InterruptedException {
    directory.stalled = true;
    List<CompletableFuture<HttpResponse<String>>> answers = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      answers.add(http.sendAsync(request("/v1/auth/login", ADA, Map.of()), ofString()));
    }
    // A request that arrived after the release would find room.
    Eventually.until(() -> answers.stream().filter(CompletableFuture::isDone).count() == 5);
    assertThat(answers)
        .filteredOn(CompletableFuture::isDone)
        .extracting(CompletableFuture::join)
        .allSatisfy(rejected -> {
          assertThat(rejected.statusCode()).isEqualTo(429);
          assertThat(rejected.headers().firstValue("Retry-After")).isPresent();
        });
    directory.release();
    long served = answers.stream().filter(answer -> answer.join().statusCode() == 200).count();

    assertThat(served).isEqualTo(3);
    assertThat(registry.get("quorate.gateway.logins").tag("outcome", "throttled").counter().count())
        .isEqualTo(5);
  }

  @Test
  void whenANodeIsDownTheNextOneIsAsked() {
    directory.down.addAll(List.of("n1", "n2"));
    assertThat(post("/v1/auth/login", ADA).statusCode()).isEqualTo(200);

    directory.down.add("n3");
    HttpResponse<String> response = post("/v1/auth/login", ADA);
    assertThat(response.statusCode()).isEqualTo(503);
    assertThat(new JsonObject(response.body()).getString("code")).isEqualTo("unavailable");
  }

  @Test
  void aSignInWaitsForTheElectionOfTheCatalogsLeader() {
    List<String> all = List.of("n1", "n2", "n3");
    directory.down.addAll(all);
    directory.onRejection = () -> directory.down.removeAll(all);
    assertThat(post("/v1/auth/login", ADA).statusCode()).isEqualTo(200);
  }

  @Test
  void aSignInByApiKeyWaitsForTheElectionOfTheCatalogsLeader() {
    ApiKey key = apiKey("reader");
    List<String> all = List.of("n1", "n2", "n3");
    directory.down.addAll(all);
    directory.onRejection = () -> directory.down.removeAll(all);
    assertThat(byApiKey(key.text()).statusCode()).isEqualTo(200);
  }

  @Test
  void aRefreshTokenGivesNewTokensWithThePresentRoles() {
    String refresh = json(post("/v1/auth/login", ADA)).getString("refresh_token");
    directory.add(
        "acme", directory.get("acme", "ada").toBuilder().clearRoles().addRoles("reader").build());
    clock.advance(Duration.ofSeconds(1_000));

    JsonObject tokens = json(refresh(refresh));

    assertThat(tokens.getInteger("refresh_expires_in")).isEqualTo(42_200);
    assertThat(json(whoami(tokens.getString("access_token"))).getJsonArray("roles"))
        .containsExactly("reader");
  }

  @Test
  void aSessionEndsAtItsEndHoweverOftenItIsRenewed() {
    String refresh = json(post("/v1/auth/login", ADA)).getString("refresh_token");
    clock.advance(Duration.ofSeconds(43_000));
    JsonObject tokens = json(refresh(refresh));
    assertThat(tokens.getInteger("expires_in")).isEqualTo(200);
    clock.advance(Duration.ofSeconds(200));

    assertThat(refresh(tokens.getString("refresh_token")).statusCode()).isEqualTo(401);
  }

  @Test
  void aDisabledUserRenewsNothing() {
    String refresh = json(post("/v1/auth/login", ADA)).getString("refresh_token");
    UserRecord before = directory.get("acme", "ada");
    directory.add("acme", before.toBuilder().setDisabled(true).build());
    assertThat(refresh(refresh).statusCode()).isEqualTo(401);

    directory.add("acme", before);
    assertThat(refresh(refresh).statusCode()).isEqualTo(200);
  }

  @Test
  void aRefreshTokenIsGoodOnce() {
    String first = json(post("/v1/auth/login", ADA)).getString("refresh_token");
    String second = json(refresh(first)).getString("refresh_token");

    assertThat(refresh(first).statusCode()).isEqualTo(401);
    assertThat(refresh(second).statusCode()).as("nor is the other's").isEqualTo(401);
  }

  @Test
  void aOneTimePasswordMustBeChangedFirst() {
    UserRecord.Builder ada = user("ada", "right", "writer");
    directory.add("acme", ada.setOneTimeUntilMs(clock.millis() + 1_000).build());
    HttpResponse<String> refused = post("/v1/auth/login", ADA);
    assertThat(refused.statusCode()).isEqualTo(403);
    assertThat(refused.body()).contains("password_change_needed");
    assertThat(post("/v1/auth/login", ADA.replace("right", "wrong")).statusCode()).isEqualTo(401);

    assertThat(changePassword("right", "right").statusCode()).isEqualTo(422);
    assertThat(changePassword("right", "short").statusCode()).isEqualTo(422);
    assertThat(changePassword("wrong", "a much better one").statusCode()).isEqualTo(401);
    String token = json(changePassword("right", "a much better one")).getString("access_token");
    assertThat(whoami(token).statusCode()).isEqualTo(200);
    assertThat(post("/v1/auth/login", ADA).statusCode()).isEqualTo(401);
    assertThat(post("/v1/auth/login", ADA.replace("right", "a much better one")).statusCode())
        .isEqualTo(200);
  }

  @Test
  void aPasswordThatWasChangedIsNotReportedAsUnchanged() {
    directory.startsSessions = false;
    HttpResponse<String> changed = changePassword("right", "a much better one");
    assertThat(changed.statusCode()).as(changed.body()).isEqualTo(504);
    assertThat(changed.body()).contains("outcome_unknown", "log in with the new password");
    directory.startsSessions = true;
    String login = ADA.replace("right", "a much better one");
    assertThat(post("/v1/auth/login", login).statusCode()).isEqualTo(200);
  }

  @Test
  void aOneTimePasswordEnds() {
    UserRecord.Builder ada = user("ada", "right", "writer");
    directory.add("acme", ada.setOneTimeUntilMs(clock.millis()).build());

    assertThat(post("/v1/auth/login", ADA).statusCode()).isEqualTo(401);
    assertThat(changePassword("right", "a much better one").statusCode()).isEqualTo(401);
  }

  @Test
  void signingOutEndsTheSessionOrAllOfThem() {
    JsonObject here = json(post("/v1/auth/login", ADA));
    JsonObject there = json(post("/v1/auth/login", ADA));
    assertThat(logout(here, "").statusCode()).isEqualTo(204);
    assertThat(refresh(here.getString("refresh_token")).statusCode()).isEqualTo(401);
    there = json(refresh(there.getString("refresh_token")));

    assertThat(logout(there, "{\"everywhere\":1}").statusCode()).isEqualTo(400);
    assertThat(logout(there, "{\"everywhere\":true}").statusCode()).isEqualTo(204);
    assertThat(refresh(there.getString("refresh_token")).statusCode()).isEqualTo(401);
  }

  @Test
  void anApiKeyGivesAccessTokensWithItsRoles() {
    ApiKey key = apiKey("reader");
    JsonObject tokens = json(byApiKey(key.text()));

    assertThat(tokens.containsKey("refresh_token")).isFalse();
    JsonObject robot = json(whoami(tokens.getString("access_token")));
    assertThat(robot.getString("subject")).isEqualTo("ada");
    assertThat(robot.getJsonArray("roles")).containsExactly("reader");
    assertThat(logout(tokens, "").statusCode()).as("it has no session").isEqualTo(400);
    assertThat(directory.identity.changes())
        .as("its use is noted")
        .anyMatch(change -> change.getIdentity().hasUseApiKey());
    assertThat(registry.get("quorate.gateway.logins").tag("outcome", "accepted").counter().count())
        .isEqualTo(1);
  }

  @Test
  void theUseOfAnApiKeyIsRecordedAfterTheClockHasGoneBack() {
    ApiKey key = apiKey("reader");
    clock.advance(Duration.ofDays(1));
    assertThat(whoami(json(byApiKey(key.text())).getString("access_token")).statusCode())
        .isEqualTo(200);
    clock.advance(Duration.ofDays(-1));
    assertThat(whoami(json(byApiKey(key.text())).getString("access_token")).statusCode())
        .isEqualTo(200);

    assertThat(directory.identity.changes())
        .filteredOn(change -> change.getIdentity().hasUseApiKey())
        .hasSize(2);
  }

  @Test
  void aKeyThatIsNoneIsRefusedInOneWay() {
    ApiKey key = apiKey("reader");
    ApiKey other = ApiKey.generate(7);
    Set<String> answers = new HashSet<>();
    for (String text :
        List.of(
            "qk_",
            other.text(),
            key.text().substring(0, key.text().length() - 64) + other.secret(),
            ApiKey.generate(8).text())) {
      HttpResponse<String> refused = byApiKey(text);
      assertThat(refused.statusCode()).as(text).isEqualTo(401);
      answers.add(new JsonObject(refused.body()).getString("detail"));
    }
    directory.add("acme", directory.get("acme", "ada").toBuilder().setDisabled(true).build());
    answers.add(new JsonObject(byApiKey(key.text()).body()).getString("detail"));

    assertThat(answers).hasSize(1);
    assertThat(registry.get("quorate.gateway.logins").tag("outcome", "refused").counter().count())
        .isEqualTo(5);
  }

  @Test
  void accessAndRefreshTokensAreNotEachOther() {
    JsonObject tokens = json(post("/v1/auth/login", ADA));

    assertThat(whoami(tokens.getString("refresh_token")).statusCode()).isEqualTo(401);
    assertThat(refresh(tokens.getString("access_token")).statusCode()).isEqualTo(401);
    assertThat(post("/v1/auth/token", "{\"grant_type\":\"password\"}").statusCode()).isEqualTo(400);
  }

  @Test
  void theNewestKeySignsAndAllArePublished() {
    TestKeys newer = TestKeys.generate("k2");
    catalogs.view = TestKeys.catalog(newer.record(9), KEY.record(1));
    String token = json(post("/v1/auth/login", ADA)).getString("access_token");

    assertThat(SignedToken.parse(token, TokenVerifier.MAX_LENGTH).orElseThrow().header())
        .containsEntry("kid", "k2");
    HttpResponse<String> jwks = send(HttpRequest.newBuilder(uri("/.well-known/jwks.json")).build());
    assertThat(new JsonObject(jwks.body()).getJsonArray("keys"))
        .extracting(key -> ((JsonObject) key).getString("kid"))
        .containsExactly("k2", "k1");
    assertThat(jwks.body()).contains("\"e\":\"AQAB\"").doesNotContain("\"d\"");
  }

  @Test
  void theUiSignsInByACookieThatNoScriptReads() {
    HttpResponse<String> response = send(request("/ui/session", ADA, UI));

    assertThat(response.statusCode()).isEqualTo(200);
    assertThat(response.body()).doesNotContain("eyJ");
    assertThat(response.headers().firstValue("Set-Cookie").orElseThrow())
        .startsWith("quorate-dev-session=eyJ")
        .contains("HTTPOnly", "SameSite=Strict", "Path=/", "Max-Age=900")
        .doesNotContain("Domain");
    assertThat(cookieWhoami(cookie(response), UI).statusCode()).isEqualTo(200);
  }

  @Test
  void aCookieWithoutProofOfTheUiIsNoAuthentication() {
    String cookie = cookie(send(request("/ui/session", ADA, UI)));
    String own = "http://127.0.0.1:" + server.actualPort();

    for (Map<String, String> headers :
        List.of(
            Map.<String, String>of(),
            Map.of("Quorate-UI", "0"),
            Map.of("Quorate-UI", "1", "Sec-Fetch-Site", "cross-site"),
            Map.of("Quorate-UI", "1", "Sec-Fetch-Site", "same-site"),
            Map.of("Quorate-UI", "1", "Sec-Fetch-Site", "none"),
            Map.of("Quorate-UI", "1", "Origin", "http://evil.test"),
            Map.of("Quorate-UI", "1", "Origin", "null"),
            Map.of("Quorate-UI", "1", "Origin", own + "1"))) {
      assertThat(cookieWhoami(cookie, headers).statusCode()).as("%s", headers).isEqualTo(403);
    }
    assertThat(cookieWhoami(cookie, Map.of("Quorate-UI", "1")).statusCode()).isEqualTo(200);
    assertThat(cookieWhoami(cookie, Map.of("Quorate-UI", "1", "Origin", own)).statusCode())
        .isEqualTo(200);
    // What changes something must say where it comes from.
    assertThat(
            send(request("/ui/session/refresh", "", Map.of("Quorate-UI", "1", "Cookie", cookie)))
                .statusCode())
        .isEqualTo(403);
  }

  @Test
  void anotherSiteCannotSignAnyoneIn() {
    assertThat(send(request("/ui/session", ADA, Map.of())).statusCode()).isEqualTo(403);
    assertThat(directory.lookups).isEmpty();
  }

  @Test
  void theUiProlongsItsSessionUntilTheSessionEnds() {
    HttpResponse<String> response = send(request("/ui/session", ADA, UI));
    for (int renewals = 0; renewals < 53; renewals++) {
      clock.advance(Duration.ofSeconds(800));
      response = renew(cookie(response));
      assertThat(response.statusCode()).isEqualTo(200);
    }
    assertThat(json(response).getInteger("expires_in")).isEqualTo(800);
    clock.advance(Duration.ofSeconds(800));

    assertThat(renew(cookie(response)).statusCode()).isEqualTo(401);
  }

  @Test
  void signingOutClearsTheCookie() {
    HttpRequest.Builder request = HttpRequest.newBuilder(uri("/ui/session")).DELETE();
    UI.forEach(request::header);
    HttpResponse<String> response = send(request.build());

    assertThat(response.statusCode()).isEqualTo(204);
    assertThat(response.headers().firstValue("Set-Cookie").orElseThrow()).contains("Max-Age=0");
  }

  private static final Map<String, String> UI =
      Map.of("Quorate-UI", "1", "Sec-Fetch-Site", "same-origin");

  private HttpResponse<String> renew(String cookie) {
    Map<String, String> headers = new HashMap<>(UI);
    headers.put("Cookie", cookie);
    return send(request("/ui/session/refresh", "", headers));
  }

  private HttpResponse<String> cookieWhoami(String cookie, Map<String, String> headers) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(uri("/v1/auth/whoami")).header("Cookie", cookie);
    headers.forEach(request::header);
    return send(request.build());
  }

  private static String cookie(HttpResponse<String> response) {
    String header = response.headers().firstValue("Set-Cookie").orElseThrow();
    return header.substring(0, header.indexOf(';'));
  }

  private long nanosOf(String body) {
    long start = System.nanoTime();
    post("/v1/auth/login", body);
    return System.nanoTime() - start;
  }

  private HttpResponse<String> whoami(String token) {
    return send(
        HttpRequest.newBuilder(uri("/v1/auth/whoami"))
            .header("Authorization", "Bearer " + token)
            .build());
  }

  private HttpResponse<String> logout(JsonObject tokens, String body) {
    return send(
        request(
            "/v1/auth/logout",
            body,
            Map.of(
                "Authorization",
                "Bearer " + tokens.getString("access_token"),
                "Content-Type",
                "application/json")));
  }

  private HttpResponse<String> changePassword(String old, String chosen) {
    return post(
        "/v1/auth/password",
        new JsonObject(ADA).put("password", old).put("new_password", chosen).encode());
  }

  private HttpResponse<String> byApiKey(String key) {
    return post(
        "/v1/auth/token",
        new JsonObject().put("grant_type", "api_key").put("api_key", key).encode());
  }

  private ApiKey apiKey(String role) {
    ApiKey key = ApiKey.generate(7);
    ApiKeyRecord made =
        directory
            .identity
            .change(
                CatalogChange.newBuilder()
                    .setIdentity(
                        IdentityChange.newBuilder()
                            .setTenant("acme")
                            .setCreateApiKey(
                                CreateApiKeyRequest.newBuilder()
                                    .setKeyId(key.id())
                                    .setUsername("ada")
                                    .setSecretHash(key.secretHash())
                                    .addRoles(role)))
                    .build())
            .getApiKey();
    assertThat(made.getKeyId()).isEqualTo(key.id());
    return key;
  }

  private static CatalogView catalog(TestKeys key) {
    return TestKeys.catalog(key.record(1)).toBuilder()
        .addTenants(TenantRecord.newBuilder().setTenantId(7).setName("acme"))
        .build();
  }

  private HttpResponse<String> refresh(String token) {
    JsonObject body =
        new JsonObject().put("grant_type", "refresh_token").put("refresh_token", token);
    return post("/v1/auth/token", body.encode());
  }

  private HttpResponse<String> post(String path, String body) {
    return send(request(path, body, Map.of()));
  }

  private HttpRequest request(String path, String body, Map<String, String> headers) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(uri(path)).POST(HttpRequest.BodyPublishers.ofString(body));
    headers.forEach(request::header);
    return request.build();
  }

  private URI uri(String path) {
    return URI.create("http://127.0.0.1:" + server.actualPort() + path);
  }

  private HttpResponse<String> send(HttpRequest request) {
    try {
      return http.send(request, ofString());
    } catch (IOException | InterruptedException failed) {
      throw new AssertionError(failed);
    }
  }

  private static HttpResponse.BodyHandler<String> ofString() {
    return HttpResponse.BodyHandlers.ofString();
  }

  private static JsonObject json(HttpResponse<String> response) {
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return new JsonObject(response.body());
  }

  private static UserRecord.Builder user(String name, String password, String role) {
    String hash = Argon2Function.getInstance(8_192, 2, 1, 32, Argon2.ID).hash(password).getResult();
    return UserRecord.newBuilder()
        .setTenantId(7)
        .setUsername(name)
        .setPasswordHash(hash)
        .addRoles(role);
  }

  /** Answers as the catalog's nodes do, when they are not down. */
  private static final class FakeDirectory implements NodeClient {
    final Set<String> down = ConcurrentHashMap.newKeySet();
    final Set<String> lookups = ConcurrentHashMap.newKeySet();
    final FakeIdentity identity;
    volatile boolean stalled;
    volatile boolean startsSessions = true;
    private int rejections;

    /** Runs when each node has rejected a call. */
    volatile Runnable onRejection = () -> {};

    private final Promise<Void> gate = Promise.promise();

    FakeDirectory(Clock clock) {
      this.identity = new FakeIdentity(clock);
    }

    void add(String tenant, UserRecord user) {
      identity.add(tenant, user);
    }

    UserRecord get(String tenant, String name) {
      return identity.user(tenant, name);
    }

    void release() {
      gate.complete();
    }

    @Override
    @SuppressWarnings("unchecked") // the method tells the types
    public <Q, R> Future<R> call(String nodeId, Method<Q, R> method, Q request, long timeoutMs) {
      if (down.contains(nodeId)) {
        if (++rejections == 3) {
          onRejection.run();
        }
        return Future.failedFuture(new QuorateException(ErrorCode.UNAVAILABLE, "down"));
      }
      Future<R> answer;
      try {
        answer = Future.succeededFuture((R) answer(request));
      } catch (QuorateException refused) {
        answer = Future.failedFuture(refused);
      }
      Future<R> told = answer;
      return stalled ? gate.future().compose(open -> told) : told;
    }

    private Object answer(Object request) {
      if (request instanceof LookupUserRequest lookup) {
        lookups.add(lookup.getUsername());
      } else if (!startsSessions
          && request instanceof CatalogChange change
          && change.getIdentity().hasStartSession()) {
        throw new QuorateException(ErrorCode.UNAVAILABLE, "no leader");
      }
      return identity.answer(request);
    }
  }
}
