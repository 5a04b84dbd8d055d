package io.quorate.storage.data.group;

import static io.quorate.storage.data.group.GroupFixture.delete;
import static io.quorate.storage.data.group.GroupFixture.put;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DeletionBudgetTest {
  private static final String VALUE = "x".repeat(400_000);

  private GroupFixture fixture;

  @BeforeEach
  void open(@TempDir Path directory) {
    fixture = new GroupFixture(directory, GroupLimits.DEFAULT);
  }

  @AfterEach
  void close() {
    fixture.close();
  }

  @Test
  void withoutSpaceTheHistoryIsDiscardedAfterEachMebibyte() {
    fixture.group.limitDeletionsTo(() -> new DeletionSpace(0, 0, true));

    assertThat(discardsAfterEach(6, 0)).containsExactly(0L, 0L, 1L, 1L, 1L, 2L);
  }

  @Test
  void deletionsCountUntilTheDisksAreMeasuredAgain() {
    fixture.group.limitDeletionsTo(() -> new DeletionSpace(2_000_000, 2_000_000, true));

    assertThat(discardsAfterEach(6, 0)).containsExactly(0L, 0L, 0L, 0L, 0L, 1L);
  }

  @Test
  void slowDeletionsKeepTheHistoryWhileThereIsSpace() {
    fixture.group.limitDeletionsTo(() -> new DeletionSpace(2_000_000, 2_000_000, true));

    assertThat(discardsAfterEach(12, 4_000)).containsOnly(0L);
  }

  @Test
  void aGroupExceedsItsShareOfAHealthyDiskWithoutADiscard() {
    fixture.group.limitDeletionsTo(() -> new DeletionSpace(2_000_000, 25_000_000, false));

    assertThat(discardsAfterEach(12, 0)).containsOnly(0L);
  }

  private List<Long> discardsAfterEach(int deletions, long pauseMs) {
    List<Long> discards = new ArrayList<>();
    for (int i = 0; i < deletions; i++) {
      fixture.write(put(0, "a", VALUE));
      fixture.write(delete(0, "a"));
      fixture.monotonicMs.addAndGet(pauseMs);
      discards.add(fixture.machine.deletions().discards());
    }
    return discards;
  }
}
