package io.quorate.storage.cluster.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.catalog.CatalogAge;
import io.quorate.storage.cluster.catalog.CatalogFeed;
import io.quorate.storage.platform.config.NodeConfig;
import io.quorate.storage.platform.config.NodeConfigFile;
import io.quorate.storage.platform.identity.DataDirectory;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeAddressesTest {
  @TempDir Path directory;
  private final Vertx vertx = Vertx.vertx();

  @AfterEach
  void close() {
    vertx.close();
  }

  /** At another address, the directory may be a copy that remembers the original cluster. */
  @ParameterizedTest
  @CsvSource({"7101,1", "8101,0"})
  void aFounderUsesRememberedAddressesOnlyAtItsOwn(int port, int candidates) throws IOException {
    Files.writeString(directory.resolve("secret"), "a secret of the test cluster");
    Path file =
        Files.writeString(
            directory.resolve("node.yaml"),
            """
            cluster: {name: dev, secret_file: secret}
            node: {id: n1, data_dir: data, listen: "127.0.0.1:%s", metrics_listen: "127.0.0.1:7201"}
            founders: {ids: [n1, n2], addresses: [_quorate._tcp.example.test]}
            """
                .formatted(port));
    NodeConfig config = NodeConfigFile.read(file, Map.of());
    NodeDiscovery idle =
        new NodeDiscovery(
            vertx, "dev", List.of(), address -> Future.failedFuture("unused"), () -> false);
    try (DataDirectory data = DataDirectory.open(config.node().dataDir(), "n1", "dev")) {
      data.recordCatalog(
          "c-1",
          new TreeMap<>(),
          new TreeMap<>(Map.of("n1", "127.0.0.1:7101", "n2", "127.0.0.1:7102")));
      CatalogFeed empty = new CatalogFeed(new CatalogAge(), view -> true);

      assertThat(new NodeAddresses(config, empty, data::identity, idle).of("n2"))
          .hasSize(candidates);
    }
  }
}
