package io.quorate.system.acceptance.start;

import static io.quorate.system.harness.LocalMachines.options;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.secret.MasterKeys;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.LocalMachines;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code init --recover} beside, after and without the old cluster and its store. */
@SlowTest
@Tag(Suite.BACKUP)
final class InitRecoverIT {
  private static final String STOP = "systemctl stop quorate-node quorate-gateway";
  private static final String RECOVER = "quorate init --recover recovery.json";
  private static final String LOGIN =
      "quorate login https://127.0.0.1:%s --ca etc/quorate/ca.pem --user admin --password-file ../a/etc/quorate/default.password";
  private static final String STAFF_LOGIN =
      LOGIN.replace("default.password", "admin.password --tenant system");

  @TempDir Path home;
  private LocalMachines machines;
  private final String ofA = options("a");
  private final String ofB = options("b");

  @BeforeEach
  void createCluster() throws Exception {
    machines = new LocalMachines(home, "a", "b", "c");
    Path store = Files.createDirectory(home.resolve("store"));
    // --backup-store rejects temporary directories, which a real service can't reach.
    on(
            "a",
            "quorate init --groups 1 --set backup.archive_interval_ms=0 --set backup.directory="
                + store
                + ofA)
        .orFail();
    on("a", "quorate kv put greeting hello; cp quorate-recovery.json ../b/recovery.json").orFail();
    on(
            "a",
            "id=$(quorate backup create --cluster --json | grep -o 'system-[0-9][0-9a-z-]*' | head -1)"
                + " && quorate backup download $id ../b/night.qbackup")
        .orFail();
  }

  @AfterEach
  void stopServers() throws Exception {
    machines.stop();
  }

  @Test
  void aRebuildFindsASurvivorThatTheFileLacksAndThenStopsTheOldCluster() throws Exception {
    String ofC = options("c");
    on("c", on("a", "quorate machine token --role gateway").orFail().out().strip() + ofC).orFail();
    on("a", STOP).orFail();
    assertThat(on("b", RECOVER + ofB).err()).contains("server responds at 127.0.0.1:" + port(ofC));
    on("c", STOP).orFail();

    String output = on("b", RECOVER + ofB + " 2>&1").orFail().out();

    assertThat(output).containsSubsequence("quorate join", "rotate-secrets", "quorate user delete");
    assertThat(greeting("b", ofB)).isEqualTo("hello");
    on("a", "systemctl start quorate-node quorate-gateway").orFail();
    Await.untilTrue("the old cluster's answer", () -> put("a").contains("cluster_replaced"));
    on("a", STAFF_LOGIN.formatted(port(ofA))).orFail();
    String health = on("a", "quorate cluster health").out();
    assertThat(health).contains("undo-takeover");
    assertThat(on("a", "quorate tenant create late").err()).contains("cluster_replaced");
    assertThat(
            on(
                    "a",
                    "curl -s --cacert etc/quorate/ca.pem https://127.0.0.1:%s/readyz"
                        .formatted(port(ofA)))
                .out())
        .contains("takeover failed", "not ready");
    on("a", LOGIN.formatted(port(ofA))).orFail();
    assertThat(on("a", "quorate kv get greeting --stale").out()).contains("hello");

    on("a", STAFF_LOGIN.formatted(port(ofA))).orFail();
    assertThat(on("a", "quorate status").out().lines().findFirst().orElseThrow())
        .contains("replaced");
    String successor = health.replaceFirst("(?s).*undo-takeover\\s+([0-9a-f-]{36}).*", "$1");
    String undo = "quorate cluster undo-takeover --yes " + successor;
    assertThat(on("a", undo).err()).contains("may still run");
    on("b", STOP).orFail();
    Await.until(
        "the undo",
        Duration.ofMinutes(2),
        () ->
            Optional.of(on("a", "sleep 3; " + undo))
                .filter(run -> run.exitCode() != 0)
                .map(Object::toString));
    assertThat(on("a", "quorate audit list").out()).contains("takeover.undo");
    on("a", LOGIN.formatted(port(ofA))).orFail();
    Await.untilTrue("a write", () -> put("a").isEmpty());

    on("b", "systemctl start quorate-node quorate-gateway").orFail();
    Await.untilTrue("the rebuilt cluster's answer", () -> put("b").contains("cluster_replaced"));
  }

