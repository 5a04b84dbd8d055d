package io.quorate.system.acceptance.start;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.ExitCode;
import io.quorate.proto.admin.ApiJson;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.Distribution;
import io.quorate.testreport.ReservedPort;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs {@code init}, {@code join} and {@code machine} with real servers on loopback, and a script
 * in the place of systemd. {@code system-test/package} runs them on hosts.
 */
@SlowTest
@Tag(Suite.START)
final class MachinesIT {
  private static final String SYSTEMCTL =
      """
      #!/bin/bash
      runs() { [ -f "$HOME/$1.pid" ] && grep -qs '^State:.[^Z]' "/proc/$(cat "$HOME/$1.pid")/status"; }
      for server in node gateway; do
        [[ $* = *quorate-$server* ]] || continue
        case $1 in
          is-active) runs $server || exit 3 ;;
          stop) while runs $server; do kill "$(cat "$HOME/$server.pid")"; sleep 0.1; done ;;
          start | enable)
            runs $server && continue
            "$LAUNCHER" $server --config "$HOME/etc/quorate/$server.yaml" >>"$HOME/$server.log" 2>&1 &
            echo $! >"$HOME/$server.pid" ;;
        esac
      done
      """;

  private final Distribution distribution = Distribution.find();

  @TempDir Path home;

  @BeforeEach
  void createMachines() throws IOException {
    Files.setPosixFilePermissions(
        Files.writeString(home.resolve("systemctl"), SYSTEMCTL),
        PosixFilePermissions.fromString("rwx------"));
    for (String machine : List.of("a", "b")) {
      Files.createDirectories(home.resolve(machine + "/etc/quorate"));
      Files.createDirectories(home.resolve(machine + "/var/lib/quorate"));
    }
  }

  @AfterEach
  void stopServers() throws Exception {
    for (String machine : List.of("b", "a")) {
      on(machine, "systemctl stop quorate-node quorate-gateway").orFail();
    }
  }

  @Test
  void aMachineJoinsAndRenewsUntilItIsRemoved() throws Exception {
    String join =
        on("a", "quorate init --groups 1" + options("a"))
            .orFail()
            .out()
            .lines()
            .findFirst()
            .orElseThrow();
    JsonNode revoked =
        ApiJson.MAPPER.readTree(on("a", "quorate machine token --json").orFail().out());
    on("a", "quorate machine revoke-token " + revoked.required("id").asText()).orFail();
    assertThat(on("b", "quorate join " + revoked.required("token").asText() + options("b")).err())
        .contains("was revoked");

    on("b", join + options("b")).orFail();
    assertThat(on("b", "quorate status").out())
        .contains("survives no failure")
        .doesNotContain("recovery file");

    Path certificate = home.resolve("b/etc/quorate/node.pem");
    String before = Files.readString(certificate);
    on("b", "quorate machine renew --force").orFail();
    assertThat(Files.readString(certificate)).isNotEqualTo(before);

    on("a", "quorate machine remove b --yes").orFail();
    assertThat(on("b", "quorate machine renew --force").exitCode()).isEqualTo(ExitCode.NOT_ALLOWED);
  }

  private static String options(String name) {
    return " --name %s --address 127.0.0.1 --port %s --metrics-port %s --node-port %s --node-metrics-port %s"
        .formatted(
            name,
            ReservedPort.next(),
            ReservedPort.next(),
            ReservedPort.next(),
            ReservedPort.next());
  }

  private Command.Ended on(String machine, String command)
      throws IOException, InterruptedException {
    String root = home.resolve(machine).toString();
    Map<String, String> environment = new HashMap<>(distribution.environment());
    environment.putAll(
        Map.of(
            "HOME",
            root,
            "XDG_CONFIG_HOME",
            root,
            "QUORATE_CLI_OPTS",
            "-Dquorate.root=" + root,
            "LAUNCHER",
            distribution.root().resolve("quorate").toString(),
            "PATH",
            home + ":" + System.getenv("PATH")));
    return Command.run(
        List.of("bash", "-c", "cd; quorate() { \"$LAUNCHER\" \"$@\"; }; " + command),
        environment,
        Await.PATIENCE);
  }
}
