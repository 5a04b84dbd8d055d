package io.quorate.gateway.admin.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.quorate.gateway.admin.action.ActionRoutes;
import io.quorate.gateway.audit.AuditReader;
import io.quorate.gateway.audit.AuditTrail;
import io.quorate.gateway.auth.Access;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.fake.RoutedServer;
import io.quorate.gateway.fake.TestCatalogs;
import io.quorate.gateway.http.Exchange;
import io.quorate.gateway.http.RouteModule;
import io.quorate.gateway.openapi.ContractClient;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.gateway.upstream.NodeClient;
import io.quorate.internal.v1.Actor;
import io.quorate.internal.v1.AuditHead;
import io.quorate.internal.v1.AuditPosition;
import io.quorate.internal.v1.AuditRecord;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ListCatalogRequest;
import io.quorate.internal.v1.ListCatalogResponse;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.access.Principal;
import io.quorate.model.audit.AuditChain;
import io.quorate.model.audit.AuditLine;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.auth.Role;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.grpc.Method;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpClosedException;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.StreamResetException;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Reading audit logs over a socket; the catalog is a sorted map. */
final class AuditRoutesTest {
  private static final Vertx VERTX = Vertx.vertx();
  private static final int CLUSTER = Principal.SYSTEM_TENANT_ID;
  private static final int LINES = 700;

  private final Map<String, ByteString> catalog = new ConcurrentSkipListMap<>();
  private final ContractClient http = new ContractClient();
  private HttpServer server;

  /** The catalog fails from this key on. */
  private volatile String brokenFrom;

  @BeforeEach
  void start() {
    CatalogView view =
        TestCatalogs.view(
            TenantRecord.newBuilder().setTenantId(2).setName("a").build(),
            TenantRecord.newBuilder().setTenantId(3).setName("b").build());
    CatalogSource catalogs = new TestCatalogs(view);
    Access access =
        new Access(authorization -> {
          String[] who = String.valueOf(authorization).substring(7).split("@", 2);
          Role role = Role.ofId(who[0]).orElseThrow();
          int tenantId = who[1].equals("system") ? 1 : who[1].equals("a") ? 2 : 3;
          return TestCatalogs.principal(tenantId, who[1], Set.of(role));
        });
    CatalogClient client = new CatalogClient(new Listing(), catalogs, 3_000);
    AuditRoutes audit =
        new AuditRoutes(access, catalogs, client, new AuditReader(client), Clock.systemUTC());
    RouteModule routes =
        router ->
            audit.mount(
                router,
                new ActionRoutes(
                    router, access, new AuditTrail(VERTX, client), client.revocations(), () -> {}));
    server = RoutedServer.start(VERTX, routes);
    fill(CLUSTER, LINES, 0);
    fill(2, 5, 2);
  }

  @AfterEach
  void stop() {
    server.close();
  }

  @AfterAll
  static void close() {
    VERTX.close();
  }

  /** Line n is of second n; every tenth is a refusal. */
  private void fill(int tenantId, int lines, int pruned) {
    ByteString previous = ByteString.EMPTY;
    AuditHead.Builder head = AuditHead.newBuilder();
    for (int i = 1; i <= lines; i++) {
      byte[] line =
          AuditLine.write(
              AuditRecord.newBuilder()
                  .setSequence(i)
                  .setPrevious(previous)
                  .setTimeMs(i * 1_000L)
                  .setActor(Actor.newBuilder().setTenant("system").setSubject("root"))
                  .setAction(i % 2 == 0 ? "tenant.update" : "session.start")
                  .setResult(i % 10 == 0 ? "not_found" : "ok")
                  .build());
      previous = AuditLine.digest(line);
      AuditPosition position =
          AuditPosition.newBuilder().setSequence(i).setDigest(previous).build();
      if (i > pruned) {
        catalog.put(CatalogKeys.auditLine(tenantId, i), ByteString.copyFrom(line));
      } else {
        head.setPruned(position);
      }
      head.setLast(position);
    }
    catalog.put(CatalogKeys.auditHead(tenantId), head.build().toByteString());
  }

