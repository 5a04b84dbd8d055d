package io.quorate.system.fault.recovery;

import static io.quorate.system.fault.recovery.RecoveryPlan.pick;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.model.secret.MasterKeys;
import io.quorate.system.fault.planted.agent.Plant;
import io.quorate.system.fault.recovery.BackupActions.Backup;
import io.quorate.system.fault.recovery.BackupActions.Target;
import io.quorate.system.fault.recovery.RecoveryJudge.Success;
import io.quorate.system.harness.Distribution;
import io.quorate.system.harness.http.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * Runs one {@link RecoveryPlan} on a cluster and a store of its own. The seed decides the steps and
 * their choices, but not the timing of the processes. For one thread.
 */
final class RecoverySequence implements AutoCloseable {
  private static final int ATTEMPTS = 3;

  final TenantHistory history = new TenantHistory();
  final RecoveryJudge judge = new RecoveryJudge(history);
  final Random random;
  final RecoveryCluster.Site site;
  final BackupActions backups;
  final HistoryActions reads;

  private final List<TenantHistory> histories = new ArrayList<>(List.of(history));
  private final ChainWriter writer;
  private RecoveryCluster cluster;
  private int replacements;

  /** When the current round began. */
  private long roundMs;

  /** Starts the cluster, whose nodes may have a planted bug. */
  RecoverySequence(long seed, Optional<Plant> bug) throws IOException, InterruptedException {
    String name = "recovery-" + seed;
    Path home = Distribution.find().workDirectory(name + "-store");
    Distribution.deleteTree(home);
    Path store = Files.createDirectories(home.resolve("backups"));
    Path key = Files.writeString(home.resolve("backup.key"), MasterKeys.newKey());
    this.site = new RecoveryCluster.Site(name, store, key, bug);
    this.random = new Random(seed);
    this.backups = new BackupActions(this);
    this.reads = new HistoryActions(this);
    this.cluster = RecoveryCluster.start(site, "0", Optional.empty(), judge);
    this.writer = new ChainWriter("w", cluster.gateway, history, judge, judge.numbers(), seed);
  }

  static void say(String text) {
    System.out.println(Instant.ofEpochMilli(System.currentTimeMillis()) + " " + text);
  }

  /** The time that a result must state. */
  static long millis(JsonNode result, String member) {
    if (!result.hasNonNull(member)) {
      throw new AssertionError("a result does not state its time as " + member + ": " + result);
    }
    return Instant.parse(result.get(member).asText()).toEpochMilli();
  }

  void run(RecoveryPlan plan) throws IOException, InterruptedException {
    writer.resume();
    writer.awaitWrites(40);
    requireBackup();
    gateway().insist("PUT", "backup-schedules/default", "{\"cron\":\"* * * * *\",\"keep\":1}");
    RecoveryFaults faults = new RecoveryFaults(this);
    for (RecoveryPlan.Round round : plan.rounds()) {
      startMove().finish();
      roundMs = System.currentTimeMillis();
      writer.awaitWrites(40);
      say("fault " + round.fault());
      faults.inject(round.fault());
      writer.awaitWrites(60);
      for (RecoveryPlan.Action action : round.actions()) {
        say("action " + action);
        perform(action);
      }
      reads.checkCurrent();
      audit();
      if (!judge.violations().isEmpty() && site.bug().isPresent()) {
        // The bug is found, and the remaining rounds would only take time.
        return;
      }
    }
    say("the cluster is healthy again");
    requireEverythingWorks();
    audit();
    writer.pause();
    if (site.bug().isEmpty()) {
      new StalledUndo(this).run();
    }
  }

  private void perform(RecoveryPlan.Action action) throws IOException, InterruptedException {
    switch (action) {
      case BACK_UP -> backups.backUp(pick(List.of("default", "system"), random));
      case RESTORE -> backups.restore(Target.plain(pick(backups.backups(), random)));
      case RESTORE_AT -> backups.restore(targetAt(recentMs()));
      case RESTORE_LATEST -> backups.restore(Target.latest(pick(backups.backups(), random)));
      case RESTORE_IN_PLACE -> backups.restoreInPlace(anyTarget());
      case REVERT -> reads.revertTo(recentMs());
      case SCAN_BEFORE -> {
        for (int i = 0; i < 5; i++) {
          reads.scanAt(recentMs());
        }
      }
      case SNAPSHOT_SCAN -> {
        for (int i = 0; i < 20; i++) {
          reads.scanSnapshot();
        }
      }
    }
  }

