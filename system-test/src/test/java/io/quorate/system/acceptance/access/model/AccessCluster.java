package io.quorate.system.acceptance.access.model;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.gateway.issuer.TestIssuer;
import io.quorate.model.secret.MasterKeys;
import io.quorate.system.acceptance.access.model.AccessModel.Person;
import io.quorate.system.fault.planted.ArmedAgent;
import io.quorate.system.fault.planted.agent.Plant;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.http.HttpConnection;
import io.quorate.system.harness.http.Json;
import io.quorate.system.harness.http.Response;
import io.quorate.system.harness.http.Session;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A cluster of one node with an archive and a provider. A restore replaces it with another cluster
 * on the same store.
 */
final class AccessCluster implements AutoCloseable {
  private static final int TIMEOUT_MS = 60_000;

  private final Vertx vertx = Vertx.vertx();
  private final TestIssuer provider = new TestIssuer(vertx);
  private final String name;
  private final Path store;
  private final Map<String, String> settings = new HashMap<>();
  private final String password;
  private int generation;
  private DevCluster cluster;
  private Session staff;
  private HttpConnection connection;

  AccessCluster(String name, Path home, Optional<Plant> bug) throws Exception {
    this.name = name;
    this.store = Files.createDirectories(home.resolve(name));
    Path key = Files.writeString(home.resolve(name + ".key"), MasterKeys.newKey());
    settings.put("QUORATE_BACKUP_DIRECTORY", store.toString());
    settings.put("QUORATE_BACKUP_KEY_FILE", key.toString());
    settings.put("QUORATE_BACKUP_ARCHIVE_INTERVAL_MS", "500");
    settings.put("QUORATE_AUTH_ISSUER_HOSTS", provider.host());
    settings.put("QUORATE_AUTH_ISSUER_PRIVATE_ADDRESSES", "true");
    settings.put("QUORATE_AUTH_ISSUER_CA", TestIssuer.file("issuer.pem").toString());
    settings.put("QUORATE_AUTH_WRONG_PASSWORDS", "1000000");
    if (bug.isPresent()) {
      String service = bug.get().server() == Plant.Server.NODE ? "n1" : "gateway";
      settings.putAll(ArmedAgent.environment(name, List.of(service), bug.get()));
    }
    start();
    password = cluster.password();
  }

  private void start() throws Exception {
    cluster =
        DevCluster.start(
            name + "-" + generation++,
            new DevCluster.Options(1, 1, settings, false).forBusyMachine());
    staff = cluster.signIn("system");
    connection = new HttpConnection(cluster.url(), TIMEOUT_MS);
  }

  /** The password that the current cluster got at its bootstrap. */
  String bootstrapPassword() {
    return cluster.password();
  }

  String issuerUrl() {
    return provider.url();
  }

  String idToken(Person person) {
    long now = Instant.now().getEpochSecond();
    return provider.token(
        new JsonObject()
            .put("iss", provider.url())
            .put("aud", "quorate")
            .put("sub", person.subject())
            .put("groups", List.of(person.group()))
            .put("email", person.email())
            .put("email_verified", person.isVerified())
            .put("iat", now)
            .put("exp", now + 3_600));
  }

  /**
   * @param token an access token or an API key; empty for none
   */
  Response send(String token, String method, String target, String body) throws IOException {
    List<String> headers = new ArrayList<>(List.of("Content-Type", "application/json"));
    if (!token.isEmpty()) {
      headers.addAll(List.of("Authorization", "Bearer " + token));
    }
    return connection.send(
        method, target, body.getBytes(StandardCharsets.UTF_8), headers.toArray(String[]::new));
  }

  /** Sends a request of staff to the admin API. Single quotes in the body stand for double ones. */
  Response attempt(String method, String path, String body) throws IOException {
    String token = staff.authorization().substring("Bearer ".length());
    return send(token, method, "/admin/v1/" + path, body.replace('\'', '"'));
  }

  /** As {@link #attempt}, for a request that must succeed. */
  Response admin(String method, String path, String body) throws IOException {
    Response response = attempt(method, path, body);
    assertThat(response.status()).as("%s %s: %s", method, path, response).isBetween(200, 204);
    return response;
  }

  /** Runs a command of staff, which must succeed, and returns its output. */
  String quorate(String input, String arguments) throws IOException {
    Command.Ended ended =
        Cli.runInProcess(
            new Cli(cluster, staff).environment(),
            input.getBytes(StandardCharsets.UTF_8),
            List.of(arguments.split(" ")));
    // An export reports the blocks that it lacks, and the model keeps those apart.
    return (ended.err().contains("lacks the blocks") ? ended : ended.orFail()).out();
  }

  String backUp() throws IOException {
    return Json.parse(quorate("", "backup create --cluster -o json")).required("id").asText();
  }

  /** Waits until the archive is beyond a time. An idle cluster archives every ten seconds. */
  void awaitArchive(long ms) throws InterruptedException {
    Await.until(
        "the archive passes " + Instant.ofEpochMilli(ms), this::archivedMs, end -> end > ms);
  }

  private long archivedMs() throws IOException {
    try (Stream<Path> files = Files.walk(store)) {
      return files
          .filter(file -> file.toString().matches(".*/archive\\..*\\.meta/[^/]*\\.qseg"))
          .mapToLong(file -> Long.parseLong(file.getFileName().toString().split("\\.", -1)[0]))
          .max()
          .orElse(0);
    }
  }

  /** Kills the cluster, and starts an empty one. */
  void lose() throws Exception {
    connection.close();
    cluster.close();
    start();
  }

  /** Restores a backup; returns false if the archive has no state for that time. */
  boolean restore(String backup, long ms) throws Exception {
    String jobId =
        admin(
                "POST",
                "backups/" + backup + ":restore-cluster",
                "{'at':'%s','take_over':false}".formatted(Instant.ofEpochMilli(ms)))
            .json()
            .required("job_id")
            .asText();
    JsonNode job =
        Await.until(
            "the restore ends",
            () -> admin("GET", "jobs/" + jobId, "").json(),
            state -> state.hasNonNull("ended_at"));
    if (job.path("error").asText().contains("the archive has no state between")) {
      return false;
    }
    assertThat(job.required("state").asText()).as(job.toString()).isEqualTo("ok");
    staff = new Session(cluster.url(), "system", "admin", password);
    return true;
  }

  @Override
  public void close() {
    connection.close();
    cluster.close();
    provider.close();
    vertx.close().toCompletionStage().toCompletableFuture().join();
  }
}
