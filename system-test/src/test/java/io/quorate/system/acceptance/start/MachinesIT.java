package io.quorate.system.acceptance.start;

import static io.quorate.system.harness.LocalMachines.options;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.ExitCode;
import io.quorate.proto.admin.ApiJson;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.LocalMachines;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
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
  @TempDir Path home;
  private LocalMachines machines;

  @BeforeEach
  void createMachines() throws IOException {
    machines = new LocalMachines(home, "a", "b", "c");
  }

  @AfterEach
  void stopServers() throws Exception {
    machines.stop();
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

  @Test
  void aRepeatedInitKeepsWhatSomebodyElseHasWritten() throws Exception {
    String init = "FAILS=start quorate init" + options("a");
    assertThat(on("a", init).err()).contains("systemctl start");
    Path key = Files.writeString(home.resolve("a/etc/quorate/master.key"), "by hand");

    assertThat(on("a", init).err()).contains("master.key", "nothing was changed");
    assertThat(key).hasContent("by hand");
  }

  @Test
  void aRepeatedInitWithABadStoreChangesNothing() throws Exception {
    String init = "quorate init --groups 1 --gateway-host kv.example" + options("a");
    assertThat(on("a", "FAILS=timer " + init).err()).contains("quorate-renew.timer");
    String files = "sha256sum etc/quorate/*";
    String before = on("a", files).orFail().out();

    assertThat(on("a", init + " --backup-store /no/such/store").exitCode())
        .isEqualTo(ExitCode.NOT_FOUND);
    assertThat(on("a", files).orFail().out()).isEqualTo(before);
  }

  @Test
  void aJoinWithoutASessionWaitsForTheReplicasOfANewDisk() throws Exception {
    on("a", "quorate init --groups 6" + options("a")).orFail();
    for (String machine : List.of("b", "c")) {
      on(
              machine,
              on("a", "quorate machine token --role node").orFail().out().strip()
                  + options(machine))
          .orFail();
    }
    on("c", "systemctl stop quorate-node; rm -r var/lib/quorate/*").orFail();
    String join =
        on(
                "a",
                "QUORATE_TOKEN=$(quorate api-key create k --user admin --tenant system) quorate machine token --replace c --role node")
            .orFail()
            .out()
            .strip();

    // The machine still has the session of its first join, which stands in for the operator.
    on(
            "c",
            "(for i in {1..60}; do quorate cluster rejoin c --yes && break; sleep 1; done) >rejoin.log 2>&1 & "
                + join)
        .orFail();
    Instant joined = Instant.now();

    JsonNode jobs = ApiJson.MAPPER.readTree(on("a", "quorate job list --json").orFail().out());
    assertThat(jobs.findParents("job_id"))
        .filteredOn(job -> job.path("kind").asText().equals("node.rejoin"))
        .singleElement()
        .satisfies(job -> {
          assertThat(job.required("state").asText()).isEqualTo("ok");
          assertThat(Instant.parse(job.required("ended_at").asText())).isBefore(joined);
        });
  }

  private Command.Ended on(String machine, String command)
      throws IOException, InterruptedException {
    return machines.on(machine, command);
  }
}
