package io.quorate.system.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.checker.HistoryJudge;
import io.quorate.system.fault.inject.FaultKind;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class FaultReportTest {
  private static final String KILL = FaultKind.KILL_LEADER.label();

  private static FaultReport report(List<String> problems, RunResult.Stretch... rounds) {
    Map<String, Long> operations = Map.of("Put Written", 1_500L, "Read Found", 500L);
    return new FaultReport(
        new RunResult(
            7, operations, 9, List.of(rounds), 4, HistoryJudge.Findings.none(), problems, 1_790));
  }

  private static RunResult.Stretch round(long outageMs, String... faults) {
    return new RunResult.Stretch(List.of(faults), 300, 300, 2 * outageMs, outageMs, outageMs / 2);
  }

  @Test
  void soakShowsOverlappingFaultsInARowOfTheirOwn() {
    String loss = FaultKind.LOSS.label();
    FaultReport report =
        report(List.of(), round(400, KILL), round(9_000, KILL, loss), round(700, KILL));
    assertThat(report.soak("Measured."))
        .isEqualTo(
            """
            Measured. The run took 30 minutes.

            | Measure | Result |
            |---|---|
            | Faults injected | 4 |
            | Operations checked | 2,000 |
            | Scans checked | 9 |
            | Acknowledged writes lost | 0 of 1,500 |
            | Consistency violations | 0 |
            | Checks that could not decide | 0 |

            | Fault | Rounds | Longest time that a client could not write \
            | Longest time from the end of the fault until all groups served |
            |---|---|---|---|
            | Crash of a leader | 2 | 0.7 s | 1.4 s |
            | Two faults at once | 1 | 9.0 s | 18.0 s |\
            """);
  }

  @Test
  void leaderKillsShowTheMedianAndTheWorst() {
    FaultReport report = report(List.of(), round(400, KILL), round(1_200, KILL), round(300, KILL));
    assertThat(report.leaderKills("Measured."))
        .contains("| Leaders killed | 3 |")
        .contains("could not write | 400 ms after the median crash, 1,200 ms after the worst |");
  }

  @Test
  void problemsAreNotHidden() {
    assertThat(report(List.of("one", "two")).leaderKills("")).endsWith("| Problems | one; two |");
  }
}
