package io.quorate.system.acceptance.start;

import static io.quorate.system.harness.LocalMachines.options;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.ExitCode;
import io.quorate.model.certs.RootAuthority;
import io.quorate.proto.admin.ApiJson;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.LocalMachines;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The root of a new cluster, and files that would lock its servers out. */
@SlowTest
@Tag(Suite.START)
final class RootIT {
  @TempDir Path home;
  private LocalMachines machines;

  @BeforeEach
  void createMachine() throws IOException {
    machines = new LocalMachines(home, "a");
  }

  @AfterEach
  void stopServers() throws Exception {
    machines.stop();
  }

  @Test
  void theRootsKeyOutlastsAnInterruptedInitAndLaterFiles() throws Exception {
    String init = "quorate init --groups 1" + options("a");
    assertThat(on("FAILS=timer " + init).err()).contains("quorate-renew.timer");
    String key = rootKey("quorate-recovery.json");
    assertThat(key).contains("PRIVATE KEY");

    on(init + " --recovery-file first.json").orFail();

    assertThat(rootKey("first.json")).isEqualTo(key);
    assertThat(home.resolve("a/quorate-recovery.json")).doesNotExist();
    assertThat(on("grep -rlF -e '" + key.lines().toList().get(2) + "' .").out().lines())
        .containsExactly("./first.json");
    assertThat(on("quorate machine recovery-file new.json").orFail().err())
        .contains("lacks the key of the cluster's root");
    assertThat(on("quorate machine recovery-file first.json --root-from new.json").exitCode())
        .isEqualTo(ExitCode.CONFLICT);
    on("quorate machine recovery-file first.json --force").orFail();
    assertThat(on("quorate machine recovery-file new.json --root-from first.json").orFail().err())
        .doesNotContain("warning");
    assertThat(rootKey("new.json")).isEqualTo(key);
  }

  @Test
  void serversKeepAndReportTheirAuthorityIfANewFileWouldLockThemOut() throws Exception {
    on("quorate init --groups 1" + options("a") + " && cp etc/quorate/ca.pem client.pem").orFail();
    RootAuthority root =
        RootAuthority.parse(
            Files.readString(home.resolve("a/client.pem")), rootKey("quorate-recovery.json"));

    Files.writeString(home.resolve("a/etc/quorate/ca.pem"), root.bundle(root.newIssuer()));

    Command.Ended reload = on("quorate cluster reload");
    assertThat(reload.exitCode()).isEqualTo(ExitCode.CONFLICT);
    assertThat(reload.err()).contains("would reject this server's own certificate");
    Await.untilTrue(
        "health names both servers",
        () ->
            on("quorate cluster health -o json").out().split("certificate_refused", -1).length
                == 3);

    on("cp client.pem etc/quorate/ca.pem && quorate cluster reload").orFail();
    Await.untilTrue(
        "the findings end",
        () -> !on("quorate cluster health -o json").out().contains("certificate_refused"));
  }

  private String rootKey(String file) throws IOException {
    return ApiJson.MAPPER
        .readTree(home.resolve("a").resolve(file).toFile())
        .path("root_key")
        .asText();
  }

  private Command.Ended on(String command) throws IOException, InterruptedException {
    return machines.on("a", command);
  }
}
