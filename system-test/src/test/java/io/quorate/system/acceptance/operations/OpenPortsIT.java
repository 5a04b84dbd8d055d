package io.quorate.system.acceptance.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.ExitCode;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.http.Json;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** No response to a caller without a credential names a tenant. */
@SlowTest
@Tag(Suite.BACKUP)
final class OpenPortsIT {
  private static final String TENANT = "zebracorp";
  private static final List<String> PATHS =
      List.of("/metrics", "/health", "/livez", "/readyz?verbose", "/placement");

  @Test
  void aTenantWithRequestsBackupsAndAFindingIsNotNamed() throws Exception {
    DevCluster.Options options = new DevCluster.Options(1, 1, Map.of(), false).forBusyMachine();
    try (DevCluster cluster = DevCluster.start("open-ports", options)) {
      Cli staff = new Cli(cluster, cluster.signIn("system"));
      staff.runInProcess("tenant", "create", TENANT).orFail();
      var _ = cluster.client("default").kv().put("key", new byte[1]);
      String damaged = backUp(staff);
      var _ = backUp(staff);
      Files.write(cluster.data().resolve("backups/" + damaged + "/SHA256SUMS"), new byte[0]);
      assertThat(staff.runInProcess("backup", "verify", damaged).exitCode())
          .isEqualTo(ExitCode.CONFLICT);

      String shown =
          Await.until(
              "the backups have series and a finding",
              () -> readAll(cluster),
              text ->
                  text.contains("quorate_backup_age_seconds{")
                      && text.contains("\"code\":\"backup_damaged\""));

      assertThat(shown.lines()).noneMatch(line -> line.contains(TENANT));
      assertThat(shown.lines()).noneMatch(line -> line.contains("=\"default\""));
      assertThat(staff.runInProcess("cluster", "health").out()).contains(damaged);
    }
  }

  private static String backUp(Cli staff) throws IOException {
    String made =
        staff.runInProcess("backup", "create", "--tenant", TENANT, "--json").orFail().out();
    return Json.parse(made).required("id").asText();
  }

  private static String readAll(DevCluster cluster) throws IOException, InterruptedException {
    JsonNode servers = Json.parse(Files.readString(cluster.data().resolve("cluster.json")));
    StringBuilder text = new StringBuilder();
    try (HttpClient client = HttpClient.newHttpClient()) {
      for (String port :
          List.of(
              "http://" + servers.at("/nodes/0/metrics").asText(),
              "http://" + servers.at("/gateway/metrics").asText(),
              cluster.url().toString())) {
        for (String path : PATHS) {
          HttpRequest request = HttpRequest.newBuilder(URI.create(port + path)).build();
          text.append(client.send(request, HttpResponse.BodyHandlers.ofString()).body());
        }
      }
    }
    return text.toString();
  }
}
