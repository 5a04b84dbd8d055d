package io.quorate.storage.data.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DownloadProgressTest {
  private long nowMs;
  private final DownloadProgress progress = new DownloadProgress(60, () -> nowMs * 1_000_000);

  @Test
  void attemptsThatGetFurtherAreNotStalled() {
    failAttemptsAt(100, 200, 300);
    assertThat(progress.isStalled()).isFalse();
  }

  @Test
  void attemptsThatGetNoFurtherAreStalled() {
    failAttemptsAt(100, 100, 100);
    assertThat(progress.isStalled()).isTrue();
  }

  @Test
  void aDownloadThatNoLeaderRetriesIsNotReported() {
    failAttemptsAt(100, 100, 100);
    nowMs += 60;
    assertThat(progress.isStalled()).isFalse();
  }

  private void failAttemptsAt(long... sizes) {
    for (long bytes : sizes) {
      progress.attemptStarted();
      progress.add(bytes);
      nowMs += 40;
      progress.attemptEnded(false);
    }
  }
}
