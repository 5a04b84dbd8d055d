package io.quorate.system.fault.recovery;

import static io.quorate.system.fault.recovery.RecoveryCluster.DATA_GROUPS;
import static io.quorate.system.fault.recovery.RecoveryPlan.pick;
import static io.quorate.system.fault.recovery.RecoverySequence.say;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.system.fault.recovery.BackupActions.Backup;
import io.quorate.system.fault.recovery.BackupActions.Pending;
import io.quorate.system.fault.recovery.BackupActions.Target;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/**
 * The faults of a sequence, each with the remedy that the manual gives. Each begins and ends with a
 * cluster that serves and a writer that runs. For one thread.
 */
final class RecoveryFaults {
  /** Enough writes to reach both groups and to take each lock. */
  private static final int SOME_WRITES = 60;

  private final RecoverySequence sequence;
  private final BackupActions backups;
  private final ChainWriter writer;
  private final Random random;

  RecoveryFaults(RecoverySequence sequence) {
    this.sequence = sequence;
    this.backups = sequence.backups;
    this.writer = sequence.writer();
    this.random = sequence.random;
  }

  void inject(RecoveryPlan.Fault fault) throws IOException, InterruptedException {
    switch (fault) {
      case KILL -> kill();
      case PAUSE -> pause();
      case TRANSFER -> transfer();
      case RESTART_ALL -> restartAll(false);
      case KILL_ALL -> restartAll(true);
      case ROLL_BACK_ONE_DISK -> rollBackOneDisk();
      case UNMOUNT_STORE -> unmountStore();
      case ROLL_BACK_ALL_DISKS -> rollBackAllDisks();
      case CLONE -> runClone();
      case LOSE_QUORUM -> loseQuorum();
      case LOSE_CLUSTER -> loseCluster();
    }
    cluster().awaitReplicated();
  }

  private RecoveryCluster cluster() {
    return sequence.cluster();
  }

  private String anyGroup() {
    return pick(List.of("meta", "g1", "g2"), random);
  }

  /** Starts a move and another job for the fault to interrupt. */
  private Pending startJob() throws InterruptedException {
    Pending move = sequence.startMove();
    Pending job =
        random.nextBoolean()
            ? backups.startBackup("default")
            : backups.startRestore(sequence.anyTarget(), sequence.history);
    // The fault hits the job at a random point, or after its end.
    Thread.sleep(random.nextInt(500));
    return () -> {
      job.finish();
      move.finish();
    };
  }

  private void kill() throws IOException, InterruptedException {
    ServerProcess node = cluster().leader(anyGroup());
    Pending job = startJob();
    node.kill();
    if (random.nextBoolean()) {
      cluster().loseStores(node);
    }
    node.restart();
    job.finish();
  }

  /** Pauses a leader until it is replaced, and then makes it lead again with what it missed. */
  private void pause() throws IOException, InterruptedException {
    String group = anyGroup();
    ServerProcess node = cluster().leader(group);
    Pending job = startJob();
    node.suspend();
    Thread.sleep(3 * RecoveryCluster.ELECTION_TIMEOUT_MS);
    node.resume();
    job.finish();
    cluster().awaitReplicated();
    String body = "{\"target\":\"" + node.id() + "\"}";
    sequence.gateway().admin("POST", "groups/" + group + "/leader:transfer", body);
  }

  private void transfer() throws InterruptedException {
    Pending job = startJob();
    for (int i = 0; i < 3; i++) {
      sequence.gateway().admin("POST", "groups/" + anyGroup() + "/leader:transfer", "{}");
      writer.awaitWrites(random.nextInt(SOME_WRITES / 2));
    }
    job.finish();
  }

  private void restartAll(boolean isCrash) throws IOException, InterruptedException {
    Pending job = startJob();
    if (isCrash) {
      cluster().nodes().forEach(ServerProcess::killAtOnce);
    }
    for (ServerProcess node : cluster().nodes()) {
      node.terminate();
    }
    for (ServerProcess node : cluster().nodes()) {
      node.restart();
    }
    job.finish();
  }

