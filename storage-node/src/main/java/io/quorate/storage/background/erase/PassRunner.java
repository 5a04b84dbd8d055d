package io.quorate.storage.background.erase;

import io.quorate.internal.v1.ErasureReport;
import io.quorate.storage.data.apply.state.ErasureState;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.replica.Replicas;
import io.quorate.storage.platform.clock.MonotonicClock;
import io.quorate.storage.platform.file.UncheckedIo;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the passes of a node's replicas in their {@link PassTurns}, and then rewrites the shared
 * log. A pass that fails or waits does not delay the others. One thread calls {@link #tick}.
 */
final class PassRunner {
  private static final Logger LOG = LoggerFactory.getLogger(PassRunner.class);

  /** A pass that has waited for the same reason at so many attempts gives up its turn. */
  static final int MAX_WAITS_IN_TURN = 10;

  private final Replicas replicas;
  private final ErasureLedger ledger;
  private final ErasureTimes times;
  private final Eraser.Host host;
  private final PassTurns turns;
  private final Map<Group, ErasurePass> passes = new HashMap<>();
  private final Map<String, Obstacle> obstacles = new ConcurrentHashMap<>();

  /**
   * @param waits the attempts in a row that have met it; a failure counts as the most
   */
  private record Obstacle(String reason, long retryAtMs, int waits) {}

  PassRunner(Replicas replicas, ErasureLedger ledger, ErasureTimes times, Eraser.Host host) {
    this.replicas = replicas;
    this.ledger = ledger;
    this.times = times;
    this.host = host;
    this.turns = new PassTurns(ledger, times, host);
  }

  /** For any thread. */
  ErasureReport report() {
    return turns.report(replicas.serving());
  }

  /** Why a group's pass has not ended; for any thread. */
  String obstacle(String groupId) {
    Optional<String> awaited = turns.awaitedNode(groupId);
    if (awaited.isPresent()) {
      return "it waits for the erasure on node " + awaited.get();
    }
    Obstacle known = obstacles.getOrDefault(groupId, obstacles.get(ErasureLedger.FORMER_REPLICAS));
    return known == null ? "the files are still being rewritten" : known.reason();
  }

  void tick() {
    replicas.serving().forEach(this::restartIfUndone);
    List<Group> due =
        replicas.serving().filter(group -> ledger.of(group.groupId()).needsPass()).toList();
    passes.keySet().retainAll(due);
    obstacles.keySet().retainAll(ledger.all().keySet());
    turns.retain(due.stream().map(Group::groupId).collect(Collectors.toSet()));
    turns.acquire(due.stream().filter(group -> !isPausing(group.groupId())).toList());
    List<Group> running = due.stream().filter(group -> turns.isHeld(group.groupId())).toList();
    for (Group group : running) {
      attempt(group.groupId(), () -> proceed(group));
    }
    ErasureProgress former = ledger.of(ErasureLedger.FORMER_REPLICAS);
    boolean isLogDue =
        passes.values().stream().anyMatch(ErasurePass::awaitsLogRewrite)
            || former.passAgeMs() >= times.coalesceMs();
    if (isLogDue && attempt(ErasureLedger.FORMER_REPLICAS, this::rewriteLog)) {
      ledger.update(ErasureLedger.FORMER_REPLICAS, known -> known.erased(former.round()));
      passes.values().forEach(ErasurePass::logRewritten);
      ledger.save();
    }
    due.forEach(this::finishIfComplete);
    running.stream().filter(group -> turns.isHeld(group.groupId())).forEach(this::checkProgress);
  }

  private void checkProgress(Group group) {
    ErasurePass pass = passes.get(group);
    // Without an obstacle of its own, the pass waits for a rewrite of the log that has failed.
    Obstacle own = obstacles.get(group.groupId());
    if (own != null
        && (own.waits() < MAX_WAITS_IN_TURN || (pass != null && pass.awaitsSnapshot()))) {
      turns.resume(group.groupId());
    } else {
      turns.stall(group.groupId());
    }
  }

  /** A snapshot from a leader that has not made its own pass brings the purged data back. */
  private void restartIfUndone(Group group) {
    if (group.machine().saver().erasure().pollLoadedPurgedData()) {
      passes.remove(group);
      ledger.update(group.groupId(), known -> known.erased(0));
      ledger.save();
    }
  }

  private Optional<String> proceed(Group group) throws IOException {
    long lastRound = ledger.of(group.groupId()).round();
    passes.computeIfPresent(
        group, (same, old) -> old.round() < lastRound && old.isReplaceable() ? null : old);
    ErasurePass pass = passes.get(group);
    if (pass == null) {
      ErasureState state = RoundProposer.stateOf(group).orElse(ErasureState.INITIAL);
      // The ledger outlasts a store that is lost or rolled back.
      if (state.finishedIndex() == 0 || state.finishedIndex() < lastRound) {
        return Optional.of("the replica has not caught up with its group");
      }
      pass = new ErasurePass(group, state, host);
      passes.put(group, pass);
    }
    // The snapshots that other passes have requested will need their space too.
    long reservedBytes = passes.values().stream().mapToLong(ErasurePass::pendingBytes).sum();
    return pass.proceed(host.freeBytes() - reservedBytes);
  }

  private Optional<String> rewriteLog() {
    host.rewriteLog();
    return Optional.empty();
  }

  private void finishIfComplete(Group group) {
    restartIfUndone(group);
    ErasurePass pass = passes.get(group);
    if (pass == null || !pass.isComplete()) {
      return;
    }
    passes.remove(group);
    long round = pass.round();
    if (replicas.serving(group.groupId()).equals(Optional.of(group))) {
      ledger.update(group.groupId(), known -> known.erased(round));
      ledger.save();
      LOG.info("purged data erased group={} index={}", group.groupId(), round);
    }
    turns.release(group.groupId());
  }

  private boolean isPausing(String groupId) {
    Obstacle last = obstacles.get(groupId);
    return last != null && MonotonicClock.nowMs() < last.retryAtMs();
  }

  /** Runs work that returns why it must wait, and returns whether it is done. */
  private boolean attempt(String groupId, UncheckedIo.Call<Optional<String>> work) {
    if (isPausing(groupId)) {
      return false;
    }
    try {
      Optional<String> wait = host.freeBytes() == 0 ? Optional.of("the disk is full") : work.run();
      wait.ifPresentOrElse(reason -> recordWait(groupId, reason), () -> obstacles.remove(groupId));
      return wait.isEmpty();
    } catch (IOException | RuntimeException e) {
      Throwable cause = e instanceof CompletionException && e.getCause() != null ? e.getCause() : e;
      String reason = Objects.requireNonNullElse(cause.getMessage(), cause.toString());
      LOG.warn("erasure failed, retrying group={} error={}", groupId, reason);
      LOG.debug("erasure failed", e);
      obstacles.put(
          groupId,
          new Obstacle(reason, MonotonicClock.nowMs() + times.pauseMs(), MAX_WAITS_IN_TURN));
      return false;
    }
  }

  private void recordWait(String groupId, String reason) {
    Obstacle last = obstacles.get(groupId);
    int waits = last != null && last.reason().equals(reason) ? last.waits() + 1 : 1;
    obstacles.put(
        groupId, new Obstacle(reason, MonotonicClock.nowMs(), Math.min(waits, MAX_WAITS_IN_TURN)));
  }
}