  private final class Listing implements NodeClient {
    @Override
    @SuppressWarnings("unchecked") // only one method is asked
    public <Q, R> Future<R> call(String nodeId, Method<Q, R> method, Q request, long timeoutMs) {
      ListCatalogRequest asked = (ListCatalogRequest) request;
      if (brokenFrom != null && asked.getAfter().compareTo(brokenFrom) >= 0) {
        return Future.failedFuture(new QuorateException(ErrorCode.UNAVAILABLE, "no leader"));
      }
      ListCatalogResponse.Builder page = ListCatalogResponse.newBuilder();
      catalog.entrySet().stream()
          .filter(row -> row.getKey().startsWith(asked.getPrefix()))
          .filter(row -> row.getKey().compareTo(asked.getAfter()) > 0)
          .limit(asked.getLimit())
          .forEach(row -> page.addRowsBuilder().setName(row.getKey()).setRecord(row.getValue()));
      return Future.succeededFuture((R) page.build());
    }
  }

  private HttpResponse<String> get(String who, String query, String accept) {
    URI uri = URI.create("http://127.0.0.1:" + server.actualPort() + "/admin/v1/audit" + query);
    try {
      return http.send(
          HttpRequest.newBuilder(uri)
              .header("Authorization", "Bearer " + who)
              .header("Accept", accept)
              .build(),
          HttpResponse.BodyHandlers.ofString());
    } catch (IOException | InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  private JsonObject page(String who, String query) {
    HttpResponse<String> answer = get(who, query, "application/json");
    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
    return new JsonObject(answer.body());
  }

  private static List<Integer> sequences(JsonObject page) {
    return page.getJsonArray("items").stream()
        .map(line -> ((JsonObject) line).getInteger("sequence"))
        .toList();
  }

  @Test
  void pagesGoFromTheNewestToTheOldest() {
    assertThat(sequences(page("viewer@system", "?limit=3"))).containsExactly(700, 699, 698);
    List<Integer> all = new ArrayList<>();
    String more = "";
    do {
      JsonObject page = page("viewer@system", "?limit=300" + more);
      all.addAll(sequences(page));
      String token = page.getString("next_page_token");
      more = token == null ? null : "&page_token=" + token;
    } while (more != null);
    assertThat(all).hasSize(LINES).startsWith(700, 699).endsWith(2, 1);
  }

  @Test
  void linesAreFoundByWhatTheySay() {
    assertThat(sequences(page("admin@system", "?result=not_found&limit=2")))
        .containsExactly(700, 690);
    assertThat(sequences(page("admin@system", "?action=session.*&limit=2")))
        .containsExactly(699, 697);
    assertThat(sequences(page("admin@system", "?actor=system/nobody"))).isEmpty();
    String from = Instant.ofEpochSecond(10).toString();
    String to = Instant.ofEpochSecond(13).toString();
    assertThat(sequences(page("admin@system", "?since=" + from + "&until=" + to)))
        .containsExactly(12, 11, 10);
    assertThat(sequences(page("admin@system", "?after=698"))).containsExactly(700, 699);
  }

  @Test
  void excludedActionsDoNotCountTowardsAPage() {
    String query = "?exclude_actions=job.end,session.*&limit=3";
    JsonObject first = page("admin@system", query);
    JsonObject second =
        page("admin@system", query + "&page_token=" + first.getString("next_page_token"));

    assertThat(sequences(first)).containsExactly(700, 698, 696);
    assertThat(sequences(second)).containsExactly(694, 692, 690);
  }

  @Test
  void anExportIsTheWholeLogInOrder() throws AuditChain.BrokenException {
    HttpResponse<String> answer = get("admin@system", "", "application/x-ndjson");
    assertThat(answer.statusCode()).isEqualTo(200);
    JsonObject head = page("admin@system", "/head");
    AuditChain chain =
        new AuditChain(
            List.of(
                AuditPosition.newBuilder()
                    .setSequence(head.getLong("sequence"))
                    .setDigest(AuditLine.bytes(head.getString("digest")))
                    .build()));
    for (String line : answer.body().lines().toList()) {
      chain.accept(line.getBytes(StandardCharsets.UTF_8));
    }
    chain.end();
    assertThat(get("admin@system", "?after=10&limit=3", "application/x-ndjson").body().lines())
        .hasSize(3)
        .first()
        .asString()
        .startsWith("{\"sequence\":11,");
  }

  @Test
  void anExportThatFailsMidwayIsABrokenTransfer() {
    brokenFrom = CatalogKeys.auditLine(CLUSTER, 250);
    assertThatThrownBy(() -> export(new HttpClientOptions()))
        .hasCauseInstanceOf(HttpClosedException.class);
    assertThatThrownBy(() ->
            export(
                new HttpClientOptions()
                    .setProtocolVersion(HttpVersion.HTTP_2)
                    .setHttp2ClearTextUpgrade(false)))
        .hasCauseInstanceOf(StreamResetException.class)
        .extracting(e -> ((StreamResetException) e.getCause()).getCode())
        .isEqualTo(Exchange.INTERNAL_ERROR);
  }

  private void export(HttpClientOptions options) {
    // Vert.x closes clients that nobody holds any more.
    HttpClient client = VERTX.createHttpClient(options);
    client
        .request(HttpMethod.GET, server.actualPort(), "127.0.0.1", "/admin/v1/audit")
        .compose(request ->
            request
                .putHeader("Authorization", "Bearer admin@system")
                .putHeader("Accept", "application/x-ndjson")
                .send()
                .compose(HttpClientResponse::body))
        .toCompletionStage()
        .toCompletableFuture()
        .orTimeout(60, TimeUnit.SECONDS)
        .whenComplete((ended, error) -> client.close())
        .join();
  }

  @Test
  void anOwnerSeesTheLogOfHisTenantAndNothingOfOthers() {
    assertThat(sequences(page("owner@a", ""))).containsExactly(5, 4, 3);
    assertThat(sequences(page("owner@a", "?tenant=a&limit=1"))).containsExactly(5);
    assertThat(page("owner@a", "/head").getJsonObject("pruned").getInteger("sequence"))
        .isEqualTo(2);
    assertThat(sequences(page("owner@b", ""))).isEmpty();
    assertThat(sequences(page("viewer@system", "?tenant=a"))).containsExactly(5, 4, 3);
    String there = get("owner@a", "?tenant=b", "*/*").body();
    String notThere = get("owner@a", "?tenant=none", "*/*").body();
    assertThat(new JsonObject(there).getString("detail"))
        .isEqualTo(new JsonObject(notThere).getString("detail"));
    assertThat(get("owner@a", "?tenant=system", "*/*").statusCode()).isEqualTo(404);
    for (String who : List.of("writer@a", "reader@a", "backup@system")) {
      assertThat(get(who, "", "*/*").statusCode()).as(who).isEqualTo(403);
    }
    assertThat(get("owner@a", "/settings", "*/*").statusCode()).isEqualTo(403);
  }

  @Test
  void whatIsNoQueryIsRefused() {
    for (String query :
        List.of("?since=yesterday", "?limit=0", "?page_token=x", "?page_token=0", "?who=me")) {
      assertThat(get("admin@system", query, "*/*").statusCode()).as(query).isEqualTo(400);
    }
  }

  @Test
  void thereAreSettingsBeforeAnybodyMadeAny() {
    assertThat(page("viewer@system", "/settings").getString("max_age")).isEqualTo("365d");
  }

  @Test
  void aSearchByTimeFindsLinesOnBothSidesOfAClockThatWasAhead() throws Exception {
    for (int i = 300; i < 400; i++) {
      String name = CatalogKeys.auditLine(CLUSTER, i);
      AuditRecord line = AuditLine.read(catalog.get(name).toByteArray());
      catalog.put(
          name,
          ByteString.copyFrom(AuditLine.write(line.toBuilder().setTimeMs(9_000_000).build())));
    }
    String head = CatalogKeys.auditHead(CLUSTER);
    catalog.put(
        head,
        AuditHead.parseFrom(catalog.get(head)).toBuilder()
            .addTimeResets(400)
            .build()
            .toByteString());

    String found =
        get(
                "admin@system",
                "?since=1970-01-01T00:04:59Z&until=1970-01-01T00:06:41Z",
                "application/x-ndjson")
            .body();
    assertThat(
            found
                .lines()
                .map(line -> AuditLine.read(line.getBytes(StandardCharsets.UTF_8)).getSequence()))
        .containsExactly(299L, 400L);
  }
}
