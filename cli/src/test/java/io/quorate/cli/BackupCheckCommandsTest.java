package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.fake.FakeGateway;
import io.quorate.proto.error.ErrorCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the commands that read a whole backup report. */
final class BackupCheckCommandsTest {
  private static final String PASSED =
      "{\"job_id\":\"7\",\"state\":\"ok\",\"started_at\":\"2026-01-01T00:00:00Z\",\"ended_at\":\"2026-01-01T00:00:01Z\"}";

  @TempDir private Path home;
  @AutoClose private FakeGateway gateway;
  private Cli cli;

  @BeforeEach
  void start() throws IOException {
    gateway =
        new FakeGateway()
            .staff("POST /admin/v1/backups/b:try", PASSED)
            .staff("POST /admin/v1/backup-store:try", PASSED);
    cli = Cli.staff(home, gateway);
  }

  @Test
  void aDamagedDownloadExitsLikeAFailedTest() {
    gateway.refuseStaff("GET /admin/v1/backups/b/file", ErrorCode.BACKUP_DAMAGED);
    Cli.Result result = cli.run("backup", "download", "b", home.resolve("file").toString());
    assertThat(result.err()).contains("backup_damaged");
    assertThat(result.code()).isEqualTo(ExitCode.CONFLICT);
  }

  @Test
  void aDamagedUploadExitsLikeAFailedTest() throws IOException {
    Path file = Files.write(home.resolve("file"), new byte[100]);
    assertThat(cli.run("backup", "upload", file.toString()).code()).isEqualTo(ExitCode.CONFLICT);
  }

  @Test
  void verifyExitsLikeAFailedTestForDamage() {
    gateway.refuseStaff("POST /admin/v1/backups/b:verify", ErrorCode.BACKUP_DAMAGED);
    assertThat(cli.run("backup", "verify", "b").code()).isEqualTo(ExitCode.CONFLICT);
  }

  @Test
  void verifyHasAnotherExitCodeIfItCannotReadTheStore() {
    gateway.refuseStaff("POST /admin/v1/backups/b:verify", ErrorCode.BACKUP_STORE_FAILED);

    assertThat(cli.run("backup", "verify", "b").code()).isNotIn(ExitCode.OK, ExitCode.CONFLICT);
  }

  @Test
  void aTestCountsItsKeys() {
    gateway.staff("GET /admin/v1/backups/b", "{\"backup_id\":\"b\",\"keys\":6,\"size_bytes\":90}");
    assertThat(cli.run("backup", "try", "b").err()).contains("b is intact: 6 keys, 90 B");
  }

  @Test
  void aTestOfTheStoreCountsItsBackups() {
    gateway.staff(
        "GET /admin/v1/backup-status",
        "{\"tenants\":[],\"archive_losses\":[],\"backups\":[{\"state\":\"passed\",\"key_ids\":[]}]}");
    assertThat(cli.run("backup", "try", "--all").err()).contains("Backups that have passed: 1");
  }

  @Test
  void aTestPassesWithoutItsCounts() {
    gateway.refuseStaff("GET /admin/v1/backups/b", ErrorCode.BACKUP_NOT_FOUND);
    assertThat(cli.run("backup", "try", "b").code()).isZero();
  }
}
