package io.quorate.system.acceptance.start;

import static io.quorate.system.harness.LocalMachines.options;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.ExitCode;
import io.quorate.client.QuorateClient;
import io.quorate.proto.admin.ApiJson;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.LocalMachines;
import io.quorate.testreport.LongTest;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Replaces the secrets of real servers on loopback. The machine a has both servers, b, c and d have
 * nodes, and g has a gateway. {@code system-test/package} runs an expulsion on hosts.
 */
@LongTest
final class ExpelIT {
  @TempDir Path home;
  private LocalMachines machines;

  @BeforeEach
  void createCluster() throws Exception {
    machines = new LocalMachines(home, "a", "b", "c", "d", "g");
    Path store = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "expel-store");
    on("a", "quorate init --groups 1 --backup-store " + store + options("a")).orFail();
    for (String machine : List.of("b", "d", "c", "g")) {
      String role = machine.equals("g") ? "gateway" : "node";
      on(
              machine,
              on("a", "quorate machine token --role " + role).orFail().out().strip()
                  + options(machine))
          .orFail();
    }
  }

  @AfterEach
  void stopServers() throws Exception {
    machines.stop();
  }

  @Test
  void anExpulsionFailsNoPutAndAMachineThatWasOffCatchesUp() throws Exception {
    Path clientsCa = Files.copy(home.resolve("a/etc/quorate/ca.pem"), home.resolve("ca.pem"));
    on("g", "systemctl stop quorate-renew.timer quorate-gateway").orFail();
    AtomicBoolean stops = new AtomicBoolean();
    try (QuorateClient client = writer(clientsCa)) {
      CompletableFuture<Integer> puts =
          CompletableFuture.supplyAsync(
              () -> write(client, stops), task -> new Thread(task).start());
      assertThat(on("a", "quorate machine expel d --yes").err()).contains("add --new-root");
      String expel = "quorate machine expel d --keep-root --yes --machine-timeout 25s";
      killWhenItSays("using the new secrets", expel);
      assertThat(on("a", expel).orFail().err())
          .contains("has expelled d", "shut out until", "API key", "quorate-recovery.json");
      stops.set(true);
      assertThat(puts.join()).isPositive();
    } finally {
      stops.set(true);
    }
    assertThat(secretsOf("d")).doesNotContainAnyElementsOf(secretsOf("b"));
    assertThat(secretsOf("a")).isEqualTo(secretsOf("b")).isEqualTo(secretsOf("c"));
    assertThat(on("d", "quorate machine renew").exitCode()).isNotZero();
    login(clientsCa).orFail();
    assertThat(on("a", "quorate cluster nodes --json").orFail().out()).doesNotContain("\"d\"");
    assertThat(health()).contains("secrets_lagging").doesNotContain("recovery_file_outdated");

    on("a", "quorate cluster rotate-secrets --keep-root --yes --machine-timeout 25s").orFail();
    on("g", "systemctl enable --now quorate-gateway quorate-renew.timer; quorate machine renew")
        .orFail();
    assertThat(home.resolve("g/etc/quorate/master.key"))
        .hasSameTextualContentAs(home.resolve("a/etc/quorate/master.key"));
    assertThat(home.resolve("g/etc/quorate/ca.key")).doesNotExist();
    assertThat(home.resolve("g/etc/quorate/backup.key")).doesNotExist();

    // The others keep the cluster secret of their start.
    on("b", "systemctl stop quorate-node; systemctl start quorate-node").orFail();
    login(clientsCa).orFail();
    Await.untilTrue("a healthy cluster", () -> on("a", "quorate cluster health").exitCode() == 0);
    assertThat(health()).doesNotContain("secrets_");
    JsonNode backups =
        ApiJson.MAPPER.readTree(on("a", "quorate backup list --json").orFail().out());
    assertThat(backups.findValuesAsText("backup_id")).hasSizeGreaterThan(1);
    for (String backup : backups.findValuesAsText("backup_id")) {
      on("a", "quorate backup verify " + backup).orFail();
    }

    replaceTheRoot(clientsCa);
  }

  private void replaceTheRoot(Path clientsCa) throws Exception {
    String rotate = "quorate cluster rotate-secrets --yes --new-root";
    assertThat(on("a", rotate).exitCode()).isEqualTo(ExitCode.CONFIRMATION_NEEDED);
    login(clientsCa).orFail();

    on("a", rotate + " --on-new-ca 'cp $QUORATE_CA_FILE new-ca.pem'").orFail();
    assertThat(login(clientsCa).exitCode()).isNotZero();
    login(Path.of("new-ca.pem")).orFail();
    assertThat(health()).doesNotContain("secrets_", "recovery_file_outdated");
  }

  private QuorateClient writer(Path authorities) throws Exception {
    String key = on("a", "quorate api-key create k --user admin --tenant default").orFail().out();
    QuorateClient client = QuorateClient.builder(url()).ca(authorities).build();
    var _ = client.auth().loginWithApiKey(key.strip());
    return client;
  }

  private URI url() throws IOException {
    JsonNode state = ApiJson.MAPPER.readTree(home.resolve("a/etc/quorate/machine.json").toFile());
    return URI.create("https://" + state.findValuesAsText("advertised").get(1));
  }

  private Command.Ended login(Path authorities) throws Exception {
    return on(
        "a",
        "quorate login %s --ca %s --tenant system --user admin --password-file etc/quorate/admin.password"
            .formatted(url(), authorities));
  }

  /** Returns the number of puts; one that fails ends it with its error. */
  private static int write(QuorateClient client, AtomicBoolean stops) {
    int puts = 0;
    while (!stops.get()) {
      var _ = client.kv().put("counter", Integer.toString(++puts).getBytes(UTF_8));
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
    }
    return puts;
  }

  private void killWhenItSays(String text, String command) throws Exception {
    on(
            "a",
            "touch said; \"$LAUNCHER\" %s >said 2>&1 & until grep -q '%s' said; do kill -0 $! || { cat said; exit 1; }; sleep 0.1; done; kill -9 $!"
                .formatted(command.substring("quorate ".length()), text))
        .orFail();
  }

  private List<String> secretsOf(String machine) throws Exception {
    return on(
            machine,
            "cd etc/quorate; sha256sum ca.pem ca.key cluster.secret master.key; head -1 backup.key")
        .orFail()
        .out()
        .lines()
        .toList();
  }

  private String health() throws Exception {
    return on("a", "quorate cluster health --json").out();
  }

  private Command.Ended on(String machine, String command)
      throws IOException, InterruptedException {
    return machines.on(machine, command);
  }
}
