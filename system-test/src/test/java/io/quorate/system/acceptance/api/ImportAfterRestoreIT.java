package io.quorate.system.acceptance.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.harness.Cli;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.SharedCluster;
import io.quorate.system.harness.http.Json;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A restore in place that brings back old values, so that all imported keys still exist. */
@SlowTest
@Tag(Suite.BACKUP)
@ExtendWith(SharedCluster.class)
final class ImportAfterRestoreIT {
  @Test
  void anInterruptedImportDoesNotResume(DevCluster cluster, @TempDir Path directory)
      throws Exception {
    Cli staff = new Cli(cluster, cluster.signIn("system"));
    String password = cluster.data().resolve("admin.password").toString();
    staff
        .runInProcess(
            "tenant", "create", "resumed", "--owner", "admin", "--password-file", password)
        .orFail();
    Cli owner = new Cli(cluster, cluster.signIn("resumed"));
    owner.runInProcess("kv", "put", "k", "old").orFail();
    String saved =
        staff.runInProcess("backup", "create", "--tenant", "resumed", "--json").orFail().out();
    // A file of up to 16 MiB is checked before the first write, so it would not be interrupted.
    String records = "{\"key\":\"k\",\"value\":\"new\"}\n{}\n" + "\n".repeat(16 << 20);
    String file = Files.writeString(directory.resolve("in"), records).toString();
    assertThat(owner.runInProcess("kv", "import", file).err()).contains("the same command resumes");
    assertThat(owner.runInProcess("kv", "import", file).err()).contains("continuing after line 1");

    staff
        .runInProcess(
            "restore", "in-place", Json.parse(saved).required("id").asText(), "resumed", "--yes")
        .orFail();

    assertThat(owner.runInProcess("kv", "import", file).err())
        .contains("before the tenant was restored");
  }
}
