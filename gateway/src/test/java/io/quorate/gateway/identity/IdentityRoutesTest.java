package io.quorate.gateway.identity;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.client.admin.AccessToken;
import io.quorate.gateway.auth.Access;
import io.quorate.gateway.auth.PasswordVerifier;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.fake.FakeIdentity;
import io.quorate.gateway.fake.RoutedServer;
import io.quorate.gateway.fake.TestCatalogs;
import io.quorate.gateway.http.RouteModule;
import io.quorate.gateway.metrics.GatewayMetrics;
import io.quorate.gateway.openapi.ContractClient;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.gateway.upstream.NodeClient;
import io.quorate.internal.v1.Actor;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.UserRecord;
import io.quorate.model.access.Principal;
import io.quorate.proto.auth.Role;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.grpc.Method;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Clock;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** As those who manage users call it; whoever has a role has it by saying so. */
final class IdentityRoutesTest {
  private static final Vertx VERTX = Vertx.vertx();
  private static final CatalogView CATALOG =
      CatalogView.newBuilder()
          .addGroups(GroupRecord.newBuilder().setGroupId("meta").addReplicas("n1"))
          .addTenants(TenantRecord.newBuilder().setTenantId(1).setName("system"))
          .addTenants(TenantRecord.newBuilder().setTenantId(2).setName("acme"))
          .addTenants(TenantRecord.newBuilder().setTenantId(3).setName("other"))
          .build();

  private final FakeIdentity identity = new FakeIdentity(Clock.systemUTC());
  private final GatewayMetrics metrics = new GatewayMetrics(new SimpleMeterRegistry());
  private final PasswordVerifier passwords = new PasswordVerifier(VERTX, 1, 10, metrics);
  private final HttpClient http = new ContractClient();
  private HttpServer server;

