package io.quorate.storage.data.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class FollowerProgressTest {
  private final FollowerProgress progress = new FollowerProgress();

  @Test
  void theSearchForTheLastCommonEntryIsProgress() {
    progress.rejected("n2", 1, 100, 200);
    progress.rejected("n2", 1, 99, 200);
    assertThat(progress.of("n2").steps()).isEqualTo(2);
  }

  @Test
  void repeatedRepliesAreNoProgress() {
    for (int i = 0; i < 3; i++) {
      progress.accepted("n2", 1, 50);
      progress.rejected("n2", 1, 100, 50);
      progress.applied("n2", 1, 100, 0, 50);
    }
    assertThat(progress.of("n2").steps()).isEqualTo(2);
  }

  @Test
  void applyingABacklogIsProgress() {
    progress.applied("n2", 1, 100, 0, 10);
    progress.applied("n2", 1, 100, 0, 11);
    assertThat(progress.of("n2").steps()).isEqualTo(1);
  }

  @Test
  void aFollowerThatHasLostItsLogMatchesNothing() {
    progress.accepted("n2", 1, 100);
    progress.rejected("n2", 1, 100, 0);
    assertThat(progress.of("n2").matchIndex()).isZero();
  }
}
