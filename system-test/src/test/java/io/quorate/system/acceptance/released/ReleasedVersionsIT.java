package io.quorate.system.acceptance.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.client.Browse;
import io.quorate.client.KeyValue;
import io.quorate.proto.op.Author;
import io.quorate.system.harness.DevCluster;
import io.quorate.testreport.SlowTest;
import java.nio.file.Path;
import java.time.Instant;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * The first release with transactions over several groups, authors and kept versions: its data
 * opens whole, its backups and its archive can be restored, and its programs run. The tests are
 * ordered because they share the cluster that was stopped cleanly, which the programs change.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@SlowTest(seconds = 90)
final class ReleasedVersionsIT {
  private static final Release RELEASE = new Release("e67593b0");
  private static final ReleaseWithBackups DATA =
      new ReleaseWithBackups(
          RELEASE, "default-20261231-1b7ca4-1-hddbc6053", "system-20261231-1b7ca4-2-h6e85f082");

  private static DevCluster stopped;

  @BeforeAll
  static void open() throws Exception {
    stopped = DATA.open("stopped", "--etcd", "0");
  }

  @AfterAll
  static void close() throws Exception {
    if (stopped != null) {
      stopped.discard();
      stopped.close();
    }
  }

  @Test
  @Order(1)
  void dataOpensWholeAfterACleanStop() throws Exception {
    assertIsWhole(stopped);
  }

  @Test
  @Order(2)
  void aClusterBackupIsRestoredIntoANewCluster() throws Exception {
    DATA.assertRestoresIntoANewCluster(stopped);
  }

  @Test
  @Order(3)
  void theJavaProgramCompilesAndRuns() throws Exception {
    RELEASE.assertProgramRuns(stopped);
  }

  @Test
  @Order(4)
  void commandsExitAsBeforeAndPrintWhatScriptsRead(@TempDir Path home) throws Exception {
    RELEASE.assertCommandsRun(stopped, home);
  }

  @Test
  @Order(5)
  void dataOpensWholeAfterAKill() throws Exception {
    stopped.killAll();
    try (DevCluster killed = DATA.open("killed", "--etcd", "0")) {
      assertIsWhole(killed);
      killed.discard();
    }
  }

  private static void assertIsWhole(DevCluster cluster) throws Exception {
    ReleasedEtcdIT.assertIsWhole(DATA, cluster);
    Browse browse = cluster.client("default").browse();
    Stream<Version> found =
        Stream.of("config/timeout", "config/gone")
            .flatMap(key -> browse.history(key.getBytes(UTF_8)).limit(3))
            .map(Version::of);
    assertThat(found)
        .hasSize(5)
        .containsExactlyElementsOf(RELEASE.records("versions").stream().map(Version::of).toList());
  }

  /** A row of a key's history. A deletion has no value. */
  private record Version(
      long revision, @Nullable Instant time, @Nullable Author author, @Nullable String value) {
    static Version of(Browse.HistoryEntry entry) {
      KeyValue put = entry.record();
      return new Version(
          entry.revision(), entry.time(), entry.author(), put == null ? null : put.valueText());
    }

    static Version of(JsonNode row) {
      return new Version(
          row.required("revision").asLong(),
          Instant.parse(row.required("modified_at").asText()),
          new Author(row.requiredAt("/modified_by/user").asText(), "", 0),
          row.required("value").textValue());
    }
  }
}
