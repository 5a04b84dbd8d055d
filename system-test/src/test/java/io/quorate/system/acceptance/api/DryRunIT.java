package io.quorate.system.acceptance.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.gateway.openapi.ApiDocument;
import io.quorate.gateway.openapi.Example;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.http.Json;
import io.quorate.system.harness.http.Session;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.ByteArrayInputStream;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Sends {@code dry_run} to every operation of the OpenAPI document that is not a read. Each honours
 * it or rejects it. The cluster is not shared, because a fault would carry out all these requests.
 */
@SlowTest
@Tag(Suite.BASE)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class DryRunIT {
  private static final Set<String> READS = Set.of("GET", "HEAD", "OPTIONS");
  private static final String JSON = "application/json";

  /** Tells a rejection of the added name from one of the example. */
  private static final String REASON =
      "(?s).*(dry_run|unknown query parameter|takes no query parameters|unknown member).*";

  private final JsonNode paths = Json.parse(ApiDocument.load().json().encode()).get("paths");
  private final List<Example> changes =
      Example.all().stream().filter(example -> !READS.contains(example.method())).toList();
  private DevCluster cluster;
  private Session staff;
  private String cookie = "";

  @BeforeAll
  void start() throws Exception {
    cluster =
        DevCluster.start("dry-run", new DevCluster.Options(1, 1, Map.of(), false).forBusyMachine());
    staff = cluster.signIn("system");
    HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    Example signIn =
        changes.stream()
            .filter(each -> each.operationId().equals("startSession"))
            .findFirst()
            .orElseThrow();
    String credentials =
        ((ObjectNode) Json.parse(signIn.body())).put("password", cluster.password()).toString();
    cookie =
        send(http, signIn, signIn.target(), credentials)
            .headers()
            .firstValue("Set-Cookie")
            .orElseThrow()
            .split(";", 2)[0];
    // The other examples then have something to change.
    for (Example example : changes) {
      if ((example.method().equals("PUT") && example.template().equals("/v1/kv/{key}"))
          || Set.of("createTenant", "createUser", "createRole").contains(example.operationId())) {
        assertThat(send(http, example, example.target(), example.body()).statusCode())
            .as(example.operationId())
            .isLessThan(300);
      }
    }
  }

  @AfterAll
  void stop() throws Exception {
    cluster.discard();
    cluster.close();
  }

  @ParameterizedTest
  @EnumSource(HttpClient.Version.class)
  void nothingChanges(HttpClient.Version version) throws Exception {
    HttpClient http = HttpClient.newBuilder().version(version).build();
    assertThat(get(http, "/livez", staff).version()).isEqualTo(version);
    List<String> before = state(http);
    SoftAssertions softly = new SoftAssertions();
    for (Example example : changes) {
      String plain = example.target().replaceFirst("dry_run=true&?", "").replaceFirst("[?&]$", "");
      for (String name : List.of("dry_run", "dryRun", "dry-run")) {
        String target = plain + (plain.contains("?") ? "&" : "?") + name + "=true";
        HttpResponse<String> response = send(http, example, target, example.body());
        if (!(name.equals("dry_run") && hasDryRun(example))) {
          isRejected(softly, "the query", response);
        }
        // Any other body is a value or a part of a file, in which a name means nothing.
        if (example.headers().getOrDefault("Content-Type", JSON).equals(JSON)) {
          var body = (ObjectNode) Json.parse(example.body().isEmpty() ? "{}" : example.body());
          isRejected(
              softly, "the body", send(http, example, plain, body.put(name, true).toString()));
        }
      }
    }

    softly.assertAll();
    assertThat(state(http)).isEqualTo(before);
    assertThat(changes).hasSizeGreaterThan(100);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          400 | ?dry_run          |
          400 | ?dry_run=false    |
          400 | ?preveiw=true     |
          400 | ?tenant=default   |
          400 |                   | dry_run=true
          400 |                   | {dry_run:true}
          400 |                   | [{"dry_run":true}]
          400 |                   | {"preveiw":true}
          400 |                   | 100%
          200 |                   | {}
          200 |                   |
          """)
  void aRouteWithoutParametersRejectsEveryName(int status, String query, String body)
      throws Exception {
    HttpRequest request =
        request("/admin/v1/tenants/default:read" + Objects.toString(query, ""))
            .header("Authorization", staff.authorization())
            .POST(BodyPublishers.ofString(Objects.toString(body, "")))
            .build();

    HttpResponse<String> response =
        HttpClient.newHttpClient().send(request, BodyHandlers.ofString());

    assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
  }

  @Test
  void anOauthFormRejectsOnlyDryRun() throws Exception {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(cluster.url().resolve("/v1/auth/token"))
            .header("Content-Type", "application/x-www-form-urlencoded");
    String form = "grant_type=refresh_token&refresh_token=none&audience=a&scope=b";
    HttpClient http = HttpClient.newHttpClient();

    assertThat(
            http.send(request.POST(BodyPublishers.ofString(form)).build(), BodyHandlers.ofString())
                .body())
        .contains("invalid_grant");
    assertThat(
            http.send(
                    request.POST(BodyPublishers.ofString(form + "&dry_run=1")).build(),
                    BodyHandlers.ofString())
                .body())
        .contains("invalid_request", "dry_run");
  }

  private boolean hasDryRun(Example example) {
    return paths
        .required(example.template())
        .required(example.method().toLowerCase(Locale.ROOT))
        .path("parameters")
        .findValuesAsText("name")
        .contains("dry_run");
  }

  private static void isRejected(
      SoftAssertions softly, String place, HttpResponse<String> response) {
    softly
        .assertThat(response.statusCode() + " " + response.body())
        .as("%s of %s", place, response.request())
        .matches("400 " + REASON);
  }

  /** The audit log has each administrative change and each sign-in. */
  private List<String> state(HttpClient http) throws Exception {
    List<String> state = new ArrayList<>();
    for (String path : List.of("/v1/kv", "/v1/leases", "/v1/locks", "/v1/elections")) {
      state.add(items(get(http, path, cluster.session())));
    }
    for (String list : List.of("audit", "tenants", "jobs", "backups", "sessions?tenant=default")) {
      state.add(items(get(http, "/admin/v1/" + list, staff)));
    }
    return state;
  }

  private static String items(HttpResponse<String> response) {
    return Json.parse(response.body())
        .required("items")
        .toString()
        .replaceAll("\"expires_in_ms\":\\d+", "");
  }

  private HttpResponse<String> get(HttpClient http, String path, Session session) throws Exception {
    return http.send(
        request(path).header("Authorization", session.authorization()).build(),
        BodyHandlers.ofString());
  }

  /** Over HTTP/2, no header announces the body. */
  private HttpResponse<String> send(HttpClient http, Example example, String target, String body)
      throws Exception {
    HttpRequest.Builder request =
        request(target)
            .method(
                example.method(),
                http.version() == HttpClient.Version.HTTP_2
                    ? BodyPublishers.ofInputStream(
                        () -> new ByteArrayInputStream(body.getBytes(UTF_8)))
                    : BodyPublishers.ofString(body))
            .header("Origin", cluster.url().toString());
    example.headers().forEach(request::header);
    boolean isStaff = example.tag().equals("admin") && !example.operationId().contains("Revert");
    if (example.tag().equals("ui")) {
      request.header("Cookie", cookie);
    } else if (!example.open()) {
      request.header("Authorization", (isStaff ? staff : cluster.session()).authorization());
    }
    return http.send(request.build(), BodyHandlers.ofString());
  }

  private HttpRequest.Builder request(String target) {
    return HttpRequest.newBuilder(cluster.url().resolve(target)).timeout(Await.PATIENCE);
  }
}
