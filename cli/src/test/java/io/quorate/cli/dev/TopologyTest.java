package io.quorate.cli.dev;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.CliException;
import io.quorate.proto.config.HostPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TopologyTest {
  @TempDir Path directory;

  @Test
  void everyServiceHasPortsOfItsOwn() {
    AtomicInteger ports = new AtomicInteger(7_000);
    Topology topology = Topology.plan(3, 4, 8_080, false, ports::incrementAndGet);
    assertThat(topology.nodes())
        .containsExactly(
            new Topology.Service("n1", "127.0.0.1:7001", "127.0.0.1:7002"),
            new Topology.Service("n2", "127.0.0.1:7003", "127.0.0.1:7004"),
            new Topology.Service("n3", "127.0.0.1:7005", "127.0.0.1:7006"));
    assertThat(topology.url()).isEqualTo("http://127.0.0.1:8080");
    assertThat(topology.serviceIds()).isEqualTo(List.of("n1", "n2", "n3", "gateway"));
    assertThat(Topology.plan(1, 1, 0, false, ports::incrementAndGet).gateway().address())
        .isNotEqualTo("127.0.0.1:0");
  }

  @Test
  void whatIsWrittenIsReadBack() throws IOException {
    Topology topology = Topology.plan(3, 7, 8_080, false, new Ports(Set.of()));
    Configs configs = new Configs(new DevLayout(directory));
    assertThat(configs.read()).isEmpty();
    configs.create(topology, "$argon2id$v=19$m=19456,t=2,p=1$c2FsdA$aGFzaA");
    assertThat(configs.read()).contains(topology);
    configs.update(topology.withGatewayPort(9_090, new Ports(Set.of())));
    assertThat(configs.read().orElseThrow().url()).isEqualTo("http://127.0.0.1:9090");
  }

  @Test
  void aNodesConfiguration() throws IOException {
    AtomicInteger ports = new AtomicInteger(7_000);
    new Configs(new DevLayout(directory), 4)
        .create(Topology.plan(1, 2, 8_080, false, ports::incrementAndGet), "$argon2id$x");
    assertThat(Files.readString(directory.resolve("n1/config.yaml")))
        .isEqualTo(
            """
            cluster:
              name: dev
              secret_file: ../cluster.secret
              master_key_file: ../master.key
            node:
              id: n1
              data_dir: data
              listen: 127.0.0.1:7001
              metrics_listen: 127.0.0.1:7002
              event_loops: 2
            backup:
              directory: ../backups
              required: false
            peers:
              n1: 127.0.0.1:7001
            bootstrap:
              groups: 2
              default_shards: 16
              admin_password_hash: $argon2id$x
            """);
    assertThat(Files.readString(directory.resolve("gateway/config.yaml")))
        .isEqualTo(
            """
            cluster:
              name: dev
              secret_file: ../cluster.secret
              master_key_file: ../master.key
            gateway:
              listen: 127.0.0.1:8080
              metrics_listen: 127.0.0.1:7003
            limits:
              event_loops: 2
            nodes:
            - 127.0.0.1:7001
            """);
  }

  @Test
  void aFileThatSomeoneBrokeSaysSo() throws IOException {
    Configs configs = new Configs(new DevLayout(directory));
    configs.create(Topology.plan(1, 1, 8_080, false, new Ports(Set.of())), "h");
    Files.writeString(directory.resolve("gateway/config.yaml"), "gateway: 7\n");
    assertThatThrownBy(configs::read)
        .isInstanceOf(CliException.class)
        .hasMessageContaining("gateway/config.yaml")
        .hasMessageContaining("gateway.listen is missing or not a string");
  }

  @Test
  void anUpdateKeepsTheUsersTextAsWritten() throws IOException {
    Configs configs = new Configs(new DevLayout(directory));
    Topology topology = Topology.plan(1, 1, 8_080, false, new Ports(Set.of()));
    configs.create(topology, "h");
    Path file = directory.resolve("gateway/config.yaml");
    Files.writeString(file, Files.readString(file).replace("name: dev", "name: no"));

    configs.update(topology.withGatewayPort(9_090, new Ports(Set.of())));

    assertThat(Files.readString(file)).contains("127.0.0.1:9090", "name: no\n");
  }

  @Test
  void theConfiguredPortsIncludeThoseOfMetricsAndEtcd() throws IOException {
    Configs configs = new Configs(new DevLayout(directory));
    assertThat(configs.ports()).isEmpty();
    AtomicInteger ports = new AtomicInteger(7_000);
    configs.create(Topology.plan(1, 1, 8_080, false, ports::incrementAndGet), "h");
    configs.serveEtcd("127.0.0.1:2379", DevEtcd.TENANT);

    assertThat(configs.ports()).containsExactlyInAnyOrder(7_001, 7_002, 7_003, 8_080, 2_379);
  }

  @Test
  void anInvalidEtcdAddressCanBeReplacedButNotKept() throws IOException {
    Configs configs = new Configs(new DevLayout(directory));
    configs.create(Topology.plan(1, 1, 8_080, false, new Ports(Set.of())), "h");
    configs.serveEtcd("", DevEtcd.TENANT);
    Ports ports = new Ports(configs.ports());
    DevEtcd etcd = new DevEtcd(configs);

    assertThatThrownBy(() -> etcd.prepare(null, false, ports))
        .hasMessageContaining("is not host:port");
    int port = ports.getAsInt();
    etcd.prepare(port, false, ports);

    assertThat(configs.etcdAddress()).contains("127.0.0.1:" + port);
  }

  @Test
  void theEtcdPortIsNoneThatWasAssignedToAStoppedService() throws IOException {
    Configs configs = new Configs(new DevLayout(directory));
    configs.create(Topology.plan(1, 1, 8_080, false, new Ports(Set.of())), "h");
    Set<Integer> assigned =
        IntStream.range(0, 65_536).filter(port -> port % 30 != 0).boxed().collect(toSet());

    new DevEtcd(configs).prepare(0, false, new Ports(assigned));

    assertThat(HostPort.parse(configs.etcdAddress().orElseThrow()).port() % 30).isZero();
  }

  @Test
  void portsAreFreeAndNotGivenTwice() throws IOException {
    Ports ports = new Ports(Set.of());
    assertThat(IntStream.generate(ports).limit(50).distinct()).hasSize(50);
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      assertThat(Ports.isFree("127.0.0.1:" + taken.getLocalPort())).isFalse();
    }
  }
}
