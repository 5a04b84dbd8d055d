package io.quorate.storage.control.controller;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A survivor's check that its group has lost its quorum. One round without evidence of a quorum
 * confirms the loss. Evidence refutes it only if it lasts, since replicas name their leader for a
 * while after its death. On the reconciler thread.
 */
final class LossCheck {
  /** The group may have come back since an older round ended. */
  private static final long MAX_AGE_MS = 2_000;

  private record Round(long beganAtMs, long endedAtMs, Optional<String> evidence) {}

  private final QuorumProbe probe;
  private final String groupId;
  private final long lingeringMs;
  private final LongSupplier monotonicMs;
  private @Nullable CompletableFuture<Round> pending;
  private @Nullable Long evidenceSinceMs;
  private Optional<String> refutation = Optional.empty();

  LossCheck(QuorumProbe probe, String groupId, long electionTimeoutMs, LongSupplier monotonicMs) {
    this.probe = probe;
    this.groupId = groupId;
    this.lingeringMs = QuorumProbe.lingeringMs(electionTimeoutMs);
    this.monotonicMs = monotonicMs;
  }

  /**
   * Begins or completes a round. If it returns true, the survivor may act, but only in this tick.
   */
  boolean confirmsLoss() {
    if (pending == null) {
      long beganAtMs = monotonicMs.getAsLong();
      pending =
          probe
              .withWitnesses(groupId)
              .thenApply(evidence -> new Round(beganAtMs, monotonicMs.getAsLong(), evidence));
    }
    if (!pending.isDone()) {
      return false;
    }
    CompletableFuture<Round> ended = pending;
    pending = null;
    Round round = ended.join();
    if (round.evidence().isEmpty()) {
      evidenceSinceMs = null;
      refutation = Optional.empty();
      return monotonicMs.getAsLong() - round.endedAtMs() < MAX_AGE_MS;
    }
    if (evidenceSinceMs == null) {
      evidenceSinceMs = round.beganAtMs();
    } else if (round.beganAtMs() - evidenceSinceMs >= lingeringMs) {
      refutation = round.evidence();
    }
    return false;
  }

  /** The lasting evidence that the group works. */
  Optional<String> refutation() {
    return refutation;
  }
}
