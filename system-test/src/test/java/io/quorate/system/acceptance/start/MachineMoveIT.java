package io.quorate.system.acceptance.start;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.ExitCode;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.LocalMachines;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Machines that change their addresses on loopback. All have the same ports. */
@SlowTest
@Tag(Suite.START)
final class MachineMoveIT {
  private static final String STOP = "systemctl stop quorate-node quorate-gateway";

  @TempDir Path home;
  private final String ports = LocalMachines.options("a").replaceFirst(".*?(?= --port)", "");
  private LocalMachines machines;

  @BeforeEach
  void foundACluster() throws Exception {
    machines = new LocalMachines(home, "a", "b", "c");
    on("a", "quorate init --groups 1 --name a --address 127.0.0.1" + ports).orFail();
    on("a", "quorate kv put greeting hello").orFail();
  }

  @AfterEach
  void stopServers() throws Exception {
    machines.stop();
  }

  @Test
  void oneOfThreeMachinesMovesAndThenAllAtOnce() throws Exception {
    join("b", "127.0.0.2", "both");
    join("c", "127.0.0.3", "both");
    assertThat(on("c", "quorate machine move --address 127.0.0.2").err())
        .contains("b already has the address");
    on("c", "quorate machine move --address 127.0.0.4").orFail();
    assertThat(on("c", "quorate machine list").orFail().out())
        .contains("127.0.0.4:")
        .doesNotContain("127.0.0.3:");
    for (String machine : List.of("a", "b", "c")) {
      on(machine, STOP).orFail();
    }
    String began = copyBeganAt("a");

    // The machine b takes the old address of a.
    assertThat(move("a", "127.0.0.11 --others 127.0.0.1,127.0.0.13 --original"))
        .contains("waits for the nodes at 127.0.0.1:");
    move("b", "127.0.0.1 --others 127.0.0.11,127.0.0.13");
    assertThat(move("c", "127.0.0.13 --others 127.0.0.11,127.0.0.1")).contains("c serves at");

    // The timer would run this.
    on("a", "quorate machine renew").orFail();
    on("b", "quorate machine renew").orFail();
    assertThat(on("a", "quorate kv get greeting").orFail().out()).contains("hello");
    assertThat(on("b", "quorate machine list").orFail().out())
        .containsPattern("a +127.0.0.11:\\d+ +127.0.0.11:")
        .containsPattern("b +127.0.0.1:\\d+ +127.0.0.1:")
        .containsPattern("c +127.0.0.13:\\d+ +127.0.0.13:");
    Await.untilTrue(
        "a healthy cluster", () -> on("c", "quorate status").out().contains("can lose 1"));
    Await.untilTrue("the original's time", () -> copyBeganAt("c").equals(began));
  }

  @Test
  void theOnlyMachineMovesAfterAnInterruptionAndByARenewal() throws Exception {
    on("a", "echo '# my edit' >>etc/quorate/node.yaml").orFail();
    assertThat(on("a", "FAILS=enable quorate machine move --address 127.0.0.2").err())
        .contains("systemctl enable");

    assertThat(on("a", "quorate machine move").orFail().err()).contains("https://127.0.0.2:");
    assertThat(home.resolve("a/etc/quorate/node.yaml")).content().endsWith("# my edit\n");

    on("a", "sed -i s/127.0.0.2:/127.0.0.3:/g etc/quorate/*.yaml; quorate machine renew").orFail();
    // Without --original, the cluster takes itself for a clone, and ends all sessions.
    assertThat(on("a", "quorate machine list").exitCode()).isNotZero();
    String login =
        "quorate login https://127.0.0.3:%s --ca etc/quorate/ca.pem --user admin --password-file etc/quorate/"
            .formatted(ports.replaceFirst(" --port (\\d+).*", "$1"));
    on("a", login + "default.password --tenant default").orFail();
    assertThat(on("a", "quorate kv get greeting").orFail().out()).contains("hello");
    on("a", login + "admin.password --tenant system").orFail();
    assertThat(on("a", "quorate machine list").orFail().out()).contains("127.0.0.3:");
  }

