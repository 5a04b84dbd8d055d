package io.quorate.system.released;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.system.cluster.Cli;
import io.quorate.system.cluster.Command;
import io.quorate.system.cluster.DevCluster;
import io.quorate.system.http.Json;
import io.quorate.system.http.Session;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The data directory of a release's cluster opens with everything that it held. There are two of
 * each release: one after a clean stop, one after all processes were killed while it was written.
 */
final class ReleasedDataIT {
  private static final Duration UNPACKS_WITHIN = Duration.ofMinutes(1);

  /** In the archives, the cluster's directory. */
  private static final String DIRECTORY = "@DATA@";

  @ParameterizedTest
  @CsvSource({"f94122fc, stopped", "f94122fc, killed"})
  void opensWhole(String release, String state) throws Exception {
    // The migration needs a native library, which can't be unpacked there, as in a noexec /tmp.
    var environment = Map.of("QUORATE_NODE_OPTS", "-XX:TieredStopAtLevel=1 -Djava.io.tmpdir=/proc");
    var options = new DevCluster.Options(2, environment).forBusyMachine();
    try (DevCluster cluster =
        DevCluster.start(
            "released-" + state, options, data -> unpack(release, state + ".tar.gz", data))) {
      Map<JsonNode, JsonNode> expected = new HashMap<>();
      try (BufferedReader lines =
          new BufferedReader(
              new InputStreamReader(
                  new GZIPInputStream(Files.newInputStream(file(release, "expected.ndjson.gz"))),
                  StandardCharsets.UTF_8))) {
        lines.lines().forEach(line -> addRecord(expected, line));
      }
      assertThat(expected).hasSizeGreaterThan(1_000);
      Map<JsonNode, JsonNode> found = new HashMap<>();
      quorate(cluster, cluster.session(), "kv", "export")
          .lines()
          .forEach(line -> addRecord(found, line));
      assertThat(found.keySet()).isEqualTo(expected.keySet());
      expected.forEach((key, value) -> assertThat(found.get(key)).as("%s", key).isEqualTo(value));

      Session staff = cluster.signIn("system");
      isListed(release, "tenants.json", quorate(cluster, staff, "tenant", "list", "--json"));
      isListed(
          release, "users.json", quorate(cluster, cluster.session(), "user", "list", "--json"));
      isListed(
          release, "roles.json", quorate(cluster, cluster.session(), "role", "list", "--json"));
      assertThat(quorate(cluster, staff, "audit", "verify")).isNotEmpty();
      cluster.discard();
    }
  }

  private static Path file(String release, String name) {
    try {
      var url = ReleasedDataIT.class.getResource("/released/" + release + "/" + name);
      return Path.of(Objects.requireNonNull(url, name).toURI());
    } catch (URISyntaxException e) {
      throw new IllegalStateException(e);
    }
  }

  private static void unpack(String release, String archive, Path data)
      throws IOException, InterruptedException {
    Files.createDirectories(data);
    List<String> tar =
        List.of("tar", "-xzf", file(release, archive).toString(), "-C", data.toString());
    Command.run(tar, Map.of(), UNPACKS_WITHIN).orFail();
    try (Stream<Path> files = Files.walk(data)) {
      for (Path config : files.filter(file -> file.endsWith("config.yaml")).toList()) {
        Files.writeString(
            config, Files.readString(config).replace(DIRECTORY, data.toAbsolutePath().toString()));
      }
    }
  }

  /** Keys that end by themselves are gone by now. */
  private static void addRecord(Map<JsonNode, JsonNode> records, String line) {
    JsonNode item = Json.parse(line);
    String key = item.required("key").asText();
    if (!key.startsWith("ttl/") && !key.equals("with-lease")) {
      records.put(item.required("key"), item.required("value"));
    }
  }

  private static String quorate(DevCluster cluster, Session session, String... arguments)
      throws IOException {
    List<String> patient = new ArrayList<>(List.of(arguments));
    patient.addAll(List.of("--timeout", "300"));
    return Cli.runInProcess(new Cli(cluster, session).environment(), new byte[0], patient)
        .orFail()
        .out();
  }

  /** Every item is there with all its members; a later release may add others. */
  private static void isListed(String release, String expectedFile, String found)
      throws IOException {
    JsonNode items = Json.parse(found).required("items");
    for (JsonNode expected :
        Json.parse(Files.readString(file(release, expectedFile))).required("items")) {
      assertThat(items)
          .as("%s", expected)
          .anyMatch(
              item ->
                  expected.properties().stream()
                      .allMatch(member -> member.getValue().equals(item.get(member.getKey()))));
    }
  }
}
