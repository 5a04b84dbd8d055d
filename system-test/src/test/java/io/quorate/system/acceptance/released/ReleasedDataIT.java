package io.quorate.system.acceptance.released;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.http.Json;
import io.quorate.system.harness.http.Session;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The data directory of the first release's cluster opens with everything that it held. There are
 * two: one after a clean stop, one after all processes were killed while it was written.
 */
@SlowTest
@Tag(Suite.BASE)
final class ReleasedDataIT {
  private static final Release RELEASE = new Release("f94122fc");

  @ParameterizedTest
  @ValueSource(strings = {"stopped", "killed"})
  void opensWhole(String state) throws Exception {
    // The migration needs a native library, which can't be unpacked there, as in a noexec /tmp.
    var environment = Map.of("QUORATE_NODE_OPTS", "-XX:TieredStopAtLevel=1 -Djava.io.tmpdir=/proc");
    try (DevCluster cluster = RELEASE.open(state, new DevCluster.Options(2, environment))) {
      Map<JsonNode, JsonNode> expected = new HashMap<>();
      RELEASE.records("expected").forEach(item -> addRecord(expected, item));
      assertThat(expected).hasSizeGreaterThan(1_000);
      Map<JsonNode, JsonNode> found = new HashMap<>();
      quorate(cluster, cluster.session(), "kv", "export")
          .lines()
          .forEach(line -> addRecord(found, Json.parse(line)));
      assertThat(found.keySet()).isEqualTo(expected.keySet());
      expected.forEach((key, value) -> assertThat(found.get(key)).as("%s", key).isEqualTo(value));

      Session staff = cluster.signIn("system");
      isListed("tenants.json", quorate(cluster, staff, "tenant", "list", "--json"));
      isListed("users.json", quorate(cluster, cluster.session(), "user", "list", "--json"));
      isListed("roles.json", quorate(cluster, cluster.session(), "role", "list", "--json"));
      assertThat(quorate(cluster, staff, "audit", "verify")).isNotEmpty();
      cluster.discard();
    }
  }

  /** Keys that end by themselves are gone by now. */
  private static void addRecord(Map<JsonNode, JsonNode> records, JsonNode item) {
    String key = item.required("key").asText();
    if (!key.startsWith("ttl/") && !key.equals("with-lease")) {
      records.put(item.required("key"), item.required("value"));
    }
  }

  static String quorate(DevCluster cluster, Session session, String... arguments)
      throws IOException {
    List<String> patient = new ArrayList<>(List.of(arguments));
    patient.addAll(List.of("--timeout", "300"));
    return Cli.runInProcess(new Cli(cluster, session).environment(), new byte[0], patient)
        .orFail()
        .out();
  }

  /** Every item is there with all its members; a later release may add others. */
  private static void isListed(String expectedFile, String found) throws IOException {
    JsonNode items = Json.parse(found).required("items");
    for (JsonNode expected :
        Json.parse(Files.readString(RELEASE.file(expectedFile))).required("items")) {
      assertThat(items)
          .as("%s", expected)
          .anyMatch(item ->
              expected.properties().stream()
                  .allMatch(member -> member.getValue().equals(item.get(member.getKey()))));
    }
  }
}
