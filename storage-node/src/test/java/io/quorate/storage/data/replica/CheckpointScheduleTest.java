package io.quorate.storage.data.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.storage.data.apply.saving.SavedReplica;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CheckpointScheduleTest {
  private static final int LIMIT = 640_000;
  private static final int SMALL_VALUE_BYTES = 1_000;

  private long nowMs;
  private long usableBytes = 1L << 40;
  private final CheckpointSchedule schedule = new CheckpointSchedule(LIMIT, () -> nowMs);

  @TempDir Path home;
  private SavedReplica large;
  private SavedReplica small;

  @BeforeEach
  void aNewStoreIsSavedAtItsFirstEntry() {
    large = new SavedReplica(home.resolve("large"));
    small = new SavedReplica(home.resolve("small"));
    write(large, 1);
    write(small, 1);
    tickAfter(1);
    assertThat(isSaved(large) && isSaved(small)).isTrue();
  }

  @AfterEach
  void close() {
    large.close();
    small.close();
  }

  private static void write(SavedReplica replica, int bytes) {
    for (int left = bytes; left > 0; left -= SMALL_VALUE_BYTES) {
      replica.put("key", new byte[Math.min(left, SMALL_VALUE_BYTES)]);
    }
  }

  private static boolean isSaved(SavedReplica replica) {
    return replica.machine.checkpoints().backlog().replayBytes() == 0;
  }

  private void tickAfter(long ms) {
    nowMs += ms;
    schedule.tick(List.of(small.machine, large.machine), usableBytes);
  }

  @Test
  void theLargestGroupSavesOnceAllTogetherPassTheLimit() {
    write(large, 400_000);
    write(small, 150_000);
    tickAfter(1);
    assertThat(isSaved(large)).isFalse();

    write(small, 100_000);
    tickAfter(1);
    assertThat(isSaved(large)).isTrue();
    assertThat(isSaved(small)).isFalse();
  }

  @Test
  void theFilesThatAStoreHasWrittenCountAtAQuarterOfTheirSize() {
    for (int i = 0; i < 3; i++) {
      large.put("key" + i, new byte[LIMIT]);
    }
    tickAfter(1);
    assertThat(isSaved(large)).isFalse();
    assertThat(large.machine.checkpoints().unsavedLogBytes()).isBetween(LIMIT / 6L, LIMIT / 4L);

    large.put("last", new byte[LIMIT]);
    tickAfter(1);
    assertThat(isSaved(large)).isTrue();
  }

  @Test
  void aGroupSavesWhenItsWritesEndOrOnceAMinute() {
    write(large, 10);
    for (long ms = 1_000; ms < CheckpointSchedule.MAX_AGE_MS; ms += 1_000) {
      write(small, 10);
      tickAfter(1_000);
      assertThat(isSaved(large)).isEqualTo(ms > CheckpointSchedule.IDLE_MS);
      assertThat(isSaved(small)).isFalse();
    }
    tickAfter(1_000);
    assertThat(isSaved(small)).isTrue();
  }

  @Test
  void deadFilesAreDeletedSoonerOnAFullDisk() {
    for (int bytes : new int[] {1 << 20, 1}) {
      tickAfter(1);
      large.put("lasting" + bytes, new byte[10_000]);
      for (int i = 0; i < 6; i++) {
        large.put("key" + i, new byte[bytes]);
      }
    }
    tickAfter(CheckpointSchedule.MAX_AGE_MS);
    assertThat(large.machine.checkpoints().backlog().freedBytes()).isPositive();

    tickAfter(1);
    assertThat(large.machine.checkpoints().backlog().freedBytes()).isPositive();
    usableBytes = 1_000;
    tickAfter(1);
    assertThat(large.machine.checkpoints().backlog().freedBytes()).isZero();
  }

  @Test
  void aNearlyFullDiskGetsCheckpointsSoonerAndAFullOneNone() {
    CheckpointSchedule generous = new CheckpointSchedule(64 << 20, () -> nowMs);
    write(large, 2 * LIMIT);

    for (long usable : new long[] {1 << 30, 1 << 20}) {
      generous.tick(List.of(large.machine), usable);
      assertThat(isSaved(large)).isFalse();
    }
    generous.tick(List.of(large.machine), 16 << 20);
    assertThat(isSaved(large)).isTrue();
  }

  @Test
  void aGroupPausesAfterAFailureWithoutMakingTheOthersSave() throws IOException {
    write(large, 2 * LIMIT);
    Path obstacle = Files.createDirectory(home.resolve("large/state/store-1/checkpoint.tmp"));
    tickAfter(1);
    Files.delete(obstacle);
    write(small, 10);

    tickAfter(CheckpointSchedule.RETRY_MS - 1);
    assertThat(isSaved(large)).isFalse();
    assertThat(isSaved(small)).isFalse();
    tickAfter(1);
    assertThat(isSaved(large)).isTrue();
    assertThat(large.machine.failure()).isNull();
  }
}