  /** Starts to move some shards. A move may fail after a fault, but must not change any key. */
  BackupActions.Pending startMove() throws InterruptedException {
    int first = random.nextInt(12);
    String body =
        Json.object()
            .put("to", pick(RecoveryCluster.DATA_GROUPS, random))
            .put("shards", first + "-" + Math.min(15, first + 4 + random.nextInt(8)))
            .toString();
    JudgedGateway gateway = gateway();
    Optional<JsonNode> job =
        gateway
            .admin("POST", "tenants/default:move", body)
            .filter(plan -> plan.hasNonNull("job"))
            .map(plan -> plan.get("job"));
    return () -> {
      if (job.isPresent()) {
        gateway
            .awaitOk(job.get())
            .ifPresent(ended -> say("moved: " + ended.path("description").asText()));
      }
    };
  }

  Backup requireBackup() throws InterruptedException {
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      backups.awaitNoBackup();
      Optional<Backup> backup = backups.backUp("default");
      if (backup.isPresent()) {
        return backup.get();
      }
    }
    throw new AssertionError("a healthy cluster makes no backup");
  }

  /** After the faults, a refusal is no longer acceptable for a new backup and the time since. */
  private void requireEverythingWorks() throws InterruptedException {
    Backup backup = requireBackup();
    for (String group : RecoveryCluster.DATA_GROUPS) {
      JsonNode plan =
          gateway()
              .insist(
                  "POST",
                  "tenants/default:move",
                  Json.object()
                      .put("to", group)
                      .put("shards", group.equals("g1") ? "0-15" : "8-15")
                      .toString());
      if (plan.hasNonNull("job") && gateway().awaitOk(plan.get("job")).isEmpty()) {
        judge.violated("a healthy cluster can't move shards to " + group);
      }
    }
    writer.awaitWrites(20);
    long ms = System.currentTimeMillis();
    require(Success.RESTORE, () -> backups.restore(Target.plain(backup)));
    require(Success.RESTORE_AT, () -> backups.restore(Target.at(backup, ms)));
    require(Success.SCAN_BEFORE, () -> reads.scanAt(ms));
  }

  private void require(Success kind, BackupActions.Pending operation) throws InterruptedException {
    int before = judge.count(kind);
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      operation.finish();
      if (judge.count(kind) > before) {
        return;
      }
      // The archive may lag by one interval, so an earlier retry would be rejected again.
      Thread.sleep(RecoveryCluster.ARCHIVE_INTERVAL_MS);
    }
    judge.violated("a healthy cluster rejects " + kind + " for a time after the last fault");
  }

  /** A recent time that a working archive has reached. */
  long archivedMs() {
    return System.currentTimeMillis() - RecoveryCluster.ARCHIVE_INTERVAL_MS - 1_000;
  }

  /** Mostly a time around the last fault; otherwise any since the first backup. */
  private long recentMs() {
    long fromMs = random.nextInt(4) == 0 ? backups.backups().get(0).stateMs() : roundMs;
    return fromMs + (long) (random.nextDouble() * Math.max(0, archivedMs() - fromMs));
  }

  private Target targetAt(long ms) {
    List<Backup> earlier = backups.backups().stream().filter(b -> b.stateMs() <= ms).toList();
    return Target.at(pick(earlier.isEmpty() ? backups.backups() : earlier, random), ms);
  }

  Target anyTarget() {
    Target plain = Target.plain(pick(backups.backups(), random));
    return random.nextBoolean() ? plain : targetAt(recentMs());
  }

  void audit() throws IOException, InterruptedException {
    new StoreAudit(this).run();
  }

  /** Destroys all machines, and starts an empty cluster with the same store. */
  void replaceCluster() throws IOException, InterruptedException {
    RecoveryCluster lost = cluster;
    lost.killAll();
    cluster = RecoveryCluster.start(site, "" + ++replacements, Optional.of(lost), judge);
    lost.discard();
    lost.close();
    writer.moveTo(cluster.gateway);
  }

  TenantHistory forkHistory() {
    TenantHistory fork = history.fork();
    histories.add(fork);
    return fork;
  }

  /** The cluster's own history, and then those of its clones. */
  List<TenantHistory> allHistories() {
    return List.copyOf(histories);
  }

  RecoveryCluster cluster() {
    return cluster;
  }

  JudgedGateway gateway() {
    return cluster.gateway;
  }

  ChainWriter writer() {
    return writer;
  }

  /** Deletes the disks and their images; the logs and the store stay. */
  void discard() throws IOException, InterruptedException {
    cluster.discard();
    Distribution.deleteTree(Distribution.find().workDirectory(site.name() + "-image"));
  }

  @Override
  public void close() {
    writer.close();
    cluster.close();
  }
}
