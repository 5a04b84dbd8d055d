package io.quorate.storage.control.controller;

import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.RotateSigningKeyRequest;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.model.secret.SealedException;
import io.quorate.runtime.clock.ClusterTime;
import io.quorate.storage.cluster.catalog.CatalogContent;
import io.quorate.storage.cluster.catalog.SigningKeyPlan;
import io.quorate.storage.control.catalog.CatalogService;
import io.quorate.storage.data.group.Group;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rotates old signing keys and purges retired ones, every few seconds at the leader of {@code
 * meta}. All state is in the catalog, so the next leader continues. On the reconciler thread.
 */
final class SigningKeyRotator {
  private static final Logger LOG = LoggerFactory.getLogger(SigningKeyRotator.class);
  private static final long CHECK_INTERVAL_MS = 2_000;
  private static final long RETRY_MS = TimeUnit.MINUTES.toMillis(5);

  private final CatalogService catalogService;
  private final MasterKeySource masterKeys;
  private final PendingStep step = new PendingStep();
  private long nextCheckMs;

  SigningKeyRotator(CatalogService catalogService, MasterKeySource masterKeys) {
    this.catalogService = catalogService;
    this.masterKeys = masterKeys;
  }

  /** Whether a check is due; if so, schedules the next one. */
  boolean beginCheck(long nowMs) {
    // The next check is further away than any wait if the clock was set back.
    if (nowMs < nextCheckMs && nextCheckMs - nowMs <= RETRY_MS) {
      return false;
    }
    nextCheckMs = nowMs + CHECK_INTERVAL_MS;
    return true;
  }

  void tick(Group meta, CatalogContent catalog, ClusterTime time, long clonedAtMs) {
    long nowMs = time.nowMs();
    if (!step.isDone() || !beginCheck(nowMs)) {
      return;
    }
    try {
      SigningKeyPlan.plan(catalog, masterKeys.require(), time, clonedAtMs)
          .ifPresent(change -> step.begin(meta.propose(change), "updating signing keys"));
    } catch (SealedException e) {
      LOG.error("signing keys are left as they are: {}", e.getMessage());
      nextCheckMs = nowMs + RETRY_MS;
    }
    if (step.isDone() && SigningKeyPlan.isRotationDue(catalog, time.earliestMs())) {
      CatalogChange.Builder change =
          CatalogChange.newBuilder()
              .setRotateSigningKey(RotateSigningKeyRequest.getDefaultInstance());
      step.begin(catalogService.change(meta, change), "rotating the signing key");
    }
  }
}
