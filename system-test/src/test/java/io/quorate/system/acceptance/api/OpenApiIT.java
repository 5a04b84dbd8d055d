package io.quorate.system.acceptance.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.gateway.openapi.ContractClient;
import io.quorate.gateway.openapi.Example;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.SharedCluster;
import io.quorate.system.harness.http.Json;
import io.quorate.system.harness.http.Session;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Sends the example of every operation in the OpenAPI document to a real cluster, and requires
 * success. The operations run in the document's order, so a read finds what an earlier example
 * wrote. Every change by staff must appear in the audit log.
 */
@Order(16)
@ExtendWith(SharedCluster.class)
final class OpenApiIT {
  /**
   * Those that want a spare node, or a broken cluster: see {@code MembersIT} and {@code
   * OperatorTasksIT}; or a backup: see {@code BackupGuideIT}; or a history that no example has
   * compacted: see {@code RevertIT}; or an identity provider: see {@code SingleSignOnIT}; or a
   * group that other tests don't share: see {@code GroupBackupIT}; or an authority: see {@code
   * MachinesIT}; or zones: see {@code ZonesIT}; or a tenant with one shard: see {@code KamajiIT};
   * or the manual's site: see {@code ManualSiteIT}.
   */
  private static final Set<String> ELSEWHERE =
      Set.of(
          "addMember",
          "callAsMachine",
          "createMachineToken",
          "revokeMachineToken",
          "removeMachine",
          "rotateSecrets",
          "promoteMember",
          "replaceMember",
          "drainNode",
          "rejoinNode",
          "recoverGroup",
          "acceptLoss",
          "reserveGroups",
          "restartNodes",
          "setLeaderZones",
          "bindCommonName",
          "unbindCommonName",
          "getManualFile",
          "getJob",
          "updateJob",
          "cancelJob",
          "getBackup",
          "verifyBackup",
          "acceptBackup",
          "deleteBackup",
          "downloadBackup",
          "beginBackupUpload",
          "sendBackupPiece",
          "getBackupUpload",
          "cancelBackupUpload",
          "restoreBackup",
          "restoreCluster",
          "undoTakeover",
          "restoreInPlace",
          "followJob",
          "planRestore",
          "cancelRestore",
          "verifySnapshot",
          "downloadSnapshot",
          "deleteSnapshot",
          "tryBackup",
          "removeNode",
          "previewRevert",
          "startRevert",
          "getRevert",
          "switchTenant",
          "switchSession",
          "startSignOn",
          "finishSignOn",
          "startDeviceSignOn",
          "finishDeviceSignOn",
          "startSessionBySignOn");

  private static final Pattern UI_FILE = Pattern.compile("/ui/a/[0-9a-f]+/app\\.js");

  private final HttpClient http = new ContractClient();
  private final URI gateway;
  private final Session user;
  private final Session staff;
  private final String password;
  private String refreshToken = "";
  private String signedIn = "";
  private String oneTimePassword = "";
  private String apiKey = "";
  private String cookie = "";

  /** Of what was locked or led, by its path: what the gateway chose. */
  private final Map<String, String> leases = new HashMap<>();

  OpenApiIT(DevCluster cluster) throws IOException {
    gateway = cluster.url();
    user = cluster.session();
    password = cluster.password();
    staff = cluster.signIn("system");
  }

  @TestFactory
  Stream<DynamicTest> examples() {
    return Example.all().stream()
        .filter(example -> !ELSEWHERE.contains(example.operationId()))
        .map(example -> DynamicTest.dynamicTest(example.operationId(), () -> succeeds(example)));
  }

  private void succeeds(Example example) throws IOException, InterruptedException {
    HttpRequest request = request(example);
    switch (example.operationId()) {
      case "streamEvents" -> stream(request, 2);
      // Where it begins: more comes only when somebody writes.
      case "watch" -> stream(request, 1);
      default -> answer(example, request);
    }
  }

