package io.quorate.storage.control.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.RotateSigningKeyRequest;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.model.secret.MasterKeys;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class SigningKeyGenerationTest {
  private static final CatalogChange ROTATION =
      CatalogChange.newBuilder()
          .setRotateSigningKey(RotateSigningKeyRequest.newBuilder().setRevokeOlder(true))
          .build();

  private final Queue<Runnable> worker = new ArrayDeque<>();
  private boolean canStartThreads = true;
  private final SigningKeyGeneration generation =
      new SigningKeyGeneration(
          task -> {
            if (!canStartThreads) {
              throw new OutOfMemoryError("unable to create native thread");
            }
            worker.add(task);
          },
          MasterKeySource.text(MasterKeys.newKey()));

  private CompletableFuture<CatalogChange> prepare(CatalogChange change) {
    return generation
        .prepare(change, other -> CompletableFuture.failedStage(new AssertionError(other)))
        .toCompletableFuture();
  }

  @Test
  void onlyAnotherRotationIsAffectedWhileAKeyIsGenerated() {
    CompletableFuture<CatalogChange> rotation = prepare(ROTATION);

    CatalogChange other = CatalogChange.getDefaultInstance();
    assertThat(prepare(other)).isCompletedWithValue(other);
    assertThat(prepare(ROTATION)).isCompletedWithValue(ROTATION);
    assertThat(rotation).isNotDone();

    worker.remove().run();
    RotateSigningKeyRequest prepared = rotation.join().getRotateSigningKey();
    assertThat(prepared.getKey().getSealedPrivateKey()).isNotEmpty();
    assertThat(prepared.getRevokeOlder()).isTrue();

    assertThat(prepare(ROTATION)).isNotDone();
    assertThat(worker).hasSize(1);
  }

  @Test
  void aThreadThatDoesNotStartBlocksNoLaterRotation() {
    canStartThreads = false;
    assertThat(prepare(ROTATION)).isCompletedExceptionally();

    canStartThreads = true;
    assertThat(prepare(ROTATION)).isNotDone();
    assertThat(worker).hasSize(1);
  }
}