  private void rollBackOneDisk() throws IOException, InterruptedException {
    Path image = cluster().image();
    writer.awaitWrites(SOME_WRITES);
    ServerProcess node = cluster().leader(anyGroup());
    // Raft survives a lost disk only if the other two replicas have what this one acknowledged.
    writer.pause();
    cluster().awaitReplicated();
    node.kill();
    writer.resume();
    cluster().rollBack(node, image);
    node.restart();
  }

  /** In half of the cases, the store is missing until the schedule has run with its retention. */
  private void unmountStore() throws IOException, InterruptedException {
    boolean spansSchedule = random.nextBoolean();
    if (spansSchedule) {
      awaitScheduledBackups(1);
      sequence.audit();
    }
    // A leader of data that does not lead meta writes parts that the manifest's writer can't see.
    String group = pick(DATA_GROUPS, random);
    if (cluster().leader(group).equals(cluster().leader("meta")) && random.nextInt(4) > 0) {
      sequence.gateway().admin("POST", "groups/" + group + "/leader:transfer", "{}");
    }
    ServerProcess node = cluster().leader(group);
    say("unmounting the store of " + node.id());
    cluster().unmount(node);
    Pending backup = backups.startBackup("default");
    writer.awaitWrites(2 * SOME_WRITES);
    if (spansSchedule) {
      awaitScheduledBackups(scheduledJobs() + 1);
      writer.awaitWrites(2 * SOME_WRITES);
    }
    cluster().remount(node);
    backup.finish();
  }

  private int scheduledJobs() throws InterruptedException {
    int count = 0;
    for (JsonNode job : sequence.gateway().insist("GET", "jobs", "").required("items")) {
      boolean isBackup = job.required("target").asText().startsWith("backup/");
      count += isBackup && !job.required("subject").asText().contains("admin") ? 1 : 0;
    }
    return count;
  }

  /** Waits until the schedule has started this many backups. */
  private void awaitScheduledBackups(int count) throws InterruptedException {
    Await.until("the schedule runs", JudgedGateway.PATIENCE, this::scheduledJobs, n -> n >= count);
    writer.awaitWrites(SOME_WRITES);
  }

  /** Writes, archives and backs up states that are about to be lost. */
  private void writeDoomedStates() throws InterruptedException {
    writer.resume();
    writer.awaitWrites(SOME_WRITES);
    sequence.startMove().finish();
    backups.backUp("default");
    writer.awaitWrites(2 * SOME_WRITES);
    writer.pause();
  }

  /** The cluster must be back at an earlier state, which is its current one from now on. */
  private void continueFrom(long forkMs, long lostMs) throws InterruptedException {
    Map<String, String> state = sequence.reads.current();
    sequence.judge.observed(
        Claim.at("the recovered state", List.of(sequence.history), state, forkMs));
    sequence.history.replace(lostMs, System.currentTimeMillis(), state, Set.of());
    writer.resume();
  }

  /** The operator notices late, so the cluster first writes and backs up under used numbers. */
  private void rollBackAllDisks() throws IOException, InterruptedException {
    Backup beforeFork = sequence.requireBackup();
    writer.pause();
    long forkMs = System.currentTimeMillis();
    // The image has this move at a random phase, and the cluster continues it a second time.
    Pending move = sequence.startMove();
    Path image = cluster().image();
    move.finish();
    writeDoomedStates();
    long lostMs = System.currentTimeMillis();
    cluster().killAll();
    for (ServerProcess node : cluster().nodes()) {
      cluster().rollBack(node, image);
      node.restart();
    }
    cluster().restartGateway();
    sequence.judge.numbers().allowRepeats(true);
    continueFrom(forkMs, lostMs);
    writer.awaitWrites(SOME_WRITES);
    backups.backUp("default");
    // Passing the lost revisions makes the two histories hard to tell apart.
    writer.awaitWrites(3 * SOME_WRITES);
    backups.restore(Target.at(beforeFork, sequence.archivedMs()));
    writer.pause();
    JsonNode raise = sequence.gateway().insist("POST", "cluster:raise-revisions", "{}");
    if (sequence.gateway().awaitOk(raise).isEmpty()) {
      throw new AssertionError("the revisions can't be raised");
    }
    sequence.judge.numbers().allowRepeats(false);
    writer.resume();
  }

