package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.fake.FakeGateway;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The exit codes of plans that have an obstacle. */
final class RestorePlanCommandTest {
  @AutoClose private FakeGateway gateway;
  private Cli cli;

  @BeforeEach
  void start(@TempDir Path home) throws IOException {
    gateway =
        new FakeGateway()
            .staff(
                "GET /admin/v1/backups/b",
                "{\"backup_id\":\"b\",\"cluster_id\":\"c1\",\"tenant\":\"system\",\"parts\":[],\"tenants\":[]}");
    cli = Cli.staff(home, gateway);
  }

  @Test
  void aPlanForANewClusterOnlyWarnsOnTheClusterOfItsBackup() {
    gateway.staff("GET /admin/v1/cluster", "{\"cluster_id\":\"c1\"}");
    plan("new_cluster");

    Cli.Result planned = cli.run("restore", "plan", "b");

    assertThat(planned.code()).isZero();
    assertThat(planned.out()).contains("warning: a restore into this cluster would fail: no room");
    assertThat(cli.run("restore", "cluster", "b", "--dry-run").code()).isEqualTo(ExitCode.CONFLICT);
  }

  @Test
  void aPlanForANewClusterFailsOnAnotherCluster() {
    gateway.staff("GET /admin/v1/cluster", "{\"cluster_id\":\"c2\"}");
    plan("new_cluster");

    Cli.Result planned = cli.run("restore", "plan", "b");

    assertThat(planned.code()).isEqualTo(ExitCode.CONFLICT);
    assertThat(planned.out()).contains("error: the restore would fail: no room");
  }

  @Test
  void aPlanForThisClusterFails() {
    plan("new_tenant");

    assertThat(cli.run("restore", "plan", "b").code()).isEqualTo(ExitCode.CONFLICT);
  }

  private void plan(String kind) {
    gateway.staff(
        "POST /admin/v1/backups/b:plan-restore",
        "{\"backup_id\":\"b\",\"kind\":\"%s\",\"obstacle\":\"no room\"}".formatted(kind));
  }
}
