package io.quorate.storage.platform.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.proto.config.ConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FoundersTest {
  @TempDir Path directory;

  @Test
  void allNodesComputeTheSameVotersFromIdsInAnyOrder() throws IOException {
    assertThat(read(Map.of()).metaMembers()).containsExactly("n1", "n2", "n3");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "FOUNDERS_IDS|''|set both",
        "FOUNDERS_ADDRESSES|''|set both",
        "FOUNDERS_IDS|n1,n1|an id twice",
        "FOUNDERS_IDS|n2|lacks this node",
        "FOUNDERS_IDS|n1,N2|lower-case",
        "NODE_LISTEN|0.0.0.0:1|set node.advertise",
        "PEERS|n1=127.0.0.1:1|either peers or founders"
      })
  void invalidSettingsAreRejected(String variable, String value, String reason) {
    assertThatThrownBy(() -> read(Map.of("QUORATE_" + variable, value)))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(reason);
  }

  private NodeConfig read(Map<String, String> environment) throws IOException {
    Files.writeString(directory.resolve("secret"), "0123456789abcdef");
    String text =
        """
        cluster: {name: dev, secret_file: secret}
        node: {id: n1, data_dir: data, listen: "127.0.0.1:1", metrics_listen: "127.0.0.1:2"}
        founders: {ids: [n4, n2, n3, n1], addresses: [consul+quorate]}
        """;
    return NodeConfigFile.read(
        Files.writeString(directory.resolve("node.yaml"), text), environment);
  }
}
