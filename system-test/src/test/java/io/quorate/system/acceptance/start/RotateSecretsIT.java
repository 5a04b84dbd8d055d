package io.quorate.system.acceptance.start;

import static io.quorate.system.harness.LocalMachines.options;
import static org.assertj.core.api.Assertions.assertThat;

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

/** Replaces the secrets of a cluster with one machine. {@link ExpelIT} has several. */
@SlowTest
@Tag(Suite.START)
final class RotateSecretsIT {
  @TempDir Path home;
  private LocalMachines machines;

  @BeforeEach
  void createCluster() throws Exception {
    machines = new LocalMachines(home, "a");
    on("quorate init --groups 1" + options("a")).orFail();
  }

  @AfterEach
  void stopServers() throws Exception {
    machines.stop();
  }

  /** The plan has about 6 KB for each machine, so the comments stand for a hundred machines. */
  @Test
  void thePlanCanBeLargerThanOtherAdminRequests() throws Exception {
    Path authorities = home.resolve("a/etc/quorate/ca.pem");
    Files.writeString(authorities, "# comment\n".repeat(45_000) + Files.readString(authorities));
    Path key = home.resolve("a/etc/quorate/master.key");
    String oldKey = Files.readString(key).strip();

    Path password = home.resolve("a/etc/quorate/admin.password");
    String oldPassword = Files.readString(password);
    assertThat(on("quorate cluster rotate-secrets --yes").err())
        .contains("--new-root", "--keep-root");
    on("quorate cluster rotate-secrets --keep-root --yes").orFail();

    assertThat(password).content().isNotEqualTo(oldPassword);

    assertThat(key).content().doesNotContain(oldKey);
    assertThat(home.resolve("a/quorate-recovery.json"))
        .content()
        .contains(Files.readString(key).strip());
  }

  private Command.Ended on(String command) throws IOException, InterruptedException {
    return machines.on("a", command);
  }
}