  @Test
  void aGatewayMovesButItsCloneNeitherMovesNorJoins() throws Exception {
    join("b", "127.0.0.2", "gateway");
    on("c", "cp -a ../b/etc .").orFail();
    String join = on("a", "quorate machine token --role gateway").orFail().out().strip();

    for (String command :
        List.of(
            "quorate machine move --address 127.0.0.3",
            join + " --name c",
            join + " --address 127.0.0.3")) {
      Command.Ended ended = on("c", command);
      assertThat(ended.err()).contains("Start over", "nothing was changed");
      assertThat(ended.exitCode()).isEqualTo(ExitCode.CONFLICT);
    }
    on("c", "diff -r etc ../b/etc").orFail();
    // No interface has this address, as on a clone. It is only bound, and never connected to.
    on(
            "c",
            "sed -i '/[ \"]listen/s/127.0.0.2:/203.0.113.2:/' etc/quorate/{gateway.yaml,machine.json}")
        .orFail();
    for (String command :
        List.of(join, "quorate init --address 127.0.0.3", "quorate machine renew --force")) {
      assertThat(on("c", command).err()).contains("does not have that address", "Start over");
    }
    assertThat(on("a", "quorate machine tokens").orFail().out()).containsOnlyOnce(" used ");

    on("c", "cp -a ../b/etc .").orFail();
    assertThat(move("b", "127.0.0.4")).contains("b serves at https://127.0.0.4:");

    assertThat(on("b", "quorate machine list").orFail().out()).contains("127.0.0.4:");
    assertThat(on("c", "quorate machine renew --force").err()).contains("was not installed");
    assertThat(on("c", "quorate machine move").err()).contains("b still runs at 127.0.0.4:");
  }

  @Test
  void aMachineThatHasMissedNewSecretsMoves() throws Exception {
    join("b", "127.0.0.2", "both");
    on("b", STOP + " quorate-renew.timer").orFail();
    on("a", "quorate api-key create app --user admin --tenant default >../b/app.key").orFail();
    on("a", "quorate cluster rotate-secrets --keep-root --yes --machine-timeout 25s").orFail();

    // An offline renewal starts no server, even after an edit of the address.
    on("b", "sed -i s/127.0.0.2:/127.0.0.3:/g etc/quorate/*.yaml").orFail();
    assertThat(on("b", "quorate machine renew --offline").orFail().err())
        .doesNotContain("Starting");

    assertThat(move("b", "127.0.0.3")).contains("b serves at https://127.0.0.3:");
    for (String file : List.of("ca.pem", "ca.key", "master.key", "cluster.secret")) {
      assertThat(home.resolve("b/etc/quorate/" + file))
          .hasSameTextualContentAs(home.resolve("a/etc/quorate/" + file));
    }
    // The replacement has ended all sessions and the first passwords.
    String get =
        "QUORATE_TOKEN=$(cat app.key) quorate kv get greeting --url https://127.0.0.3:%s --ca etc/quorate/ca.pem"
            .formatted(ports.replaceFirst(" --port (\\d+).*", "$1"));
    assertThat(on("b", get).orFail().out()).contains("hello");
  }

  private String copyBeganAt(String machine) throws IOException {
    return Files.readString(home.resolve(machine + "/var/lib/quorate/origin"))
        .replaceFirst(".* ", "");
  }

  private void join(String machine, String address, String role) throws Exception {
    String join = on("a", "quorate machine token --role " + role).orFail().out().strip();
    on(machine, join + " --name " + machine + " --address " + address + ports).orFail();
  }

  private String move(String machine, String arguments) throws Exception {
    return on(machine, "quorate machine move --address " + arguments).orFail().err();
  }

  private Command.Ended on(String machine, String command)
      throws IOException, InterruptedException {
    return machines.on(machine, command);
  }
}
