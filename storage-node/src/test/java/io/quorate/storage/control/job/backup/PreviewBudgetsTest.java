package io.quorate.storage.control.job.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.storage.control.job.backup.PreviewBudgets.Budget;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PreviewBudgetsTest {
  private long nowMs;
  private final PreviewBudgets budgets =
      new PreviewBudgets(() -> TimeUnit.MILLISECONDS.toNanos(nowMs));

  @Test
  void onlyTheLastOfATenantsPreviewsKeepsItsTime() {
    Budget ofOtherTenant = budgets.begin(3, "g1", 5_000);
    Budget inOtherGroup = budgets.begin(2, "g2", 5_000);
    List<Budget> many = Stream.generate(() -> budgets.begin(2, "g1", 5_000)).limit(100).toList();

    nowMs += PreviewBudgets.SUPERSEDED_MS;

    assertThat(many.subList(0, 99)).allMatch(Budget::getAsBoolean);
    assertThat(List.of(many.get(99), ofOtherTenant, inOtherGroup))
        .extracting(Budget::leftMs)
        .containsOnly(4_000L);
  }

  @Test
  void anEarlierPreviewThatArrivesLateDoesNotShortenTheNewerOne() {
    Budget newer = budgets.begin(2, "g1", 5_000);

    assertThat(budgets.begin(2, "g1", 3_000).leftMs()).isEqualTo(PreviewBudgets.SUPERSEDED_MS);
    assertThat(newer.leftMs()).isEqualTo(5_000);
  }

  @Test
  void aPreviewNeverGainsTime() {
    Budget older = budgets.begin(2, "g1", 5_000);
    nowMs += 4_900;

    assertThat(budgets.begin(2, "g1", 5_000).leftMs()).isEqualTo(5_000);
    assertThat(older.leftMs()).isEqualTo(100);
  }
}
