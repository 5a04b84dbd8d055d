package io.quorate.storage.control.catalog;

import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.storage.cluster.catalog.SigningKeys;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/**
 * Generates the key of a rotation before the change is queued. The search for primes can take
 * seconds, and sign-ins would wait behind it in the queue. Thread-safe.
 */
public final class SigningKeyGeneration implements CatalogService.Preparation {
  private final Executor worker;
  private final MasterKeySource masterKeys;
  private final AtomicBoolean isGenerating = new AtomicBoolean();

  /** Creates a preparation that gives the worker one task at a time. */
  public SigningKeyGeneration(Executor worker, MasterKeySource masterKeys) {
    this.masterKeys = masterKeys;
    this.worker = worker;
  }

  @Override
  public CompletionStage<CatalogChange> prepare(
      CatalogChange change, Function<CatalogChange, CompletionStage<CatalogChanged>> submit) {
    if (!change.hasRotateSigningKey()) {
      return CompletableFuture.completedStage(change);
    }
    if (isGenerating.getAndSet(true)) {
      // The decision rejects a rotation without a key, and writes that to the audit log.
      CatalogChange.Builder withoutKey = change.toBuilder();
      withoutKey.getRotateSigningKeyBuilder().clearKey();
      return CompletableFuture.completedStage(withoutKey.build());
    }
    // Unlike supplyAsync, this also completes if the worker rejects the task.
    return CompletableFuture.completedStage(change)
        .thenApplyAsync(this::withKey, worker)
        .whenComplete((prepared, error) -> isGenerating.set(false));
  }

  /** The decision sets the key's times. */
  private CatalogChange withKey(CatalogChange change) {
    CatalogChange.Builder prepared = change.toBuilder();
    prepared.getRotateSigningKeyBuilder().setKey(SigningKeys.generate(0, masterKeys.require()));
    return prepared.build();
  }
}
