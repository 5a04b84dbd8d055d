package io.quorate.system.acceptance.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.client.Browse;
import io.quorate.client.KeyValue;
import io.quorate.proto.op.Author;
import io.quorate.system.harness.DevCluster;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.time.Instant;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;

/** The first release with transactions over several groups, authors and kept versions. */
@SlowTest
@Tag(Suite.BASE)
final class ReleasedVersionsIT extends ReleaseChecks {
  ReleasedVersionsIT() {
    super(
        new ReleaseWithBackups(
            new Release("e67593b0"),
            "default-20261231-1b7ca4-1-hddbc6053",
            "system-20261231-1b7ca4-2-h6e85f082"),
        "--etcd",
        "0");
  }

  @Override
  void assertIsWhole(DevCluster cluster) throws Exception {
    assertIsWhole(data, cluster);
  }

  static void assertIsWhole(ReleaseWithBackups data, DevCluster cluster) throws Exception {
    ReleasedEtcdIT.assertIsWhole(data, cluster);
    Browse browse = cluster.client("default").browse();
    Stream<Version> found =
        Stream.of("config/timeout", "config/gone")
            .flatMap(key -> browse.history(key.getBytes(UTF_8)).limit(3))
            .map(Version::of);
    assertThat(found)
        .hasSize(5)
        .containsExactlyElementsOf(
            data.release().records("versions").stream().map(Version::of).toList());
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