  @BeforeEach
  void start() {
    identity.add("system", UserRecord.newBuilder().setTenantId(1).setUsername("root").build());
    identity.add("acme", UserRecord.newBuilder().setTenantId(2).setUsername("boss").build());
    identity.add("other", UserRecord.newBuilder().setTenantId(3).setUsername("eve").build());
    Access access = new Access(IdentityRoutesTest::principal);
    CatalogSource catalogs = new Catalog();
    RouteModule routes =
        new IdentityRoutes(
            VERTX,
            access,
            catalogs,
            new CatalogClient(new Nodes(), catalogs, 3_000),
            passwords,
            (tenant, staff) -> new AccessToken(tenant.getName(), 1));
    server = RoutedServer.start(VERTX, routes);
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
  void anOwnerSeesAndChangesTheUsersOfHisTenantAlone() {
    assertThat(names(get("owner", "/admin/v1/users"))).containsExactly("boss");
    assertThat(names(get("owner", "/admin/v1/users?tenant=acme"))).containsExactly("boss");
    for (String target :
        List.of(
            "/admin/v1/users?tenant=other",
            "/admin/v1/users?tenant=system",
            "/admin/v1/users?tenant=nowhere",
            "/admin/v1/sessions?tenant=other",
            "/admin/v1/api-keys?tenant=other",
            "/admin/v1/users/eve")) {
      assertThat(get("owner", target).statusCode()).as(target).isEqualTo(404);
    }
    assertThat(get("owner", "/admin/v1/users?tenant=other").body().replaceAll("\"request_id.*", ""))
        .isEqualTo(
            get("owner", "/admin/v1/users?tenant=nowhere").body().replaceAll("\"request_id.*", ""));
  }

  @Test
  void staffManageTheirOwnAndAllOthers() {
    assertThat(names(get("admin", "/admin/v1/users"))).containsExactly("root");
    assertThat(names(get("admin", "/admin/v1/users?tenant=other"))).containsExactly("eve");
  }

  @Test
  void duringAnUpgradeNoTagIsOfferedAndNoConditionIsIgnored() throws Exception {
    assertThat(get("owner", "/admin/v1/users/boss").body()).contains("boss").doesNotContain("etag");

    HttpResponse<String> conditional =
        http.send(
            HttpRequest.newBuilder(
                    URI.create("http://127.0.0.1:" + server.actualPort() + "/admin/v1/users/boss"))
                .headers("Authorization", "Bearer owner", "If-Match", "\"1\"")
                .DELETE()
                .build(),
            HttpResponse.BodyHandlers.ofString());

    assertThat(conditional.body()).contains("upgrade all storage nodes");
    assertThat(identity.changes()).isEmpty();
  }

  @Test
  void othersMayNothing() {
    for (String role : List.of("writer", "reader", "operator", "viewer", "backup")) {
      assertThat(get(role, "/admin/v1/users").statusCode()).as(role).isEqualTo(403);
      assertThat(send(role, "POST", "/admin/v1/users", "{}").statusCode()).isEqualTo(403);
    }
  }

  @Test
  void aNewUserGetsAOneTimePasswordThatIsShownOnce() {
    HttpResponse<String> made =
        send("owner", "POST", "/admin/v1/users", "{\"username\":\"ada\",\"roles\":[\"reader\"]}");
    assertThat(made.statusCode()).as(made.body()).isEqualTo(201);
    JsonObject ada = new JsonObject(made.body());
    assertThat(ada.getString("one_time_password")).hasSize(20);
    assertThat(ada.getString("one_time_password_until")).isNotNull();
    assertThat(get("owner", "/admin/v1/users/ada").body())
        .doesNotContain("\"one_time_password\"", "argon2");
    assertThat(identity.user("acme", "ada").getPasswordHash()).startsWith("$argon2id$");
    Actor actor = identity.changes().get(0).getActor();
    assertThat(actor.getSubject() + "@" + actor.getAddress()).isEqualTo("boss@127.0.0.1");
  }

  @Test
  void aPasswordOrAServiceAccountAreChosen() {
    String user = "{\"username\":\"ada\",\"roles\":[],%s}";
    assertThat(create(user, "\"password\":\"short\"").statusCode()).isEqualTo(422);
    HttpResponse<String> chosen = create(user, "\"password\":\"correct horse battery\"");
    assertThat(chosen.statusCode()).isEqualTo(201);
    assertThat(chosen.body()).doesNotContain("\"one_time_password\"", "correct horse");
    HttpResponse<String> robot = create(user, "\"service_account\":true");
    assertThat(new JsonObject(robot.body()).getBoolean("service_account")).isTrue();
    assertThat(create(user, "\"service_account\":true,\"password\":\"correct horse\"").statusCode())
        .isEqualTo(400);
  }

  @Test
  void usersAreChangedAndDeleted() {
    create("{\"username\":\"ada\",%s}", "\"roles\":[\"reader\"]");
    HttpResponse<String> changed =
        send("owner", "PATCH", "/admin/v1/users/ada", "{\"roles\":[\"writer\"],\"disabled\":true}");
    JsonObject ada = new JsonObject(changed.body());
    assertThat(ada.getJsonArray("roles")).containsExactly("writer");
    assertThat(ada.getBoolean("disabled")).isTrue();
    assertThat(send("owner", "PATCH", "/admin/v1/users/ada", "{\"disabled\":1}").statusCode())
        .isEqualTo(400);
    assertThat(
            new JsonObject(send("owner", "POST", "/admin/v1/users/ada/password", "").body())
                .getString("one_time_password"))
        .isNotBlank();
    assertThat(send("owner", "DELETE", "/admin/v1/users/ada", "").statusCode()).isEqualTo(204);
    assertThat(send("owner", "DELETE", "/admin/v1/users/ada", "").statusCode()).isEqualTo(404);
  }

  @Test
  void anApiKeyIsShownOnce() {
    HttpResponse<String> made =
        send(
            "owner",
            "POST",
            "/admin/v1/api-keys",
            "{\"name\":\"nightly\",\"username\":\"boss\",\"expires_in\":\"1d\"}");
    assertThat(made.statusCode()).as(made.body()).isEqualTo(201);
    JsonObject key = new JsonObject(made.body());
    assertThat(key.getString("api_key")).startsWith("qk_" + key.getString("id") + "_");
    HttpResponse<String> listed = get("owner", "/admin/v1/api-keys");
    assertThat(listed.body()).contains(key.getString("id")).doesNotContain("qk_", "secret");
    String path = "/admin/v1/api-keys/" + key.getString("id");
    assertThat(send("admin", "DELETE", path, "").statusCode()).isEqualTo(404);
    assertThat(send("owner", "DELETE", path, "").statusCode()).isEqualTo(204);
    for (String span : List.of("", "1", "0d", "forever", "9999999d")) {
      String body = "{\"name\":\"n\",\"username\":\"boss\",\"expires_in\":\"" + span + "\"}";
      assertThat(send("owner", "POST", "/admin/v1/api-keys", body).statusCode())
          .as(span)
          .isEqualTo(400);
    }
  }

  @Test
  void pagesGoOnWhereTheLastOneEnded() {
    for (String name : List.of("a", "b", "c")) {
      create("{\"username\":\"" + name + "\",%s}", "\"roles\":[]");
    }
    JsonObject first = new JsonObject(get("owner", "/admin/v1/users?limit=3").body());
    String token = first.getString("next_page_token");
    JsonObject last =
        new JsonObject(get("owner", "/admin/v1/users?limit=3&page_token=" + token).body());

    assertThat(first.getJsonArray("items")).hasSize(3);
    assertThat(last.getJsonArray("items")).hasSize(1);
    assertThat(last.containsKey("next_page_token")).isFalse();
    assertThat(get("owner", "/admin/v1/users?colour=red").statusCode()).isEqualTo(400);
  }

  @Test
  void whoseSessionsEndMustBeSaid() {
    assertThat(send("owner", "DELETE", "/admin/v1/sessions", "").statusCode()).isEqualTo(400);
    assertThat(send("owner", "DELETE", "/admin/v1/sessions?user=eve", "").statusCode())
        .isEqualTo(404);
    assertThat(send("owner", "DELETE", "/admin/v1/sessions?user=boss", "").body())
        .isEqualTo("{\"ended\":0}");
  }

  private static Principal principal(String authorization) {
    Role role = Role.ofId(authorization.substring("Bearer ".length())).orElseThrow();
    boolean staff = role.isStaff();
    return TestCatalogs.principal(
        staff ? "root" : "boss",
        staff ? 1 : 2,
        staff ? "system" : "acme",
        Set.of(role),
        Long.MAX_VALUE,
        "k",
        "s",
        1);
  }

  private HttpResponse<String> create(String template, String part) {
    return send("owner", "POST", "/admin/v1/users", template.formatted(part));
  }

  private static List<String> names(HttpResponse<String> response) {
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    JsonArray items = new JsonObject(response.body()).getJsonArray("items");
    return items.stream().map(item -> ((JsonObject) item).getString("username")).toList();
  }

  private HttpResponse<String> get(String role, String target) {
    return send(role, "GET", target, "");
  }

  private HttpResponse<String> send(String role, String method, String target, String body) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.actualPort() + target))
            .header("Authorization", "Bearer " + role);
    if (!body.isEmpty()) {
      request.header("Content-Type", "application/json");
    }
    try {
      return http.send(
          request.method(method, HttpRequest.BodyPublishers.ofString(body)).build(),
          HttpResponse.BodyHandlers.ofString());
    } catch (IOException | InterruptedException failed) {
      throw new AssertionError(failed);
    }
  }

  private static final class Catalog implements CatalogSource {
    @Override
    public CatalogView current() {
      return CATALOG;
    }

    @Override
    public void suspectStale() {}
  }

  private final class Nodes implements NodeClient {
    @Override
    @SuppressWarnings("unchecked") // the method tells the types
    public <Q, R> Future<R> call(String nodeId, Method<Q, R> method, Q request, long timeoutMs) {
      try {
        return Future.succeededFuture((R) identity.answer(request));
      } catch (QuorateException refused) {
        return Future.failedFuture(refused);
      }
    }
  }
}
