package io.quorate.system.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.fault.inject.FaultKind;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class FaultScheduleTest {
  /** A rolling restart waits for all groups to serve, which an open partition would prevent. */
  @Test
  void aFaultThatRunsToItsEndIsNeverPaired() {
    FaultSchedule schedule =
        new FaultSchedule(
            List.of(FaultKind.ROLLING_RESTART, FaultKind.PARTITION, FaultKind.SLOW_DISK), 1, 1);

    List<List<FaultKind>> slots =
        Stream.generate(schedule::next)
            .limit(100)
            .map(slot -> slot.faults().stream().map(Slot.Planned::kind).toList())
            .toList();

    assertThat(slots).anyMatch(kinds -> kinds.size() == 2);
    assertThat(slots)
        .filteredOn(kinds -> kinds.contains(FaultKind.ROLLING_RESTART))
        .isNotEmpty()
        .allMatch(kinds -> kinds.size() == 1);
  }
}
