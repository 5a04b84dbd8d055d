package io.quorate.gateway.auth;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.fake.FakeIdentity;
import io.quorate.gateway.fake.MovableClock;
import io.quorate.gateway.fake.RoutedServer;
import io.quorate.gateway.http.TrustedProxies;
import io.quorate.gateway.issuer.IssuerAccess;
import io.quorate.gateway.issuer.TestIssuer;
import io.quorate.gateway.issuer.TestSignOn;
import io.quorate.gateway.metrics.GatewayMetrics;
import io.quorate.gateway.openapi.ContractClient;
import io.quorate.gateway.upstream.NodeClient;
import io.quorate.internal.v1.AuditEvent;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.IdentityChange;
import io.quorate.internal.v1.IssuerRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.UserRecord;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.grpc.Method;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/** Both flows of single sign-on over a socket, with responses as common providers send them. */
final class SignOnRoutesTest {
  private static final TestKeys KEY = TestKeys.generate("k1");
  private static final Map<String, Integer> TENANTS = Map.of("acme", 7, "shop", 8);
  private static final Logger LOG = (Logger) LoggerFactory.getLogger("io.quorate.gateway.issuer");

  @TempDir Path secrets;
  private final Vertx vertx = Vertx.vertx();
  private final TestIssuer issuer = new TestIssuer(vertx);
  private final TestSignOn provider = issuer.signOn;
  private final MovableClock clock = new MovableClock();
  private final FakeIdentity identity = new FakeIdentity(clock);
  private final ContractClient http = new ContractClient();
  private final BlockingQueue<AuditEvent> audited = new LinkedBlockingQueue<>();
  private final List<String> logged = new CopyOnWriteArrayList<>();
  private final AppenderBase<ILoggingEvent> appender =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent line) {
          logged.add(line.getFormattedMessage());
        }
      };
  private final AtomicInteger leaderlessCalls = new AtomicInteger();
  private volatile boolean hasLeader = true;
  private HttpServer server;

  @BeforeEach
  void start() {
    appender.start();
    LOG.addAppender(appender);
    provider.claims = json("{'groups':['devs']}");
    TestKeys.Catalogs catalogs = catalogs();
    NodeClient nodes =
        new NodeClient() {
          @Override
          @SuppressWarnings("unchecked") // the method determines the types
          public <Q, R> Future<R> call(String node, Method<Q, R> method, Q request, long timeout) {
            if (!hasLeader) {
              leaderlessCalls.incrementAndGet();
              return Future.failedFuture(ErrorCode.NOT_LEADER.error("no leader"));
            }
            return Future.succeededFuture(request).map(sent -> (R) respond(sent));
          }
        };
    GatewayMetrics metrics = new GatewayMetrics(new SimpleMeterRegistry());
    IssuerAccess access =
        new IssuerAccess(
            Set.of(issuer.host()),
            true,
            Optional.of(TestIssuer.file("issuer.pem")),
            Optional.of(secrets),
            Optional.empty());
    server =
        RoutedServer.start(
            vertx,
            new AuthRoutes(
                vertx,
                catalogs,
                new CatalogClient(nodes, catalogs, 3_000),
                new PasswordVerifier(vertx, 1, 1, metrics),
                new SignInThrottle(10, clock),
                new AuthConfig(
                    1,
                    1,
                    10,
                    access,
                    MasterKeySource.NONE,
                    AuthConfig.TokenLifetimes.LONGEST,
                    TrustedProxies.NONE),
                new Access(BearerTokenTest.authenticator(catalogs, clock, metrics)),
                clock,
                metrics));
  }

  private TestKeys.Catalogs catalogs() {
    var view = TestKeys.catalog(KEY.record(1)).toBuilder();
    view.getClusterBuilder().setFormatLevel(FormatLevel.ACCESS_CONTROL.number());
    TENANTS.forEach(
        (name, id) -> view.addTenants(TenantRecord.newBuilder().setTenantId(id).setName(name)));
    view.addIssuers(
        IssuerRecord.newBuilder()
            .setName("corp")
            .setUrl(issuer.url())
            .setAudience("quorate")
            .setUsernameClaim("sub")
            .setSingleSignOn(true)
            .addGrants(grant("groups", "devs", 7))
            .addGrants(grant("groups", "sales", 8))
            .addGrants(grant("email", "boss@example.com", 7)));
    return new TestKeys.Catalogs(view.build());
  }

  private static IssuerRecord.Grant.Builder grant(String claim, String value, int tenantId) {
    return IssuerRecord.Grant.newBuilder()
        .setClaim(claim)
        .setValue(value)
        .setTenantId(tenantId)
        .addRoles("writer");
  }

  /** The fake knows only users with records, so each user of a sign-on gets one. */
  private Object respond(Object request) {
    if (request instanceof CatalogChange change) {
      audited.addAll(change.getRecordEvents().getEventsList());
      IdentityChange user = change.getIdentity();
      if (user.hasStartSession()) {
        identity.add(
            user.getTenant(),
            UserRecord.newBuilder()
                .setTenantId(TENANTS.get(user.getTenant()))
                .setUsername(user.getStartSession().getUsername())
                .addRoles("writer")
                .build());
      }
    }
    return identity.answer(request);
  }

  @AfterEach
  void stop() {
    LOG.detachAppender(appender);
    vertx.close().toCompletionStage().toCompletableFuture().join();
  }

  private static JsonObject json(String text) {
    return new JsonObject(text.replace('\'', '"'));
  }

  /** Returns the body, with the status as {@code http}. */
  private JsonObject send(String path, HttpRequest.Builder request) throws Exception {
    URI uri = URI.create("http://127.0.0.1:" + server.actualPort() + "/v1/auth/" + path);
    HttpResponse<String> response =
        http.send(request.uri(uri).build(), HttpResponse.BodyHandlers.ofString());
    return new JsonObject(response.body()).put("http", response.statusCode());
  }

  private JsonObject post(String path, JsonObject body) throws Exception {
    return send(
        path,
        HttpRequest.newBuilder()
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(body.encode())));
  }

  private JsonObject signOn() throws Exception {
    return signOn("{}");
  }

  private JsonObject signOn(String choice) throws Exception {
    JsonObject request = json("{'issuer':'corp','redirect_uri':'http://localhost:8250/callback'}");
    JsonObject started = post("sso/start", request);
    if (!started.containsKey("url")) {
      return started;
    }
    return post(
        "sso/finish",
        request
            .put("code", provider.authorize(started.getString("url")))
            .put("state", started.getString("state"))
            .put("code_verifier", started.getString("code_verifier"))
            .mergeIn(json(choice)));
  }

  private JsonObject whoami(JsonObject tokens) throws Exception {
    assertThat(tokens.getInteger("http")).as(tokens.encode()).isEqualTo(200);
    String bearer = "Bearer " + tokens.getString("access_token");
    return send("whoami", HttpRequest.newBuilder().header("Authorization", bearer));
  }

  @ParameterizedTest
  @CsvSource({"whoami, 200", "display-name?user=corp:ada, 503", "api-key?id=k1, 503"})
  void whatOnlyLabelsAPageDoesNotWaitForALeader(String path, int status) throws Exception {
    String bearer = "Bearer " + signOn().getString("access_token");
    hasLeader = false;

    JsonObject response = send(path, HttpRequest.newBuilder().header("Authorization", bearer));

    assertThat(response.getInteger("http")).isEqualTo(status);
    assertThat(leaderlessCalls.get()).as("at most three passes over the replicas").isBetween(1, 9);
  }

  private void assertSignedIn(JsonObject response) throws Exception {
    assertThat(whoami(response).getString("subject")).isEqualTo("corp:ada");
  }

  private static void assertRejected(JsonObject response, String... texts) {
    assertThat(response.getInteger("http")).isEqualTo(401);
    assertThat(response.getString("detail")).contains(texts);
  }

  private String nextAuditLine() throws InterruptedException {
    AuditEvent line = audited.poll(30, TimeUnit.SECONDS);
    assertThat(line).isNotNull();
    return line.getTarget()
        + " "
        + line.getDetailsList().stream().map(one -> one.getName() + "=" + one.getValue()).toList();
  }

  @Test
  void userInfoSuppliesTheGroups() throws Exception {
    provider.claims = json("{}");
    provider.userInfo = json("{'sub':'ada','groups':['devs']}");
    assertSignedIn(signOn());
  }

  @Test
  void userInfoDoesNotOverrideTheToken() throws Exception {
    provider.userInfo = json("{'sub':'ada','groups':['sales']}");
    assertThat(signOn().getJsonArray("tenants")).containsExactly("acme");
  }

  @Test
  void userInfoAboutAnotherUserIsIgnored() throws Exception {
    provider.claims = json("{}");
    provider.userInfo = json("{'sub':'bo','groups':['devs']}");
    assertRejected(signOn(), "no grant gives", "UserInfo can't be read");
    assertThat(logged).anyMatch(line -> line.contains("its sub differs"));
  }

  @Test
  void aSufficientTokenNeedsNoUserInfo() throws Exception {
    provider.discovery = json("{'userinfo_endpoint':'https://other.invalid/userinfo'}");
    assertSignedIn(signOn());
    assertThat(logged).singleElement().asString().contains("UserInfo", "other.invalid");
  }

  @Test
  void userInfoIsNotRequestedIfTheTokenHasAllClaims() throws Exception {
    provider.claims = json("{'groups':[],'email':'boss@example.com','email_verified':true}");
    assertSignedIn(signOn());
    assertThat(issuer.requests).doesNotContain("/oauth/userinfo");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          {'email':'boss@example.com'} | {'email':'boss@example.com','email_verified':true}  | 200
          {'email':'boss@example.com'} | {'email':'ada@example.com','email_verified':true}   | 401
          {'email':'boss@example.com'} | {'email_verified':true}                             | 401
          {'email_verified':true}      | {'email':'boss@example.com'}                        | 401
          {}                           | {'email':'boss@example.com','email_verified':false} | 401
          """)
  void anAddressNeedsTheFlagOfItsOwnSource(String token, String userInfo, int status)
      throws Exception {
    provider.claims = json(token);
    provider.userInfo = json(userInfo).put("sub", "ada");
    assertThat(signOn().getInteger("http")).isEqualTo(status);
  }

  @Test
  void theTokensOfTheLongestNameWorkAndFitIntoACookie() throws Exception {
    String subject = "世".repeat(255);
    provider.claims.put("sub", subject);
    JsonObject tokens = signOn();
    assertThat(whoami(tokens).getString("subject")).isEqualTo("corp:" + subject);
    assertThat(tokens.getString("access_token").length()).isLessThan(2_048);
    JsonObject refresh =
        JsonObject.of(
            "grant_type", "refresh_token", "refresh_token", tokens.getString("refresh_token"));
    assertThat(post("token", refresh).getInteger("http")).isEqualTo(200);
  }

  @ParameterizedTest
  @CsvSource({
    "'', false, 1",
    "client_secret_post, true, 1",
    "client_secret_post client_secret_basic, false, 1",
    "client_secret_post client_secret_basic, true, 2"
  })
  void theSecretIsSentAsTheProviderWantsIt(String methods, boolean inBody, int requests)
      throws Exception {
    Files.writeString(secrets.resolve("corp"), "s3cret\n");
    provider.secret = "s3cret";
    provider.wantsSecretInBody = inBody;
    if (!methods.isEmpty()) {
      provider.discovery =
          JsonObject.of("token_endpoint_auth_methods_supported", List.of(methods.split(" ")));
    }
    assertSignedIn(signOn());
    assertThat(issuer.requests).filteredOn("/oauth/token"::equals).hasSize(requests);
  }

  @Test
  void aNewKeyWorksAtOnce() throws Exception {
    assertSignedIn(signOn());
    issuer.rotate("r2");
    assertSignedIn(signOn());
  }

  @Test
  void theProvidersClockMayBeBehind() throws Exception {
    provider.claims.put("iat", clock.seconds() - 150).put("exp", clock.seconds() - 90);
    assertSignedIn(signOn());
  }

  @Test
  void aWrongClockIsNamedWithBothTimes() throws Exception {
    provider.claims.put("iat", 4_102_444_800L);
    assertRejected(signOn(), "iat is 2100-01-01T00:00:00Z, and the gateway's clock shows 20");
  }

  @Test
  void theProvidersErrorIsLoggedInOneLineWithoutTheSecret() throws Exception {
    Files.writeString(secrets.resolve("corp"), "s3cret");
    provider.secret = "s3cret";
    provider.error = json("{'error':'unauthorized_client','error_description':'not\\ns3cret'}");
    assertRejected(signOn(), "client id or secret");
    assertThat(logged).singleElement().asString().endsWith("unauthorized_client: not ***");
    assertThat(nextAuditLine()).contains("issuer=corp", "client id or secret");
  }

  @Test
  void aRejectionThatIsNotOAuthsIsLoggedWithItsStatus() throws Exception {
    provider.error = json("{'errorCode':'E0000047'}");
    assertThat(signOn().getInteger("http")).isEqualTo(503);
    assertThat(logged).singleElement().asString().contains("HTTP 400");
  }

  @Test
  void anotherIssuerNameIsLoggedWithBothNames() throws Exception {
    issuer.claimedUrl = issuer.url() + "/";
    assertThat(signOn().getInteger("http")).isEqualTo(503);
    assertThat(logged.get(0)).contains("/realm/\" instead of \"" + issuer.url() + "\"");
    assertThat(nextAuditLine()).contains("issuer=corp", "can't be fetched");
  }

  @Test
  void theLogHasTheValuesThatMatchNoGrant() throws Exception {
    provider.claims = json("{'groups':['misspelt']}");
    assertRejected(signOn(), "no grant gives");
    assertThat(logged).singleElement().asString().contains("groups=[misspelt]");
  }

  @Test
  void groupsThatWereLeftOutAreNamed() throws Exception {
    provider.claims = json("{'_claim_names':{'groups':'src1'}}");
    assertRejected(signOn(), "has left out the claim groups");
  }

  private JsonObject exchange(String claims) throws Exception {
    JsonObject token =
        json("{'aud':'quorate','sub':'ada'}")
            .put("iss", issuer.url())
            .put("iat", clock.seconds())
            .put("exp", clock.seconds() + 60)
            .mergeIn(json(claims));
    return post(
        "token",
        json("{'grant_type':'urn:ietf:params:oauth:grant-type:token-exchange'}")
            .put("subject_token", issuer.token(token)));
  }

  @Test
  void onlyOperatorsLearnWhyAnExchangeHasFailed() throws Exception {
    String detail = exchange("{'email':'boss@example.com'}").getString("detail");
    assertThat(nextAuditLine())
        .contains("user/corp:ada", "issuer=corp", "has not verified the claim email");
    assertThat(exchange("{'aud':'other'}").getString("detail")).isEqualTo(detail);
    assertThat(exchange("{'iss':'https://other.invalid'}").getString("detail")).isEqualTo(detail);
    assertThat(logged).hasSize(3).noneMatch(line -> line.contains("eyJ"));
    assertThat(logged.get(0)).contains("user=corp:ada", "has not verified the claim email");
    assertThat(logged.get(1)).contains("aud is \"other\" instead of \"quorate\"");
    assertThat(logged.get(2)).contains("https://other.invalid");
  }

  @Test
  void theLogIsRateLimited() throws Exception {
    for (int i = 0; i < 5; i++) {
      exchange("{'iss':'https://other" + i + ".invalid'}");
    }
    assertThat(logged).hasSize(1);
    for (int i = 0; i < 25; i++) {
      exchange("{'sub':'user" + i + "'}");
    }
    assertThat(logged).hasSize(20);
    clock.advance(Duration.ofSeconds(10));
    exchange("{}");
    assertThat(logged).hasSize(21);
  }

  @Test
  void aMemberOfTwoTenantsEntersAnyOrANamedOne() throws Exception {
    provider.claims = json("{'groups':['sales','devs','others']}");
    assertThat(signOn().getMap())
        .containsEntry("detail", "'tenant' must be one of acme, shop")
        .containsEntry("field", "tenant");

    JsonObject any = signOn("{'any_tenant':true}");
    assertThat(whoami(any).getString("tenant")).isEqualTo("acme");
    assertThat(any.getJsonArray("tenants")).containsExactly("acme", "shop");
    assertThat(
            identity.changes().get(0).getIdentity().getStartSession().getExternal().getClaimsList())
        .extracting(claim -> claim.getValue())
        .containsExactly("devs", "sales");

    JsonObject named = signOn("{'tenant':'shop','any_tenant':true}");
    assertThat(whoami(named).getString("tenant")).isEqualTo("shop");
    assertRejected(signOn("{'tenant':'other','any_tenant':true}"), "has access to acme, shop");
  }

  @Test
  void anyTenantSkipsOneThatHasDisabledTheUser() throws Exception {
    provider.claims = json("{'groups':['sales','devs']}");
    identity.add(
        "acme",
        UserRecord.newBuilder().setTenantId(7).setUsername("corp:ada").setDisabled(true).build());
    JsonObject tokens = signOn("{'any_tenant':true}");
    assertThat(whoami(tokens).getString("tenant")).isEqualTo("shop");
    assertThat(tokens.getJsonArray("tenants")).containsExactly("shop");
  }

  /** Returns the body of the polls. */
  private JsonObject startDevice() throws Exception {
    JsonObject started = post("sso/device/start", json("{'issuer':'corp'}"));
    assertThat(started.getMap())
        .containsEntry("user_code", "WDJB-MJHT")
        .containsEntry("verification_uri", "https://" + issuer.host() + "/device")
        .containsEntry("interval", 5);
    return json("{'issuer':'corp','any_tenant':true}")
        .put("device_code", started.getString("device_code"))
        .put("code_verifier", started.getString("code_verifier"));
  }

  @Test
  void aDeviceCodeSignsInOnceAfterItsApproval() throws Exception {
    provider.claims = json("{}");
    provider.userInfo = json("{'sub':'ada','groups':['devs','sales']}");
    JsonObject poll = startDevice();
    for (String status : List.of("authorization_pending", "slow_down")) {
      provider.error = JsonObject.of("error", status);
      assertThat(post("sso/device/finish", poll))
          .isEqualTo(JsonObject.of("status", status, "http", 202));
    }
    assertThat(logged).isEmpty();

    provider.error = json("{}");
    JsonObject tokens = post("sso/device/finish", poll);
    assertSignedIn(tokens);
    assertThat(tokens.getJsonArray("tenants")).containsExactly("acme", "shop");
    assertRejected(post("sso/device/finish", poll), "invalid_grant");
  }

  @Test
  void aDeniedDeviceCodeIsAudited() throws Exception {
    provider.error = json("{'error':'access_denied'}");
    assertRejected(post("sso/device/finish", startDevice()), "access_denied");
    assertThat(nextAuditLine()).contains("has rejected the device code");
  }

  @Test
  void theIdTokenOfADeviceCodeIsChecked() throws Exception {
    provider.claims.put("aud", "other");
    assertRejected(post("sso/device/finish", startDevice()), "another client");
  }

  @Test
  void signedUserInfoCountsOnlyIfItIsVerified() throws Exception {
    provider.claims = json("{}");
    JsonObject info =
        json("{'sub':'ada','aud':'quorate','groups':['devs']}").put("iss", issuer.url());
    String genuine = issuer.token(info);
    provider.signedUserInfo = genuine;
    assertSignedIn(signOn());

    for (String claim : List.of("sub", "aud", "iss")) {
      provider.signedUserInfo = issuer.token(info.copy().put(claim, "other"));
      assertRejected(signOn(), "UserInfo can't be read");
    }
    String other = provider.signedUserInfo;
    provider.signedUserInfo =
        genuine.substring(0, genuine.lastIndexOf('.')) + other.substring(other.lastIndexOf('.'));
    assertRejected(signOn(), "UserInfo can't be read");
  }

  @Test
  void aDisplayNameIsPrintableAndShortAndNoIdentity() throws Exception {
    provider.claims.put("preferred_username", "boss\n" + "x".repeat(100));
    assertSignedIn(signOn());
    assertThat(
            identity
                .changes()
                .get(0)
                .getIdentity()
                .getStartSession()
                .getExternal()
                .getDisplayName())
        .isEqualTo("boss " + "x".repeat(59));
  }

  @Test
  void anUnverifiedAddressIsNoDisplayName() throws Exception {
    assertSignedIn(exchange("{'groups':['devs'],'email':'boss@example.com','name':'Ada L.'}"));
    assertThat(audited.remove().getActor().getDisplayName()).isEqualTo("Ada L.");
  }
}
