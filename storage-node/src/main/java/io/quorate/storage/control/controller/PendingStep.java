package io.quorate.storage.control.controller;

import io.quorate.storage.data.command.CommandResult;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The one change in flight that a group's leader has initiated itself. A failure is logged, and the
 * next tick plans again. On the reconciler thread.
 */
final class PendingStep {
  private static final Logger LOG = LoggerFactory.getLogger(PendingStep.class);

  private CompletableFuture<?> pending = CompletableFuture.completedFuture(null);

  boolean isDone() {
    return pending.isDone();
  }

  /**
   * Tracks a change that was just started.
   *
   * @param what describes it in the log
   */
  void begin(CompletionStage<?> change, String what) {
    pending =
        change
            .handle((result, error) -> {
              if (error != null) {
                LOG.warn("{} failed or has an unknown outcome, planning again", what, error);
              } else if (result instanceof CommandResult.GuardFailed) {
                LOG.info("{}: another leader was first", what);
              } else {
                LOG.info("{} done", what);
              }
              return null;
            })
            .toCompletableFuture();
  }
}
