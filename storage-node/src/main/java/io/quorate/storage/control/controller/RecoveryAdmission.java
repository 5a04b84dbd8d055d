package io.quorate.storage.control.controller;

import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.WantedMembers;
import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.control.catalog.CatalogService;
import io.quorate.storage.control.job.membership.RejectedRecovery;
import io.quorate.storage.platform.clock.MonotonicClock;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Rejects the recovery of a group that works, at the leader of {@code meta}, before a job exists.
 * The gateway that has planned it may reach fewer nodes. Thread-safe.
 */
public record RecoveryAdmission(QuorumProbe probe, long electionTimeoutMs)
    implements CatalogService.Preparation {
  /** Leaves time for a last round within the gateway's timeout. */
  private static final long MAX_WAIT_MS = 6_000;

  private static final long PAUSE_MS = 100;

  @Override
  public CompletionStage<CatalogChange> prepare(
      CatalogChange change, Function<CatalogChange, CompletionStage<CatalogChanged>> submit) {
    CompletionStage<CatalogChange> admitted = CompletableFuture.completedStage(change);
    long untilMs =
        MonotonicClock.nowMs() + Math.min(MAX_WAIT_MS, QuorumProbe.lingeringMs(electionTimeoutMs));
    for (WantedMembers step : change.getChangeMembers().getStepsList()) {
      if (!step.getSurvivor().isEmpty()) {
        admitted =
            admitted
                .thenCompose(same -> requireLost(step.getGroupId(), untilMs))
                .thenApply(lost -> change);
      }
    }
    return admitted;
  }

  private CompletionStage<Void> requireLost(String groupId, long untilMs) {
    return probe
        .fromHere(groupId)
        .thenCompose(evidence -> {
          if (evidence.isEmpty()) {
            return CompletableFuture.completedStage(null);
          }
          if (MonotonicClock.nowMs() >= untilMs) {
            throw ErrorCode.CONFLICT.error(RejectedRecovery.message(groupId, evidence.get()));
          }
          return CompletableFuture.runAsync(
                  () -> {}, CompletableFuture.delayedExecutor(PAUSE_MS, TimeUnit.MILLISECONDS))
              .thenCompose(paused -> requireLost(groupId, untilMs));
        });
  }
}
