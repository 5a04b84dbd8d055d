package io.quorate.storage.data.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CatchUpTest {
  private long nowNanos;
  private final CatchUp catchUp = new CatchUp(() -> nowNanos);

  @Test
  void aLeaderThatHasCommittedNothingSaysNothing() {
    catchUp.heard(0, 7);
    assertThat(catchUp.isDone()).isFalse();
  }

  @Test
  void anIdleFollowerNeedsTheLeadersLastEntry() {
    catchUp.heard(100, 56);
    catchUp.heard(100, 99);
    assertThat(catchUp.isDone()).isFalse();
    nowNanos += 10 * CatchUp.MAX_LAG_NANOS;
    catchUp.heard(100, 100);
    assertThat(catchUp.isDone()).isTrue();
  }

  @Test
  void underLoadAFollowerNeedNotHaveTheNewestEntries() {
    catchUp.heard(100, 90);
    nowNanos += CatchUp.MAX_LAG_NANOS;
    catchUp.heard(50_000, 100);
    assertThat(catchUp.isDone()).isTrue();
  }

  @Test
  void afterALongDownloadTheWritesOfThatTimeAreStillMissing() {
    catchUp.heard(100, 0);
    nowNanos += CatchUp.MAX_LAG_NANOS + 1;
    catchUp.heard(50_000, 100);
    assertThat(catchUp.isDone()).isFalse();
    catchUp.heard(50_100, 50_000);
    assertThat(catchUp.isDone()).isTrue();
  }

  @Test
  void laterLagChangesNothing() {
    catchUp.heard(100, 100);
    nowNanos += 10 * CatchUp.MAX_LAG_NANOS;
    catchUp.heard(50_000, 100);
    assertThat(catchUp.isDone()).isTrue();
  }

  @Test
  void aFollowerLagsUntilItAppliesInTimeAgain() {
    catchUp.heard(100, 100);
    catchUp.heard(200, 150);
    assertThat(catchUp.isLagging(150)).isFalse();
    nowNanos += CatchUp.MAX_LAG_NANOS + 1;
    assertThat(catchUp.isLagging(199)).isTrue();
    catchUp.heard(900, 200);
    assertThat(catchUp.isLagging(200)).isTrue();
    catchUp.heard(950, 900);
    assertThat(catchUp.isLagging(900)).isFalse();
  }

  @Test
  void entriesThatARecoveryHasLostAreNoLag() {
    catchUp.heard(100, 100);
    catchUp.heard(900, 100);
    nowNanos += CatchUp.MAX_LAG_NANOS + 1;
    catchUp.heard(105, 105);
    assertThat(catchUp.isLagging(105)).isFalse();
  }
}
