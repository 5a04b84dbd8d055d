package io.quorate.system.acceptance.start;

import static io.quorate.system.harness.LocalMachines.options;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.harness.Await;
import io.quorate.system.harness.LocalMachines;
import io.quorate.system.harness.Programs;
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

/** Removes machines whose servers run, on loopback. */
@SlowTest
@Tag(Suite.START)
final class MachineRemovalIT {
  /** Prints the HTTP status of each put, until the file {@code stop} exists. */
  private static final String WRITER =
      """
      key=$(quorate api-key create writer --user admin --tenant default)
      url=https://$(jq -r .machine.servers.GATEWAY.advertised etc/quorate/machine.json)
      (until [ -f stop ]; do
        curl -s -o /dev/null -w '%{http_code}\\n' --cacert etc/quorate/ca.pem -X PUT -d v -H "Authorization: Bearer $key" "$url/v1/kv/k[1-50]" | grep -oE '[0-9]{3}$'
      done; touch stopped) >puts 2>&1 &
      """;

  private static final String READINESS =
      "curl -s http://$(jq -r .machine.servers.GATEWAY.metrics etc/quorate/machine.json)/readyz";

  @TempDir Path home;
  private LocalMachines machines;

  @BeforeEach
  void createMachines() throws IOException {
    Programs.assume("curl");
    Programs.assume("jq");
    machines = new LocalMachines(home, "a", "b", "c");
  }

  @AfterEach
  void stopServers() throws Exception {
    if (machines != null) {
      machines.on("a", "touch stop").orFail();
      machines.stop();
    }
  }

  @Test
  void aLeaderIsCutOffWithoutAFailedPutAndCanJoinAgain() throws Exception {
    on("a", "quorate init --groups 1 --set backup.required=false" + options("a"));
    on("b", on("a", "quorate machine token --role node") + options("b"));
    on("c", on("a", "quorate machine token") + options("c"));
    on("a", WRITER);
    for (String group : List.of("meta", "g1")) {
      on("a", "quorate cluster transfer " + group + " --to c");
    }
    Await.untilTrue("a put", () -> !puts().isEmpty());

    on("a", "quorate machine remove c --yes");

    awaitDrained("c");
    assertThat(machines.on("a", "quorate cluster health").out()).contains("machine c was removed");
    assertThat(machines.on("a", "quorate machine remove b --yes").err()).contains("its quorum");
    on("a", "touch stop; until [ -f stopped ]; do sleep 0.1; done");
    assertThat(puts()).allMatch(status -> status.startsWith("20"));

    on("c", "systemctl stop quorate-gateway; systemctl start quorate-gateway");
    awaitDrained("c");

    on("c", on("a", "quorate machine token --replace c"));
    Await.untilTrue("health", () -> machines.on("c", "quorate cluster health").exitCode() == 0);
  }

  private void awaitDrained(String machine) throws Exception {
    Await.untilTrue(
        "the gateway's reason",
        () -> machines.on(machine, READINESS).out().contains("was removed"));
    String clients = READINESS.replace("http:", "https:").replace(".metrics", ".advertised");
    // That is curl's code for a closed port.
    Await.untilTrue("a closed port", () -> machines.on(machine, clients).exitCode() == 7);
  }

  private List<String> puts() throws IOException {
    return Files.readAllLines(home.resolve("a/puts"));
  }

  private String on(String machine, String command) throws IOException, InterruptedException {
    return machines.on(machine, command).orFail().out().strip();
  }
}
