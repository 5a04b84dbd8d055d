package io.quorate.system.fault.recovery;

import static io.quorate.system.fault.recovery.RecoveryJudge.PRECISION_MS;
import static io.quorate.system.fault.recovery.RecoverySequence.millis;
import static io.quorate.system.fault.recovery.RecoverySequence.say;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.system.fault.recovery.RecoveryJudge.Success;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.http.Json;
import io.quorate.system.harness.http.Response;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Backups and restores, whose results go to the judge. For one thread. */
final class BackupActions {
  /** A backup that succeeded, and the instant of its state. */
  record Backup(String id, boolean isOfCluster, long stateMs) {}

  /** A started job, so that a fault can strike before its result is read. */
  interface Pending {
    void finish() throws InterruptedException;
  }

  /**
   * What a restore asks for.
   *
   * @param at as the request has it; empty for the backup's own state
   * @param earliestMs with {@code latestMs}, the instants that a success may state
   */
  record Target(Backup backup, String at, long earliestMs, long latestMs) {
    static Target plain(Backup backup) {
      return new Target(backup, "", backup.stateMs(), backup.stateMs());
    }

    static Target at(Backup backup, long ms) {
      return new Target(backup, Instant.ofEpochMilli(ms).toString(), ms - PRECISION_MS, ms);
    }

    static Target latest(Backup backup) {
      return new Target(backup, "latest", backup.stateMs(), Long.MAX_VALUE / 2);
    }

    ObjectNode body() {
      return at.isEmpty() ? Json.object() : Json.object().put("at", at);
    }

    @Override
    public String toString() {
      return backup.id() + (at.isEmpty() ? "" : " at " + at);
    }
  }

  private final RecoverySequence sequence;
  private final RecoveryJudge judge;
  private final List<Backup> backups = new ArrayList<>();
  private int tenants;

  BackupActions(RecoverySequence sequence) {
    this.sequence = sequence;
    this.judge = sequence.judge;
  }

  /** The backups of the cluster and its predecessors, oldest first. */
  List<Backup> backups() {
    return List.copyOf(backups);
  }

  /** Waits for a scheduled backup, because a tenant has one backup at a time. */
  void awaitNoBackup() throws InterruptedException {
    JudgedGateway gateway = sequence.gateway();
    for (JsonNode job : gateway.insist("GET", "jobs", "").required("items")) {
      if (job.required("kind").asText().equals("backup.create") && !job.hasNonNull("ended_at")) {
        var _ = gateway.awaitOk(job);
      }
    }
  }

  Pending startBackup(String tenant) throws InterruptedException {
    JudgedGateway gateway = sequence.gateway();
    long sentMs = System.currentTimeMillis();
    Optional<JsonNode> started = gateway.admin("POST", "backups?tenant=" + tenant, "");
    return () -> {
      if (started.isPresent()) {
        judge.numbers().issued("the job id", started.get().required("job_id").asLong());
        finishBackup(gateway, started.get(), sentMs).ifPresent(backups::add);
      }
    };
  }

  /** Backs up the tenant {@code default}, or the cluster for {@code system}. */
  Optional<Backup> backUp(String tenant) throws InterruptedException {
    int before = backups.size();
    startBackup(tenant).finish();
    return backups.stream().skip(before).findFirst();
  }

  /** The store's audit judges the content of the backup. */
  Optional<Backup> finishBackup(JudgedGateway gateway, JsonNode started, long sentMs)
      throws InterruptedException {
    if (gateway.awaitOk(started).isEmpty()) {
      return Optional.empty();
    }
    String id = started.required("target").asText().substring("backup/".length());
    judge.backedUp(id);
    JsonNode manifest = gateway.insist("GET", "backups/" + id, "");
    long stateMs = millis(manifest, "state_at");
    judge.reached("the backup " + id, stateMs, sentMs, System.currentTimeMillis());
    say("backed up " + id + " at " + Instant.ofEpochMilli(stateMs));
    return Optional.of(
        new Backup(id, manifest.required("tenant").asText().equals("system"), stateMs));
  }

