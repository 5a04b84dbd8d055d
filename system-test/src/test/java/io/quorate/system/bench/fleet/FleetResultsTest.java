package io.quorate.system.bench.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.bench.fleet.FleetOptions.Part;
import io.quorate.system.bench.fleet.FleetOptions.Product;
import io.quorate.system.bench.fleet.FleetResults.Case;
import io.quorate.system.bench.fleet.FleetResults.Outcome;
import io.quorate.system.harness.http.Json;
import org.junit.jupiter.api.Test;

final class FleetResultsTest {
  private static final Case IDLE = new Case(100, Part.IDLE, Product.QUORATE);
  private static final Case LIST = new Case(100, Part.LIST, Product.QUORATE);

  private final FleetResults results = new FleetResults();

  private static Tally tallyOfTwoProcesses(String wrong) {
    String report =
        """
        {"update_micros": [2000], "errors": {"update: timeout": 3}, "wrong": %s,
         "cancelled_watches": 4, "deposed": {"7": true}, "listed_bytes": 0}
        """;
    Tally tally = new Tally();
    tally.add(Json.parse(report.formatted("{}")));
    tally.add(Json.parse(report.formatted(wrong)));
    return tally;
  }

  @Test
  void errorsAreFiguresAndNoFailure() {
    results.add(IDLE, Outcome.remark(""), tallyOfTwoProcesses("{}"));
    assertThat(results.table().text()).contains("| 2.0 / 2.0 | 6 | 8 | 2 |");
    assertThat(results.failures()).isEmpty();
  }

  @Test
  void aWrongResultBetweenTwoPartsIsAFailure() {
    results.check("the warm-up", tallyOfTwoProcesses("{\"an event was lost\": 1}"));
    assertThat(results.failures()).containsExactly("the warm-up: wrong result: an event was lost");
  }

  @Test
  void onlyThePartsWithoutFiguresAreReportedAsNotRun() {
    results.add(IDLE, Outcome.remark(""), new Tally());
    results.addNotRun(IDLE, "n1 has exited");
    results.addNotRun(LIST, "n1 has exited");
    assertThat(results.failures())
        .containsExactly("100 planes, Quorate, list: not run: n1 has exited");
    assertThat(results.table().text()).containsOnlyOnce("Not run: n1 has exited");
  }
}
