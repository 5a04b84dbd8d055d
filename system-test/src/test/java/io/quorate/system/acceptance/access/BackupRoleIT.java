package io.quorate.system.acceptance.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.ExitCode;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.http.Json;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a job can do with an API key of the role {@code backup}, as staff and in a tenant. */
@SlowTest
@Tag(Suite.ACCESS)
final class BackupRoleIT {
  @AutoClose private static DevCluster cluster;
  private static Caller staff;
  private static Caller owner;

  private record Caller(Map<String, String> environment) {
    Command.Ended attempt(String command) {
      return Cli.runInProcess(environment, new byte[0], List.of(command.split(" ")));
    }

    String run(String command) {
      return attempt(command).orFail().out().strip();
    }

    String backUp(String options) {
      return Json.parse(run("backup create -o json " + options)).required("id").asText();
    }

    /** Creates a service account with the role {@code backup}, in the caller's tenant. */
    Caller job(String user) throws InterruptedException {
      run("user create --service-account --role backup " + user);
      return withKeyOf(user, "");
    }

    Caller withKeyOf(String user, String options) throws InterruptedException {
      String key = run("api-key create nightly --user " + user + options);
      Caller job = new Caller(new HashMap<>(environment));
      job.environment.put("QUORATE_TOKEN", key);
      Await.untilTrue("the key works", () -> job.attempt("backup list").exitCode() == ExitCode.OK);
      return job;
    }
  }

  @BeforeAll
  static void start() throws IOException, InterruptedException {
    cluster =
        DevCluster.start(
            "backup-role", new DevCluster.Options(1, 2, Map.of(), false).forBusyMachine());
    staff = new Caller(new Cli(cluster, cluster.signIn("system")).environment());
    owner = new Caller(new Cli(cluster, cluster.session()).environment());
    owner.run("kv put greeting hello");
  }

  @Test
  void keepDeletesOnlyTheCallersEarlierBackupsOfTheSubject() throws Exception {
    Caller job = staff.job("rotating");
    String oldest = job.backUp("--cluster --keep 2");
    List<String> kept =
        List.of(
            job.backUp("--cluster"),
            job.backUp("--group g1 --keep 1"),
            job.backUp("--tenant default --keep 1"),
            staff.backUp("--cluster --keep 1"),
            job.backUp("--cluster --keep 2"),
            staff.withKeyOf("rotating", "").backUp("--cluster --keep 2"));

    assertThat(job.run("backup list")).contains(kept).doesNotContain(oldest);
    assertThat(staff.run("audit list --action backup.create --result ok --limit 1 --json"))
        .contains("expired", oldest);
  }

  @Test
  void theRoleDeletesOnlyItsOwnBackups() throws Exception {
    for (Caller admin : List.of(staff, owner)) {
      Caller job = admin.job("deleting");
      String own = job.backUp("--tenant default");
      String others = admin.backUp("--tenant default");

      job.run("backup delete --yes " + own);

      assertThat(job.attempt("backup delete --yes " + others).exitCode())
          .isEqualTo(ExitCode.NOT_ALLOWED);
      assertThat(job.run("backup list")).contains(others).doesNotContain(own);
    }
  }

  @Test
  void aLaterUserWithTheSameNameInheritsNoBackups() throws Exception {
    String earlier = owner.job("reused").backUp("--tenant default --keep 1");
    owner.run("user delete --yes reused");
    Caller later = owner.job("reused");

    String next = later.backUp("--tenant default --keep 1");

    assertThat(later.attempt("backup delete --yes " + earlier).exitCode())
        .isEqualTo(ExitCode.NOT_ALLOWED);
    assertThat(later.run("backup list")).contains(earlier, next);
  }

  @Test
  void aTenantsRoleReachesOnlyThatTenantsBackups() throws Exception {
    Caller job = owner.withKeyOf("admin", " --role backup");
    String ofCluster = staff.backUp("--cluster");

    String own = job.backUp("--tenant default --try --keep 3");

    assertThat(job.run("backup verify " + own)).contains("is intact");
    assertThat(job.run("backup list")).doesNotContain(ofCluster);
    assertThat(job.attempt("backup create --cluster").exitCode()).isEqualTo(ExitCode.NOT_FOUND);
    assertThat(job.attempt("backup create --tenant default --keep 30").err()).contains("1 to 29");
    assertThat(
            List.of(
                "kv get greeting",
                "user list",
                "restore start " + own,
                "backup create --group g1",
                "backup schedule default --cron @daily"))
        .allSatisfy(
            command -> assertThat(job.attempt(command).exitCode()).isEqualTo(ExitCode.NOT_ALLOWED));
  }

  @Test
  void theRoleDoesNotSeeWhichKeysWereReverted() throws Exception {
    Caller job = owner.job("curious");
    Instant before = Instant.now();
    owner.run("kv put secret/plan 1");
    owner.run("kv revert --prefix secret/ --yes --before " + before);
    String jobId =
        Json.parse(owner.run("audit list --action kv.revert --json")).findValue("job").asText();

    assertThat(owner.attempt("job show " + jobId).exitCode()).isEqualTo(ExitCode.OK);
    assertThat(job.attempt("job show " + jobId).exitCode()).isEqualTo(ExitCode.NOT_FOUND);
  }

  /** All releases have reserved the name, so no tenant's own role can gain these rights. */
  @Test
  void noCustomRoleHasTheName() {
    assertThat(owner.attempt("role create backup --read a/").err()).contains("not a built-in role");
  }
}
