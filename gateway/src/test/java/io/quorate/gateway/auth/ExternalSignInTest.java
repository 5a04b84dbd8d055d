package io.quorate.gateway.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.fake.FakeIdentity;
import io.quorate.gateway.fake.MovableClock;
import io.quorate.gateway.fake.RoutedServer;
import io.quorate.gateway.http.RouteModule;
import io.quorate.gateway.http.TrustedProxies;
import io.quorate.gateway.issuer.IssuerAccess;
import io.quorate.gateway.issuer.TestIssuer;
import io.quorate.gateway.metrics.GatewayMetrics;
import io.quorate.gateway.openapi.ContractClient;
import io.quorate.gateway.upstream.NodeClient;
import io.quorate.internal.v1.AuditEvent;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.IssuerRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.UserRecord;
import io.quorate.model.access.ExternalAccess;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.grpc.Method;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tokens of another issuer are exchanged for ours, over a socket. */
final class ExternalSignInTest {
  private static final TestKeys KEY = TestKeys.generate("k1");

  private final Vertx vertx = Vertx.vertx();
  private final TestIssuer issuer = new TestIssuer(vertx);
  private final MovableClock clock = new MovableClock();
  private final FakeIdentity identity = new FakeIdentity(clock);
  private final ContractClient http = new ContractClient();
  private volatile boolean unaudited;
  private TestKeys.Catalogs catalogs;
  private HttpServer server;

  @BeforeEach
  void start() {
    catalogs =
        new TestKeys.Catalogs(
            TestKeys.catalog(KEY.record(1)).toBuilder()
                .addTenants(TenantRecord.newBuilder().setTenantId(7).setName("acme"))
                .addIssuers(
                    IssuerRecord.newBuilder()
                        .setName("corp")
                        .setUrl(issuer.url())
                        .setAudience("quorate")
                        .setUsernameClaim("sub")
                        .addGrants(
                            IssuerRecord.Grant.newBuilder()
                                .setClaim("groups")
                                .setValue("devs")
                                .setTenantId(7)
                                .addRoles("writer")))
                .build());
    NodeClient nodes =
        new NodeClient() {
          @Override
          @SuppressWarnings("unchecked") // the method tells the types
          public <Q, R> Future<R> call(String node, Method<Q, R> method, Q request, long timeout) {
            return unaudited
                ? Future.failedFuture(new QuorateException(ErrorCode.UNAVAILABLE, "no quorum"))
                : Future.succeededFuture().map(now -> (R) identity.answer(request));
          }
        };
    GatewayMetrics metrics = new GatewayMetrics(new SimpleMeterRegistry());
    Access access = new Access(BearerTokenTest.authenticator(catalogs, clock, metrics));
    RouteModule routes =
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
                new IssuerAccess(
                    Set.of(issuer.host()),
                    true,
                    Optional.of(TestIssuer.file("issuer.pem")),
                    Optional.empty(),
                    Optional.empty()),
                MasterKeySource.NONE,
                AuthConfig.TokenLifetimes.LONGEST,
                TrustedProxies.NONE),
            access,
            clock,
            metrics);
    server = RoutedServer.start(vertx, routes);
  }

  @AfterEach
  void stop() {
    issuer.close();
    vertx.close().toCompletionStage().toCompletableFuture().join();
  }

  private String token(String group, long lifeSeconds) {
    long now = clock.millis() / 1_000;
    return issuer.token(
        new JsonObject()
            .put("iss", issuer.url())
            .put("aud", "quorate")
            .put("sub", "ada")
            .put("iat", now)
            .put("exp", now + lifeSeconds)
            .put("groups", new JsonArray().add(group)));
  }

  private HttpResponse<String> exchange(String token) throws IOException, InterruptedException {
    JsonObject body =
        new JsonObject()
            .put("grant_type", "urn:ietf:params:oauth:grant-type:token-exchange")
            .put("subject_token", token);
    return http.send(
        HttpRequest.newBuilder(uri("/v1/auth/token"))
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(body.encode()))
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  private URI uri(String path) {
    return URI.create("http://127.0.0.1:" + server.actualPort() + path);
  }

  private List<AuditEvent> events() {
    return identity.changes().stream()
        .flatMap(change -> change.getRecordEvents().getEventsList().stream())
        .toList();
  }

  @Test
  void whoeverTheIssuerKnowsGetsATokenOfOursAndALineInTheAuditLog() throws Exception {
    HttpResponse<String> answer = exchange(token("devs", 300));
    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
    JsonObject tokens = new JsonObject(answer.body());
    assertThat(tokens.getInteger("expires_in")).isEqualTo(300);
    assertThat(tokens.containsKey("refresh_token")).isFalse();
    assertThat(tokens.getString("issued_token_type"))
        .isEqualTo("urn:ietf:params:oauth:token-type:access_token");
    assertThat(new JsonObject(whoami(tokens.getString("access_token"))).getMap())
        .containsEntry("subject", "corp:ada")
        .containsEntry("tenant", "acme")
        .containsEntry("roles", List.of("writer"));

    assertThat(exchange(token("devs", 3_000)).body()).contains("\"expires_in\":900");
    assertThat(events()).hasSize(1);
    assertThat(events().get(0).getTarget()).isEqualTo("user/corp:ada");
  }

  private String whoami(String token) throws IOException, InterruptedException {
    return http.send(
            HttpRequest.newBuilder(uri("/v1/auth/whoami"))
                .header("Authorization", "Bearer " + token)
                .build(),
            HttpResponse.BodyHandlers.ofString())
        .body();
  }

  @Test
  void aDisabledUserGetsNoToken() throws Exception {
    identity.add(
        "acme",
        UserRecord.newBuilder().setTenantId(7).setUsername("corp:ada").setDisabled(true).build());
    HttpResponse<String> refused = exchange(token("devs", 300));
    assertThat(refused.statusCode()).isEqualTo(401);
    assertThat(refused.body()).contains("corp:ada is disabled in tenant acme");
    assertThat(events()).noneMatch(event -> event.getResult().equals("ok"));
  }

  @Test
  void aRevocationOfTheUserRejectsOnlyEarlierTokens() throws Exception {
    String earlier = new JsonObject(exchange(token("devs", 300)).body()).getString("access_token");
    assertThat(whoami(earlier)).contains("corp:ada");
    CatalogView.Builder view = catalogs.current().toBuilder();
    view.getClusterBuilder().setAccessGeneration(1);
    view.addRevocationsBuilder()
        .setSessionId(ExternalAccess.userId(7, "corp:ada"))
        .setBelowGeneration(1);
    catalogs.view = view.build();
    assertThat(whoami(earlier)).contains("unauthenticated");
    String later = new JsonObject(exchange(token("devs", 300)).body()).getString("access_token");
    assertThat(whoami(later)).contains("corp:ada");
  }

  @Test
  void nobodyGetsInUnseen() throws Exception {
    assertThat(exchange(token("others", 300)).statusCode()).isEqualTo(401);
    unaudited = true;
    HttpResponse<String> refused = exchange(token("devs", 300));
    assertThat(refused.statusCode()).isEqualTo(503);
    assertThat(refused.body()).contains("audit_unavailable");
  }
}
