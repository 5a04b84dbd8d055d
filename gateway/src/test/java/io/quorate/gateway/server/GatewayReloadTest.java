package io.quorate.gateway.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.gateway.auth.AuthConfig;
import io.quorate.runtime.settings.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class GatewayReloadTest {
  @TempDir Path directory;

  static Stream<Setting> numbers() {
    return GatewayConfigFile.SETTINGS.stream().filter(setting -> setting.max() > 0);
  }

  @ParameterizedTest
  @MethodSource("numbers")
  void exactlyTheReloadableNumbersChange(Setting setting) throws IOException {
    long other =
        setting.initial().equals(Long.toString(setting.min())) ? setting.min() + 1 : setting.min();
    GatewayConfig before = read("");

    GatewayConfig after =
        before.reloadedFrom(read(setting.key() + ": " + other), before.settings());

    assertThat(numbersOf(after).equals(numbersOf(before))).isEqualTo(!setting.isReloadable());
  }

  private static List<Object> numbersOf(GatewayConfig config) {
    return List.of(
        config.upstream(),
        config.limits(),
        config.telemetry(),
        config.etcd(),
        config.auth().withProxies(AuthConfig.DEFAULTS.proxies()));
  }

  private GatewayConfig read(String more) throws IOException {
    Files.writeString(directory.resolve("secret"), "a secret of the test cluster");
    String base =
        """
        cluster: {name: prod, secret_file: secret}
        gateway: {listen: "127.0.0.1:8080", metrics_listen: "127.0.0.1:8201"}
        nodes: ["127.0.0.1:7101"]
        """;
    return GatewayConfigFile.read(
        Files.writeString(directory.resolve("gateway.yaml"), base + more), Map.of());
  }
}
