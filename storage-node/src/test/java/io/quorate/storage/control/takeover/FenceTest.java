package io.quorate.storage.control.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.Takeover;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FenceTest {
  private static final Takeover FIRST =
      Takeover.newBuilder().setClusterId("a").setSuccessorId("b").setAtMs(7).setKeyId("k").build();

  private final Fence fence = new Fence(List.of(), () -> 0);

  @Test
  void aStartingNodeAsksForARetryUntilItHasCheckedTheStore() {
    assertThat(fence.refusal()).extracting(Outcome.Refused::code).isEqualTo(ErrorCode.UNAVAILABLE);

    fence.checked();

    assertThat(fence.refusal()).isNull();
  }

  @Test
  void anUndoDoesNotCoverALaterAttemptOfTheSameSuccessor() {
    fence.follow(List.of(FIRST.toBuilder().setUndone(true).build()));
    fence.add(FIRST);
    assertThat(fence.isReplaced()).isFalse();

    fence.add(FIRST.toBuilder().setAtMs(8).build());

    assertThat(fence.isReplaced()).isTrue();
  }

  @Test
  void aTakeoverThatTheLeaderHasRejectedDoesNotReturn() {
    fence.add(FIRST);

    fence.reject(FIRST);
    fence.add(FIRST);

    assertThat(fence.isReplaced()).isFalse();
  }

  @Test
  void aKeyStopsNobodyOnceItsReplacementHasBegun() {
    CatalogView.Builder view = CatalogView.newBuilder();
    assertThat(TakeoverKeys.trusted(List.of("old", "next"), view.build())).containsExactly("old");

    view.getClusterBuilder().getSecretsBuilder().addRetiredBackupKeyIds("old");

    assertThat(TakeoverKeys.trusted(List.of("old"), view.build())).isEmpty();
    assertThat(TakeoverKeys.trusted(List.of("old", "next"), view.build())).containsExactly("next");
  }

  @Test
  void theFileHasThisText(@TempDir Path directory) throws IOException {
    new TakeoverFile(directory).saveIfChanged(() -> List.of(FIRST));

    assertThat(Files.readString(directory.resolve("takeover")))
        .isEqualTo("quorate-takeover 1 a b 7 k\n");
    assertThat(new TakeoverFile(directory).read()).containsExactly(FIRST);
  }
}
