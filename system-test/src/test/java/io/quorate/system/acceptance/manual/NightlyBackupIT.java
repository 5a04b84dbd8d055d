package io.quorate.system.acceptance.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.ExitCode;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.Programs;
import io.quorate.testreport.LongTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the nightly script of the backup guide with the role {@code backup}, against SeaweedFS. */
@LongTest
final class NightlyBackupIT {
  private static final String PAGE = "docs/operating/BACKUP.md";
  private static final String SECTION = "Back up from a script";
  private static final String SCRIPT = "nightly-backup.sh";
  private static final int KEPT = 7;

  @Test
  void theScriptDoesWhatTheGuideSays(@TempDir Path home) throws Exception {
    Programs.assume("weed", "curl", "jq");
    try (SeaweedFs s3 = new SeaweedFs(home)) {
      s3.createBucket();
      DevCluster.Options options = new DevCluster.Options(1, 2, s3.environment(), false);
      try (DevCluster cluster = DevCluster.start("nightly-backup", options.forBusyMachine());
          Runbook runbook = new Runbook(cluster, PAGE)) {
        Files.writeString(
            runbook.directory().resolve(SCRIPT),
            ManualPage.read(PAGE).section(SECTION).files().get(SCRIPT));
        runbook.command("chmod +x " + SCRIPT);
        runbook.command("quorate kv put greeting hello");
        runbook.run(SECTION);

        theStoreKeepsTheLastBackups(runbook);
        aDownloadedFileCanBeRestored(runbook);
        eachKindOfBackupWorks(runbook);
        failuresHaveTheirExitCodes(runbook);
      }
    }
  }

  private static void theStoreKeepsTheLastBackups(Runbook runbook) throws Exception {
    night(runbook, "nightly.key copies --tenant default").orFail();
    String first = copies(runbook).get(0).replace(".qbackup", "");
    runbook.command("quorate login http://127.0.0.1:8080 --api-key-file nightly.key");
    for (int i = 1; i < KEPT; i++) {
      runbook.command("quorate backup create --tenant default --keep " + KEPT);
    }
    assertThat(runbook.command("quorate backup list")).contains(first);

    night(runbook, "nightly.key copies --tenant default").orFail();

    assertThat(runbook.command("quorate backup list -o jsonl"))
        .hasLineCount(KEPT)
        .doesNotContain(first);
    assertThat(copies(runbook)).hasSize(2);
    signIn(runbook, "system");
    runbook.command("FIRST=" + first);
  }

  private static void aDownloadedFileCanBeRestored(Runbook runbook) throws Exception {
    runbook.command("ID=$(quorate backup upload copies/$FIRST.qbackup --json | jq -r .id)");
    runbook.command("quorate restore start $ID --into again");
    runbook.command(
        "quorate user create admin --tenant again --role owner --password-file data/admin.password");
    signIn(runbook, "again");
    runbook.await("quorate kv get greeting", "hello");
  }

  private static void eachKindOfBackupWorks(Runbook runbook) throws Exception {
    signIn(runbook, "default");
    runbook.command("quorate user create nightly --role backup --service-account");
    runbook.command("quorate api-key create nightly --user nightly > tenant.key");

    night(runbook, "tenant.key copies --tenant default").orFail();
    night(runbook, "nightly.key copies --cluster").orFail();
    night(runbook, "nightly.key copies --group g1").orFail();

    assertThat(copies(runbook)).hasSize(5);
  }

  private static void failuresHaveTheirExitCodes(Runbook runbook) throws Exception {
    runbook.command("sed 's/....$/0000/' nightly.key > wrong.key");
    assertThat(night(runbook, "absent.key copies --cluster").exitCode()).isEqualTo(ExitCode.ERROR);
    assertThat(night(runbook, "nightly.key copies").exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(night(runbook, "tenant.key copies --cluster").exitCode())
        .isEqualTo(ExitCode.NOT_FOUND);
    assertThat(night(runbook, "wrong.key copies --cluster").exitCode())
        .isEqualTo(ExitCode.NOT_ALLOWED);
    assertThat(copies(runbook)).hasSize(5);
  }

  private static void signIn(Runbook runbook, String tenant) throws Exception {
    runbook.command(
        "quorate login http://127.0.0.1:8080 --user admin --password-file data/admin.password --tenant "
            + tenant);
  }

  /** Runs the script as cron would, without the reader's sessions. */
  private static Command.Ended night(Runbook runbook, String arguments) throws Exception {
    return runbook.attempt(
        "env XDG_CONFIG_HOME=$PWD/none QUORATE_URL=http://127.0.0.1:8080 ./%s %s"
            .formatted(SCRIPT, arguments));
  }

  private static List<String> copies(Runbook runbook) throws Exception {
    try (Stream<Path> files = Files.list(runbook.directory().resolve("copies"))) {
      return files.map(file -> file.getFileName().toString()).toList();
    }
  }
}