  private void answer(Example example, HttpRequest request)
      throws IOException, InterruptedException {
    HttpResponse<String> answer = http.send(request, HttpResponse.BodyHandlers.ofString());
    assertThat(answer.statusCode()).as(request + " " + answer.body()).isLessThan(400);
    boolean changes = !example.method().equals("GET") && !example.target().contains("dry_run=true");
    if (example.tag().equals("admin") && changes) {
      isInTheAuditLog(example, answer.headers().firstValue("Quorate-Request-Id").orElseThrow());
    }
    if (example.operationId().equals("login")) {
      refreshToken = Json.parse(answer.body()).required("refresh_token").asText();
      signedIn = "Bearer " + Json.parse(answer.body()).required("access_token").asText();
    } else if (example.operationId().equals("createUser")) {
      oneTimePassword = Json.parse(answer.body()).required("one_time_password").asText();
    } else if (example.operationId().equals("createApiKey")) {
      apiKey = Json.parse(answer.body()).required("id").asText();
    } else if (example.operationId().equals("startSession")) {
      cookie = answer.headers().firstValue("set-cookie").orElseThrow().split(";", 2)[0];
    } else if (example.operationId().equals("lock") || example.operationId().equals("campaign")) {
      leases.put(
          example.target().split("\\?", 2)[0],
          Json.parse(answer.body()).required("lease").asText());
    }
  }

  /** Whoever adds a route for staff must see to that. */
  private void isInTheAuditLog(Example example, String requestId)
      throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(gateway.resolve("/admin/v1/audit?request_id=" + requestId))
            .header("Authorization", staff.authorization())
            .build();
    String lines = http.send(request, HttpResponse.BodyHandlers.ofString()).body();
    // The outcome of a job comes later, and has the same request id.
    assertThat(Json.parse(lines).required("items"))
        .as(example.operationId())
        .filteredOn(line ->
            line.required("result")
                .asText()
                .equals(line.path("details").has("job") ? "begun" : "ok"))
        .hasSize(1);
  }

  private HttpRequest request(Example example) throws IOException, InterruptedException {
    URI uri = gateway.resolve(target(example));
    HttpRequest.Builder request =
        HttpRequest.newBuilder(uri)
            .method(example.method(), HttpRequest.BodyPublishers.ofString(body(example)));
    example.headers().forEach(request::header);
    if (example.tag().equals("ui")) {
      request.header("Origin", gateway.toString());
      if (!cookie.isEmpty()) {
        request.header("Cookie", cookie);
      }
    } else if (!example.open()) {
      // Staff have no keys to revert.
      boolean isStaff = example.tag().equals("admin") && !example.operationId().contains("Revert");
      Session session = isStaff ? staff : user;
      // Other tests go on with the shared session.
      boolean ends = example.operationId().equals("logout");
      request.header("Authorization", ends ? signedIn : session.authorization());
    }
    return request.build();
  }

  /** The UI's files have names that only its page knows. */
  private String target(Example example) throws IOException, InterruptedException {
    if (example.operationId().equals("deleteApiKey")) {
      return example.target().replaceAll("[0-9]+k[0-9a-f]{16}", apiKey);
    }
    if (!example.operationId().equals("getUiFile")) {
      String granted = leases.get(example.target().split("\\?", 2)[0]);
      return granted == null
          ? example.target()
          : example.target().replaceAll("lease=[0-9]+", "lease=" + granted);
    }
    HttpRequest page = HttpRequest.newBuilder(gateway.resolve("/ui/")).build();
    Matcher file = UI_FILE.matcher(http.send(page, HttpResponse.BodyHandlers.ofString()).body());
    assertThat(file.find()).isTrue();
    return file.group();
  }

  /** With the secrets that no document can have. */
  private String body(Example example) {
    if (example.body().contains("\"password\"")) {
      String secret = example.operationId().equals("changePassword") ? oneTimePassword : password;
      return ((ObjectNode) Json.parse(example.body())).put("password", secret).toString();
    }
    if (example.body().contains("\"refresh_token\"")) {
      return ((ObjectNode) Json.parse(example.body()))
          .put("refresh_token", refreshToken)
          .toString();
    }
    return example.body();
  }

  private void stream(HttpRequest request, int wanted) throws IOException, InterruptedException {
    HttpResponse<InputStream> answer =
        http.send(request, HttpResponse.BodyHandlers.ofInputStream());
    try (BufferedReader lines =
        new BufferedReader(new InputStreamReader(answer.body(), StandardCharsets.UTF_8))) {
      int events = 0;
      while (events < wanted) {
        String line = lines.readLine();
        assertThat(line).isNotNull();
        events += line.isEmpty() ? 1 : 0;
      }
    }
  }
}
