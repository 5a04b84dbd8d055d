package io.quorate.system.acceptance.access;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.system.harness.AdminApi;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.http.HttpConnection;
import io.quorate.system.harness.http.Json;
import io.quorate.system.harness.http.Response;
import io.quorate.system.harness.http.Session;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * The audit log stays complete and verifiable while the catalog's leader is killed and during a
 * flood of failed logins. {@code OpenApiIT} checks that each admin route writes an entry.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@SlowTest
@Tag(Suite.ACCESS)
final class AuditIT {
  private static final String META = "meta";
  @AutoClose private static DevCluster cluster;

  @BeforeAll
  static void start() throws IOException, InterruptedException {
    cluster = DevCluster.start("audit", new DevCluster.Options(1, Map.of()).forBusyMachine());
  }

  private static List<JsonNode> lines(String query) throws IOException {
    List<JsonNode> lines = new ArrayList<>();
    cluster.admin().get("/admin/v1/audit?" + query).required("items").forEach(lines::add);
    return lines;
  }

  @Test
  @Order(1)
  void whatWasAnsweredIsInTheLogThoughItsLeaderIsKilled() throws Exception {
    List<String> answered = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      if (i == 10) {
        AdminApi.Group meta = cluster.admin().group(META);
        cluster.node(meta.leader()).kill();
      }
      String change = "{\"history_window\":\"" + (60 + i) + "s\"}";
      Response answer = cluster.admin().send("PATCH", "/admin/v1/tenants/default", change);
      if (answer.status() == 200) {
        answered.add(answer.header("Quorate-Request-Id").orElseThrow());
      }
      Response moved = cluster.admin().send("POST", "/admin/v1/groups/g1/compact", "{}");
      if (moved.status() == 200) {
        answered.add(moved.header("Quorate-Request-Id").orElseThrow());
      }
    }
    cluster.startAgain();
    assertThat(answered).hasSizeGreaterThan(20);

    for (String requestId : answered) {
      assertThat(lines("request_id=" + requestId + "&result=ok")).as(requestId).hasSize(1);
    }
    theLogIsWhole();
  }

  @Test
  @Order(3)
  void aFailedRestoreIsFailedInBothLogs() throws Exception {
    Session owner = cluster.session();
    quorate(owner, "kv", "put", "greeting", "hello").orFail();
    String created = quorate(owner, "backup", "create", "--tenant", "default", "--json").out();
    String backup = Json.parse(created).required("id").asText();
    try (Stream<Path> files = Files.list(cluster.data().resolve("backups").resolve(backup))) {
      for (Path part : files.filter(file -> file.toString().endsWith(".qsnap")).toList()) {
        Files.writeString(part, "damaged");
      }
    }

    quorate(cluster.signIn("system"), "restore", "in-place", backup, "default", "--yes");

    for (String log : List.of("", "&tenant=default")) {
      assertThat(lines("action=backup.restore_in_place" + log))
          .map(line -> line.required("result").asText() + " " + line.at("/details/error").asText())
          .containsExactly("failed backup_damaged", "begun ");
    }
  }

  /** An export equals what is listed, and each of the logs is verified by the CLI. */
  private static void theLogIsWhole() throws Exception {
    Session staff = cluster.signIn("system");
    Command.Ended verified = quorate(staff, "audit", "verify").orFail();
    String end = verified.out().strip();
    Path file = cluster.data().resolve("audit-" + end.replace(':', '-').substring(0, 12));
    quorate(staff, "audit", "export", "-o", file.toString()).orFail();
    quorate(staff, "audit", "verify", file.toString(), "--expect", end).orFail();
    quorate(cluster.session(), "audit", "verify").orFail();

    List<String> exported = Files.readAllLines(file);
    List<JsonNode> listed = lines("limit=1000");
    for (int i = 0; i < Math.min(exported.size(), listed.size()) - 20; i++) {
      JsonNode line = Json.parse(exported.get(exported.size() - 1 - i));
      int at = listed.get(0).required("sequence").asInt() - line.required("sequence").asInt();
      assertThat(listed.get(at)).isEqualTo(line);
    }

    List<String> changed = new ArrayList<>(exported);
    changed.set(3, changed.get(3).replace("\"result\":\"", "\"result\":\"not_"));
    Files.write(file, changed);
    Command.Ended broken = quorate(staff, "audit", "verify", file.toString());
    assertThat(broken.exitCode()).isEqualTo(1);
    assertThat(broken.err()).contains("line 4");
  }

  private static Command.Ended quorate(Session session, String... arguments) throws IOException {
    return new Cli(cluster, session).runInProcess(arguments);
  }

  /** The last one: this address has to wait for its next sign-in afterwards. */
  @Test
  @Order(2)
  void aStormOfBadSignInsLeavesFewLinesThatCountThemAll() throws Exception {
    int attempts = 60;
    ExecutorService threads = Executors.newFixedThreadPool(8);
    List<Future<Integer>> answers = new ArrayList<>();
    for (int i = 0; i < attempts; i++) {
      String user = i % 2 == 0 ? "admin" : "nobody-" + i;
      answers.add(threads.submit(() -> wrongSignIn(user)));
    }
    int refused = 0;
    for (Future<Integer> answer : answers) {
      refused += answer.get() == 401 || answer.get() == 429 ? 1 : 0;
    }
    threads.shutdown();
    assertThat(refused).isEqualTo(attempts);

    Await.until(
        "all refused sign-ins are counted", () -> counted(), counted -> counted == attempts);
    List<JsonNode> lines = refusals();
    // Every few seconds a line for each of the three most frequent kinds, and one for all others.
    assertThat(lines.stream().collect(groupingBy(line -> line.required("time"), counting())))
        .allSatisfy((time, count) -> assertThat(count).isLessThanOrEqualTo(4));
    assertThat(lines.toString()).contains("user/admin").doesNotContain("nobody-");
  }

  private static List<JsonNode> refusals() throws IOException {
    return lines("action=session.start&limit=1000").stream()
        .filter(line -> !line.required("result").asText().equals("ok"))
        .toList();
  }

  private static int counted() throws IOException {
    return refusals().stream()
        .mapToInt(line -> line.required("details").required("attempts").asInt())
        .sum();
  }

  private static int wrongSignIn(String user) throws IOException {
    String body =
        Json.object()
            .put("tenant", "default")
            .put("username", user)
            .put("password", "wrong")
            .toString();
    try (HttpConnection connection = new HttpConnection(cluster.url(), 60_000)) {
      return connection
          .send(
              "POST",
              "/v1/auth/login",
              body.getBytes(StandardCharsets.UTF_8),
              "Content-Type",
              "application/json")
          .status();
    }
  }
}
