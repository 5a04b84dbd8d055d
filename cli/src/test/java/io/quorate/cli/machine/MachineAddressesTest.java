package io.quorate.cli.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.util.NetUtil;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A machine that was set up at 203.0.113.1, which no interface has. Nothing connects to it. */
final class MachineAddressesTest {
  private static final Machine SAVED =
      new Machine(
          "h1",
          List.of("h1.example"),
          Map.of(
              ServerKind.NODE,
              new Machine.Addresses("203.0.113.1:7101", "203.0.113.1:7101", "203.0.113.1:7201"),
              ServerKind.GATEWAY,
              new Machine.Addresses("203.0.113.1:8443", "203.0.113.1:8443", "203.0.113.1:8201")));
  private static final String NODE =
      """
      # 🙂 It was at 203.0.113.1:7101.
      node: {listen: 203.0.113.1:7101, metrics_listen: '0.0.0.0:7201'}  # for Prometheus
      peers:
        h1: 203.0.113.1:7101
        h2: 203.0.113.11:7101
      backup.s3.endpoint: http://203.0.113.1:9000
      """;
  private static final String GATEWAY =
      """
      gateway:
        listen: "203.0.113.1:8443"
        metrics_listen: localhost:8201
      nodes: [203.0.113.1:7101, 203.0.113.11:7101]
      """;

  @TempDir Path root;
  @AutoClose private MachineFiles files;
  private ConfiguredAddresses configured;

  @BeforeEach
  void configure() throws Exception {
    Files.createDirectories(root.resolve("etc/quorate"));
    files = MachineFiles.open(root);
    files.write("node.yaml", NODE);
    files.write("gateway.yaml", GATEWAY);
    configured = new ConfiguredAddresses(files, SAVED);
  }

  @Test
  void aMoveChangesOnlyTheMachinesOwnAddresses() throws IOException {
    Map<ServerKind, String> texts = moveTo("127.0.0.5");

    assertThat(texts.get(ServerKind.NODE))
        .isEqualTo(NODE.replaceAll(": 203.0.113.1:7101", ": \"127.0.0.5:7101\""));
    assertThat(texts.get(ServerKind.GATEWAY))
        .isEqualTo(
            GATEWAY
                .replace("203.0.113.1:8443", "127.0.0.5:8443")
                .replace("203.0.113.1:7101", "\"127.0.0.5:7101\""));
  }

  @Test
  void aMachineWithANameListensOnAllAddresses() throws IOException {
    assertThat(moveTo("kv.example").get(ServerKind.NODE))
        .contains("listen: \"0.0.0.0:7101\"", "h1: \"kv.example:7101\"");
  }

  @ParameterizedTest
  @CsvSource({
    "'listen: 203.0.113.1:7101', 'listen: &a 203.0.113.1:7101', without an anchor",
    "'listen: 203.0.113.1:7101,', '', lacks node.listen"
  })
  void aValueThatCannotBeChangedIsReported(String text, String edit, String reason)
      throws IOException {
    files.write("node.yaml", NODE.replace(text, edit));

    assertThatThrownBy(() -> moveTo("127.0.0.5")).hasMessageContainingAll("node.yaml", reason);
  }

  @ParameterizedTest
  @CsvSource({
    "node.yaml, h1: 203.0.113.1, h1: 203.0.113.9, true",
    "node.yaml, h1: 203.0.113.1, h1: h1.example, false",
    "node.yaml, listen: 203.0.113.1, listen: 0.0.0.0, false",
    "gateway.yaml, 203.0.113.1:8443, 203.0.113.9:8443, true",
    "gateway.yaml, 203.0.113.1:8443, 203.0.113.1:443, false",
    "gateway.yaml, 203.0.113.1:8443, 0.0.0.0:8443, false",
    "gateway.yaml, 203.0.113.1:8443, 127.0.0.1:8443, false"
  })
  void anEditIsAMoveOnlyIfTheCertificateWouldLackTheAddress(
      String file, String text, String edit, boolean isMove) throws IOException {
    files.write(file, files.read(file).replace(text, edit));

    assertThat(configured.haveMoved()).isEqualTo(isMove);
  }

  @Test
  void aMachineWithoutItsAddressIsNotTakenForTheOriginal() {
    assertThatThrownBy(() -> new CloneCheck(files, SAVED).requireOwnAddresses(false))
        .hasMessageContainingAll("h1 at 203.0.113.1", "quorate machine move", "Start over");
  }

  @Test
  void aMachineWhoseFloatingAddressIsElsewhereIsNoCopy() {
    Machine standby =
        new Machine(
            "h1",
            List.of("203.0.113.7"),
            Map.of(
                ServerKind.GATEWAY,
                new Machine.Addresses("127.0.0.5:8443", "203.0.113.7:8443", "127.0.0.5:8201")));

    assertThatCode(() -> new CloneCheck(files, standby).requireOwnAddresses(true))
        .doesNotThrowAnyException();
  }

  @Test
  void serversListenOnAllAddressesIfNoInterfaceHasTheirs() {
    // A multicast address can be bound, as any address can with ip_nonlocal_bind.
    assertThat(Hosts.bound("233.252.0.1")).isEqualTo("0.0.0.0");
    assertThat(Hosts.bound("127.0.0.5")).isEqualTo("127.0.0.5");
  }

  @Test
  void theDefaultAddressIsIpv6OnlyWithoutIpv4() {
    assertThat(onlyOf("fe80::1", "fd00::5")).isEqualTo("fd00::5");
    assertThat(onlyOf("fd00::5", "203.0.113.1")).isEqualTo("203.0.113.1");
    assertThatThrownBy(() -> onlyOf("fd00::5", "fd00::6"))
        .hasMessageContaining("it has fd00::5, fd00::6");
  }

  private static String onlyOf(String... addresses) {
    return MachineOptions.onlyAddress(
        Stream.of(addresses).map(NetUtil::createInetAddressFromIpAddressString).toList());
  }

  private Map<ServerKind, String> moveTo(String host) throws IOException {
    return configured.edited(configured.moved(configured.read(), host));
  }
}
