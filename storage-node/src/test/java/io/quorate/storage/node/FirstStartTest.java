package io.quorate.storage.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.proto.config.ConfigException;
import io.quorate.storage.platform.config.NodeConfigFile;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a node wants before it takes part in making a cluster. */
class FirstStartTest {
  @TempDir Path directory;

  @Test
  void nodesReachEachOtherByIpv6() throws Exception {
    InetAddress ipv6 = InetAddress.getAllByName("::1")[0];
    assumeTrue(NetworkInterface.getByInetAddress(ipv6) != null, "this machine has no IPv6");
    try (TestCluster cluster = new TestCluster(directory, "dev", 2, 1).on("[::1]")) {
      cluster.startAll();
      cluster.awaitReady();
      assertThat(cluster.leaderOf("g1")).isIn("n1", "n2");
    }
  }

  @Test
  void aClusterThatNobodyCouldSignInToIsNotMade() throws IOException {
    Files.writeString(directory.resolve("secret"), "0123456789abcdef");
    Path file =
        Files.writeString(
            directory.resolve("n1.yaml"),
            """
            cluster: {name: dev, secret_file: secret, master_key: "%s"}
            node: {id: n1, data_dir: data, listen: "127.0.0.1:0", metrics_listen: "127.0.0.1:0"}
            peers: {n1: "127.0.0.1:7101"}
            """
                .formatted(TestCluster.MASTER_KEY));
    assertThatThrownBy(() -> StorageNode.start(NodeConfigFile.open(file, Map.of())).stop())
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("bootstrap.admin_password_hash_file")
        .hasMessageContaining("quorate hash-password");
  }
}
