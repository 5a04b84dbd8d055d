package io.quorate.storage.data.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class IdleHeartbeatsTest {
  private final IdleHeartbeats heartbeats = new IdleHeartbeats(100);

  IdleHeartbeatsTest() {
    var _ = heartbeats.skips(0, 2, 0, 7, 0);
  }

  @Test
  void theFollowersOfAnIdleGroupAlternate() {
    assertThat(heartbeats.skips(0, 2, 9_901, 7, 10_001)).isTrue();
    assertThat(heartbeats.skips(1, 2, 9_901, 7, 10_001)).isFalse();

    assertThat(heartbeats.skips(0, 2, 9_901, 7, 10_101)).isFalse();
    assertThat(heartbeats.skips(1, 2, 10_001, 7, 10_101)).isTrue();
  }

  @Test
  void aNewCommitIndexIsNotDelayed() {
    assertThat(heartbeats.skips(0, 2, 9_901, 8, 10_001)).isFalse();
    assertThat(heartbeats.skips(1, 2, 10_001, 8, 10_101)).isFalse();
  }

  @Test
  void groupsOfTwoOrFourVotersKeepAllHeartbeats() {
    assertThat(heartbeats.skips(0, 1, 9_901, 7, 10_001)).isFalse();
    assertThat(heartbeats.skips(0, 3, 9_901, 7, 10_001)).isFalse();
  }

  @Test
  void aPauseOrASlowReplyIsNotLengthened() {
    assertThat(heartbeats.skips(0, 2, 9_801, 7, 10_001)).isFalse();
  }
}
