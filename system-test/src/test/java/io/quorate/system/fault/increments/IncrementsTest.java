package io.quorate.system.fault.increments;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class IncrementsTest {
  @Test
  void tableShowsTotalsAndProblems() {
    IncrementOutcome outcome =
        new IncrementOutcome(
            1,
            10_000,
            9_999,
            Map.of("leaders", 20, "gateways", 19),
            Map.of("client killed", 3, "answer lost", 1_040),
            Map.of("a", 4_000L, "b", 6_000L),
            List.of("lost one", "and two"),
            9);
    assertThat(Increments.table(outcome).text())
        .endsWith(
            """
            | Processes killed | 39 |
            | Retries | 1,043 |
            | Increments acknowledged | 9,999 of 10,000 |
            | Sum of the counters | 10,000 |
            | Problems | lost one; and two |\
            """);
  }
}