  /** A copy of the cluster runs beside it for a while, with the same store and schedule. */
  private void runClone() throws IOException, InterruptedException {
    Backup beforeFork = sequence.requireBackup();
    writer.pause();
    Path image = cluster().image();
    TenantHistory history = sequence.forkHistory();
    writer.resume();
    String name = "clone" + sequence.allHistories().size();
    try (RecoveryCluster clone =
            RecoveryCluster.startClone(sequence.site, name, image, sequence.judge);
        ChainWriter other =
            new ChainWriter(
                name + "-",
                clone.gateway,
                history,
                sequence.judge,
                new IssuedNumbers(),
                random.nextLong())) {
      other.resume();
      other.awaitWrites(SOME_WRITES);
      long sentMs = System.currentTimeMillis();
      Optional<JsonNode> started = clone.gateway.admin("POST", "backups?tenant=default", "");
      backups.backUp("default");
      Optional<Backup> cloned =
          started.isEmpty()
              ? Optional.empty()
              : backups.finishBackup(clone.gateway, started.get(), sentMs);
      other.awaitWrites(2 * SOME_WRITES);
      backups.restore(Target.at(beforeFork, sequence.archivedMs()));
      if (cloned.isPresent()) {
        backups.startRestore(Target.latest(cloned.get()), history).finish();
      }
      other.pause();
      clone.discard();
    }
  }

  /**
   * The survivor has missed the last writes of the other two, and possibly a part of a transfer.
   */
  private void loseQuorum() throws IOException, InterruptedException {
    ServerProcess survivor = pick(cluster().nodes(), random);
    List<ServerProcess> others =
        cluster().nodes().stream().filter(n -> !n.equals(survivor)).toList();
    writer.pause();
    long forkMs = System.currentTimeMillis();
    cluster().awaitReplicated();
    // The survivor misses the end of this move, at another point in each of its groups.
    Map<String, String> before = sequence.history.current();
    writer.resumeTransfers();
    Pending move = sequence.startMove();
    Thread.sleep(random.nextInt(150));
    survivor.kill();
    long killedMs = System.currentTimeMillis();
    writer.pause();
    move.finish();
    writeDoomedStates();
    long lostMs = System.currentTimeMillis();
    for (ServerProcess node : others) {
      cluster().lose(node);
    }
    cluster().recoverMeta(survivor);
    survivor.restart();
    JudgedGateway gateway = sequence.gateway();
    List<String> warnings = new ArrayList<>();
    for (String group : DATA_GROUPS) {
      JsonNode job = gateway.insist("POST", "groups/" + group + ":recover", "{}").required("job");
      sequence.judge.numbers().issued("the job id", job.required("job_id").asLong());
      JsonNode ended =
          gateway
              .awaitOk(job)
              .orElseThrow(() -> new AssertionError("the recovery of " + group + " has failed"));
      warnings.add(ended.path("warning").asText(""));
    }
    for (ServerProcess node : others) {
      gateway.admin("DELETE", "nodes/" + node.id(), "");
    }
    Map<String, String> state = sequence.reads.current();
    sequence.judge.recovered(before, state, forkMs, killedMs, warnings);
    sequence.history.replace(lostMs, System.currentTimeMillis(), state, Set.of());
    writer.resume();
  }

  private void loseCluster() throws IOException, InterruptedException {
    Backup backup =
        backups.backUp("system").orElseThrow(() -> new AssertionError("no backup of the cluster"));
    sequence.startMove().finish();
    writer.awaitWrites(3 * SOME_WRITES);
    writer.pause();
    long lostMs = System.currentTimeMillis();
    Target wanted =
        pick(
            List.of(
                Target.plain(backup),
                Target.latest(backup),
                Target.at(backup, random.nextLong(backup.stateMs(), lostMs))),
            random);
    sequence.replaceCluster();
    Optional<Map<String, String>> state = backups.restoreCluster(wanted);
    if (state.isEmpty()) {
      state = backups.restoreCluster(Target.plain(backup));
    }
    Map<String, String> restored =
        state.orElseThrow(() -> new AssertionError("the cluster can't be restored"));
    sequence.history.replace(lostMs, System.currentTimeMillis(), restored, ChainWriter.KEYS);
    writer.resume();
  }
}
