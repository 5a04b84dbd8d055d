package io.quorate.system.fault.transaction;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.KeyValue;
import io.quorate.client.QuorateClient;
import io.quorate.client.ScanRequest;
import io.quorate.client.admin.BackupRequests.CreateBackup;
import io.quorate.client.admin.BackupRequests.RestoreBackup;
import io.quorate.client.admin.BackupRequests.RestoreInPlace;
import io.quorate.client.admin.JobInfo;
import io.quorate.client.admin.RevertRequests.StartRevert;
import io.quorate.system.harness.AdminApi;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.http.HttpConnection;
import io.quorate.system.harness.http.Response;
import io.quorate.system.move.Moves;
import io.quorate.system.workload.transaction.Bank;
import java.io.IOException;
import java.net.URI;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Backups, restores and reverts of the {@link Bank} in tenant {@code default}. Each method fails
 * unless its job succeeds and its result is whole.
 */
public record BankCopies(URI gateway, AdminApi admin, Moves jobs, QuorateClient owner) {
  private static final int TIMEOUT_MS = 30_000;
  private static final Pattern NO_CUT = Pattern.compile("has no state between (\\S+) and");

  /** A backup of the tenant, or of the cluster. */
  public record Backup(JobInfo job, boolean isOfCluster) {
    String id() {
      return job.target().substring("backup/".length());
    }
  }

  Backup startBackup(boolean isOfCluster) {
    return new Backup(
        jobs.staff().admin().call(new CreateBackup(isOfCluster ? "system" : "default")),
        isOfCluster);
  }

  public Backup backUp(boolean isOfCluster) throws InterruptedException {
    return new Backup(jobs.awaitOk(startBackup(isOfCluster).job()), isOfCluster);
  }

  public void restore(Backup backup) throws IOException, InterruptedException {
    String copy = "copy-" + UUID.randomUUID();
    jobs.awaitOk(jobs.staff().admin().call(restoreRequest(backup, copy, null)));
    checkAndDelete(copy, "the backup " + backup.id());
  }

  /**
   * Returns the time that the restore has reached. It waits until the archive has the requested
   * one.
   */
  Instant restoreAt(Backup backup, Instant time) throws IOException, InterruptedException {
    JobInfo job =
        restoreNear(
            time,
            at ->
                jobs.staff().admin().call(restoreRequest(backup, "copy-" + UUID.randomUUID(), at)));
    checkAndDelete(Objects.requireNonNull(job.tenant()), "the restore to " + time);
    return Instant.parse(Objects.requireNonNull(job.reachedAt()));
  }

  /**
   * Restores to a time. If an election has left no cut near it, it takes the earlier time that the
   * error offers.
   */
  private JobInfo restoreNear(Instant time, Function<String, JobInfo> start)
      throws InterruptedException {
    JobInfo job =
        jobs.awaitEnd(
            Await.value(
                "the archive has " + time, Await.PATIENCE, () -> start.apply(time.toString())));
    Matcher gap = NO_CUT.matcher(String.valueOf(job.error()));
    return jobs.awaitOk(gap.find() ? start.apply(gap.group(1)) : job);
  }

  private static RestoreBackup restoreRequest(Backup backup, String copy, @Nullable String time) {
    return new RestoreBackup(
        backup.id(), copy, null, backup.isOfCluster() ? "default" : null, time, null);
  }

  /** No transfer may run, because a restore in place keeps later writes. */
  void restoreInPlace(Backup backup, Instant time) throws InterruptedException {
    restoreNear(
        time,
        at ->
            jobs.staff().admin().call(new RestoreInPlace(backup.id(), "default", at, Bank.PREFIX)));
    Bank.requireConsistent("the restore in place to " + time, current());
  }

  /** No transfer may run, because a revert keeps later writes. */
  void revert(Instant time) throws InterruptedException {
    jobs.awaitOk(
        owner
            .admin()
            .call(new StartRevert(Bank.PREFIX.getBytes(UTF_8), null, time.toString(), false))
            .job());
    Bank.requireWhole("the revert to " + time, current());
  }

  Map<String, String> current() {
    return owner.kv().scan(ScanRequest.prefix(Bank.PREFIX.getBytes(UTF_8))).stream()
        .collect(Collectors.toMap(KeyValue::keyText, KeyValue::valueText));
  }

  /** The gateway learns of a restored tenant a moment after its job ends. */
  private void checkAndDelete(String tenant, String what) throws IOException, InterruptedException {
    String path = "/admin/v1/tenants/" + tenant;
    Response page =
        Await.until(
            tenant + " is served",
            () -> {
              String token =
                  admin.send("POST", path + ":read", "{}").json().required("access_token").asText();
              try (HttpConnection connection = new HttpConnection(gateway, TIMEOUT_MS)) {
                return connection.send(
                    "GET",
                    "/v1/kv?prefix=" + Bank.PREFIX,
                    new byte[0],
                    "Authorization",
                    "Bearer " + token);
              }
            },
            response -> response.status() == 200 && !response.json().hasNonNull("next_page_token"));
    Bank.requireConsistent(what, Bank.state(page.json().required("items")));
    Response deleted = admin.send("DELETE", path + "?confirm=" + tenant + "&grace=0s", "");
    if (deleted.status() >= 300) {
      throw new IOException("can't delete " + tenant + ": " + deleted);
    }
  }
}