  /** Restores into a new tenant, which must then have a state of the given history. */
  Pending startRestore(Target target, TenantHistory history) throws InterruptedException {
    JudgedGateway gateway = sequence.gateway();
    String into = "restored-" + ++tenants;
    ObjectNode body = target.body().put("backup", target.backup().id()).put("into", into);
    if (target.backup().isOfCluster()) {
      body.put("source", "default");
    }
    Optional<JsonNode> started = gateway.admin("POST", "restores", body.toString());
    return () -> {
      Optional<JsonNode> job = started.isEmpty() ? started : gateway.awaitOk(started.get());
      if (job.isPresent()) {
        String what = "the restore of " + target;
        long reachedMs = reached(what, job.get(), target);
        Success kind = target.at().isEmpty() ? Success.RESTORE : Success.RESTORE_AT;
        judge.succeeded(kind, Claim.at(what, List.of(history), keysOf(into), reachedMs));
        gateway.admin("DELETE", "tenants/" + into + "?confirm=" + into + "&grace=0s", "");
      }
    };
  }

  void restore(Target target) throws InterruptedException {
    startRestore(target, sequence.history).finish();
  }

  private long reached(String what, JsonNode job, Target target) {
    long reachedMs = millis(job, "reached_at");
    judge.reached(what, reachedMs, target.earliestMs(), target.latestMs());
    say(what + " reached " + Instant.ofEpochMilli(reachedMs));
    return reachedMs;
  }

  /** The gateway learns of a restored tenant a moment after its job ends. */
  private Map<String, String> keysOf(String tenant) throws InterruptedException {
    JudgedGateway gateway = sequence.gateway();
    JsonNode grant = gateway.insist("POST", "tenants/" + tenant + ":read", "{}");
    String authorization = "Bearer " + grant.required("access_token").asText();
    return Await.value(
        tenant + " is served",
        JudgedGateway.PATIENCE,
        () -> {
          Response page = gateway.send(authorization, "GET", HistoryActions.SCAN, "");
          if (page.status() != 200) {
            throw new IOException(page.text());
          }
          return HistoryActions.state(page.json());
        });
  }

  /** Restores over the current keys. One key is written once the restore is accepted, and stays. */
  void restoreInPlace(Target target) throws InterruptedException {
    JudgedGateway gateway = sequence.gateway();
    String what = "the restore in place of " + target;
    String key = ChainWriter.PREFIX + sequence.random.nextInt(8);
    String value = "during-restore-" + ++tenants;
    sequence.writer().pause();
    long sentMs = System.currentTimeMillis();
    Optional<JsonNode> started =
        gateway.admin(
            "POST",
            "backups/" + target.backup().id() + ":restore-in-place",
            target.body().put("target", "default").toString());
    if (started.isPresent()) {
      sequence.writer().write(key, value);
      Optional<JsonNode> job = gateway.awaitOk(started.get());
      Map<String, String> state = sequence.reads.current();
      if (job.isPresent()) {
        long reachedMs = reached(what, job.get(), target);
        judge.succeeded(
            Success.RESTORE_IN_PLACE,
            new Claim(what, List.of(sequence.history), state, reachedMs, reachedMs, Set.of(key)));
      }
      if (!value.equals(state.get(key))) {
        judge.violated(what + " has undone a write that followed its start");
      }
      sequence.history.replace(sentMs, System.currentTimeMillis(), state, Set.of(key));
    }
    sequence.writer().resume();
  }

  /** Restores into the current cluster, which is new; returns its keys after a success. */
  Optional<Map<String, String>> restoreCluster(Target target) throws InterruptedException {
    JudgedGateway gateway = sequence.gateway();
    String path = "backups/" + target.backup().id() + ":restore-cluster";
    Optional<JsonNode> started =
        gateway.admin(
            "POST",
            path,
            target
                .body()
                .put("at", target.at().isEmpty() ? "backup" : target.at())
                .put("take_over", false)
                .toString());
    Optional<JsonNode> job = started.isEmpty() ? started : gateway.awaitOk(started.get());
    if (job.isEmpty()) {
      return Optional.empty();
    }
    String what = "the cluster's restore of " + target;
    long reachedMs = reached(what, job.get(), target);
    Map<String, String> state = sequence.reads.current();
    judge.succeeded(
        Success.RESTORE_CLUSTER, Claim.at(what, List.of(sequence.history), state, reachedMs));
    return Optional.of(state);
  }
}