  @Test
  void aRehearsalLeavesTheStoreAndTheFileAsTheyAre() throws Exception {
    // Production runs on, but elsewhere, so that only the rehearsal could change this store.
    on("a", "cp -a ../store ../copy").orFail();
    String state =
        "find ../copy recovery.json -printf '%p %T@\\n' -type f -exec sha256sum {} + | sort";
    String before = on("b", state).orFail().out();
    String rebuild = RECOVER + " --set backup.directory=" + home.resolve("copy") + ofB;
    assertThat(on("b", rebuild).err()).contains("its gateway responds");

    on("b", rebuild + " --rehearse --set backup.archive_interval_ms=1s").orFail();

    assertThat(on("b", "quorate backup create --cluster").err()).contains("backup.read_only");
    String backup = "$(ls ../copy | grep -m 1 ^system-)";
    assertThat(on("b", "quorate backup delete --yes " + backup).err()).contains("backup.read_only");
    assertThat(on("b", rebuild).err()).contains("belongs to a rehearsal");
    assertThat(greeting("b", ofB)).isEqualTo("hello");
    assertThat(put("b")).isEmpty();
    on("b", STOP).orFail();
    assertThat(on("b", state).orFail().out()).isEqualTo(before);
  }

  @Test
  void aDownloadedBackupRebuildsAClusterWithoutAnyStore() throws Exception {
    on("a", STOP + "; rm -r ../store").orFail();
    String withOtherKey =
        Files.readString(home.resolve("b/recovery.json"))
            .replaceAll("(\"backup\\.key\" : \")[^\"]*", "$1" + MasterKeys.newKey());
    Files.writeString(home.resolve("b/outdated.json"), withOtherKey);
    String outdated = RECOVER.replace("recovery.json", "outdated.json");
    assertThat(on("b", outdated + " --backup ./night.qbackup --set backup.directory=" + ofB).err())
        .contains("which the recovery file lacks");

    on("b", RECOVER + " --backup ./night.qbackup --set backup.directory=" + ofB).orFail();

    assertThat(greeting("b", ofB)).isEqualTo("hello");
    assertThat(home.resolve("b/var/lib/quorate/rebuild-store")).doesNotExist();
    assertThat(home.resolve("b/recovery.json")).content().doesNotContain("backup.directory");
  }

  @Test
  void aClusterWithoutKeysIsRebuiltWithAKeyThatItsRecoveryFileGets() throws Exception {
    Files.writeString(home.resolve("b/night.key"), MasterKeys.newKey());
    on(
            "a",
            "quorate backup download $(ls ../store | grep ^system- | sort | tail -1) ../b/own.qbackup --key-file ../b/night.key")
        .orFail();
    on("a", STOP + "; rm -r ../store/*").orFail();
    // An adopted cluster can have such a file.
    Path file = home.resolve("b/recovery.json");
    Files.writeString(
        file,
        Files.readString(file)
            .replaceAll("\"(master|backup)\\.key\" : \"[^\"]*\",?", "")
            .replaceAll(",(\\s*})", "$1"));

    String output =
        on("b", RECOVER + " --backup ./own.qbackup --key-file night.key" + ofB + " 2>&1")
            .orFail()
            .out();

    assertThat(output).contains("nothing stops the old cluster");
    on("b", STOP + "; cp recovery.json ../c").orFail();
    String ofC = options("c");
    assertThat(Files.readString(file)).contains("master.key");
    String otherKey =
        RECOVER + " --set 'backup.key_command=echo " + MasterKeys.newKey() + "'" + ofC;
    assertThat(on("c", otherKey).err()).contains("which the file lacks");
    on("c", RECOVER + ofC).orFail();
    assertThat(greeting("c", ofC)).isEqualTo("hello");
  }

  private String greeting(String machine, String options) throws Exception {
    on(machine, LOGIN.formatted(port(options))).orFail();
    return on(machine, "quorate kv get greeting").orFail().out().strip();
  }

  /** The error of a put; empty if it has succeeded. */
  private String put(String machine) throws Exception {
    Command.Ended put = on(machine, "quorate kv put owner " + machine);
    return put.exitCode() == 0 ? "" : put.err();
  }

  private static String port(String options) {
    return options.replaceFirst(".* --port (\\d+).*", "$1");
  }

  private Command.Ended on(String machine, String command)
      throws IOException, InterruptedException {
    return machines.on(machine, command);
  }
}
