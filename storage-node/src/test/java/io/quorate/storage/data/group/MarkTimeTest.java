package io.quorate.storage.data.group;

import static io.quorate.storage.data.group.GroupFixture.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.storage.data.command.EntryCodec;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When a leader writes its wall-clock time into entries. */
class MarkTimeTest {
  @TempDir Path directory;

  @Test
  void entriesHaveNoWallClockTimeUntilAllNodesCanReadIt() {
    try (GroupFixture fixture = new GroupFixture(directory, GroupLimits.DEFAULT)) {
      fixture.write(put(0, "a", "1"));
      assertThat(lastWallMs(fixture)).isZero();

      fixture.group.markTime();
      fixture.write(put(0, "a", "2"));
      assertThat(lastWallMs(fixture)).isEqualTo(fixture.clockMs.get());
    }
  }

  @Test
  void anIdleGroupGetsItsFirstMark() {
    try (GroupFixture fixture = new GroupFixture(directory, GroupLimits.DEFAULT)) {
      fixture.markTime();
      long marked = fixture.machine.appliedIndex();
      fixture.clockMs.addAndGet(60_000);
      fixture.markTime();

      assertThat(fixture.machine.lastTimeMark()).isNotNull();
      assertThat(fixture.machine.appliedIndex()).isEqualTo(marked);
    }
  }

  private static long lastWallMs(GroupFixture fixture) {
    return EntryCodec.read(fixture.log.entry(fixture.machine.appliedIndex())).wallMs();
  }
}
