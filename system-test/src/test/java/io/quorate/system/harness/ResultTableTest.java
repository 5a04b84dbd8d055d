package io.quorate.system.harness;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ResultTableTest {
  @Test
  void rowsThatWereNotMeasuredStayWithTheirDate() {
    ResultTable table = new ResultTable("Work", "Figure");
    table.add("put", "9/s");
    String earlier =
        """
        Measured on 2026-01-02 with `x`.

        | Work | Figure |
        |---|---|
        | put (measured on 2026-01-01) | 1/s |
        | get | 2/s |
        | scan (measured on 2026-01-01) | 3/s |""";
    assertThat(table.rowsOnlyIn(earlier))
        .isEqualTo(
            "\n| get (measured on 2026-01-02) | 2/s |\n| scan (measured on 2026-01-01) | 3/s |");
  }
}
