package io.quorate.storage.control.catalog;

import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.SecretsEvent;
import io.quorate.internal.v1.SecretsStage;
import io.quorate.internal.v1.SigningKeyRecord;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.storage.cluster.catalog.SigningKeys;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Generates and encrypts the signing keys of a job that replaces the secrets. Unlike {@link
 * SigningKeyGeneration}, it does not yield to a rotation in progress. Thread-safe.
 */
public record ReplacementKeyGeneration(Executor worker, MasterKeySource masterKeys)
    implements CatalogService.Preparation {

  @Override
  public CompletionStage<CatalogChange> prepare(
      CatalogChange change, Function<CatalogChange, CompletionStage<CatalogChanged>> submit) {
    SecretsEvent event = change.getAdvanceJob().getSecrets();
    boolean needsKey =
        change.hasRotateSecrets()
            || change.getDryRun().hasRotateSecrets()
            || (event.getNextStage() && event.getStage().getKeys() == SecretsStage.Phase.USE);
    CompletionStage<CatalogChange> given = CompletableFuture.completedStage(change);
    return needsKey ? given.thenApplyAsync(this::withKey, worker) : given;
  }

  private CatalogChange withKey(CatalogChange change) {
    SigningKeyRecord key = SigningKeys.generate(0, masterKeys.require());
    CatalogChange.Builder prepared = change.toBuilder();
    if (change.hasAdvanceJob()) {
      prepared.getAdvanceJobBuilder().getSecretsBuilder().setKey(key);
    } else {
      (change.hasDryRun() ? prepared.getDryRunBuilder() : prepared)
          .getRotateSecretsBuilder()
          .setKey(key);
    }
    return prepared.build();
  }
}
