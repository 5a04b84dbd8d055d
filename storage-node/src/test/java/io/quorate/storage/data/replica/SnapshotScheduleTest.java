package io.quorate.storage.data.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.storage.platform.config.NodeConfig;
import io.quorate.storage.platform.config.Replication;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotScheduleTest {
  private static final long MINUTE = 60_000;

  @TempDir Path directory;

  private SnapshotSchedule schedule(long entries, long intervalMs) {
    return new SnapshotSchedule(
        () -> new NodeConfig.Raft(1, 1, 1, 1, entries, intervalMs, new Replication(1, 1)),
        new SnapshotArchives(directory, "n1"));
  }

  @Test
  void aSnapshotIsDueAfterSoManyEntries() {
    SnapshotSchedule schedule = schedule(100, 0);
    assertThat(schedule.isDue("g1", 5, 104, 0)).isFalse();
    assertThat(schedule.isDue("g1", 5, 105, 1)).isTrue();
    assertThat(schedule.isDue("g1", 5, 106, 2)).as("while it is being made").isFalse();
    assertThat(schedule.isDue("g2", 5, 105, 2)).isTrue();
    assertThat(schedule.isDue("g1", 105, 106, 3)).isFalse();
    assertThat(schedule.isDue("g1", 105, 205, 4)).isTrue();
    assertThat(schedule.isDue("g1", 105, 206, 4 + MINUTE)).as("after a failure").isTrue();
  }

  @Test
  void snapshotsContinueAfterTheClockHasGoneBack() {
    SnapshotSchedule schedule = schedule(100, 10 * MINUTE);
    assertThat(schedule.isDue("g1", 5, 5, 600 * MINUTE)).isFalse();
    assertThat(schedule.isDue("g2", 5, 5, 600 * MINUTE)).isFalse();
    assertThat(schedule.isDue("g1", 5, 105, 0)).isTrue();
    assertThat(schedule.isDue("g2", 5, 6, 0)).isFalse();
    assertThat(schedule.isDue("g2", 5, 6, 10 * MINUTE)).isTrue();
  }

  @Test
  void aSnapshotIsDueAfterATimeWithEntries() {
    SnapshotSchedule schedule = schedule(0, 10 * MINUTE);
    assertThat(schedule.isDue("g1", 5, 6, 0)).isFalse();
    assertThat(schedule.isDue("g1", 5, 5, 10 * MINUTE)).isFalse();
    assertThat(schedule.isDue("g1", 5, 6, 10 * MINUTE)).isTrue();
    assertThat(schedule.isDue("g1", 6, 7, 11 * MINUTE)).isFalse();
    assertThat(schedule.isDue("g1", 6, 7, 21 * MINUTE)).isTrue();
  }
}
