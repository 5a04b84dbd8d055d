package io.quorate.proto.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.MetricsReply;
import io.quorate.proto.metrics.MetricsHistory.Buckets;
import java.util.List;
import org.junit.jupiter.api.Test;

class MetricsHistoryTest {
  private static final long STEP = MetricsHistory.STEP_MS;
  private static final long START = 1_000 * 12 * STEP;

  private long nowMs = START;
  private double value;
  private Buckets buckets = new Buckets(new double[] {1, 2, 10}, new double[3], 0);

  private final MetricsHistory history =
      new MetricsHistory(() -> nowMs)
          .gauge("mean", () -> value)
          .peak("peak", () -> value)
          .rate("rate", () -> value)
          .quantile("p50", 0.5, () -> buckets);

  private void sample(double next) {
    value = next;
    history.sample();
    nowMs += STEP;
  }

  private static List<Float> values(MetricsReply reply, String name) {
    return reply.getSeriesList().stream()
        .filter(series -> series.getName().equals(name))
        .findFirst()
        .orElseThrow()
        .getValuesList();
  }

  @Test
  void samplesAreShownAsTheyAreAndMerged() {
    for (double next : new double[] {10, 20, 40, 50}) {
      sample(next);
    }
    MetricsReply fine = history.read(START, STEP);
    assertThat(fine.getFirstMs()).isEqualTo(START);
    assertThat(values(fine, "mean")).containsExactly(10f, 20f, 40f, 50f);
    assertThat(values(fine, "rate")).containsExactly(Float.NaN, 2f, 4f, 2f);
    MetricsReply coarse = history.read(START, 2 * STEP);
    assertThat(values(coarse, "mean")).containsExactly(15f, 45f);
    assertThat(values(coarse, "peak")).containsExactly(20f, 50f);
    assertThat(values(history.read(START + 3 * STEP, STEP), "mean")).containsExactly(50f);
    assertThat(values(history.read(START + 4 * STEP, STEP), "mean")).isEmpty();
  }

  @Test
  void aClockThatGoesBackMakesNoSpikeInARate() {
    nowMs += 10 * STEP;
    sample(10);
    nowMs = START;
    sample(20);
    sample(30);
    assertThat(values(history.read(START, STEP), "rate")).containsExactly(Float.NaN, 2f);
  }

  @Test
  void whatWasMissedIsEmptyAndWhatIsOldIsForgotten() {
    sample(1);
    nowMs += 2 * STEP;
    sample(2);
    assertThat(values(history.read(START, STEP), "mean"))
        .containsExactly(1f, Float.NaN, Float.NaN, 2f);
    nowMs += MetricsHistory.MAX_RANGE_MS;
    sample(3);
    assertThat(values(history.read(START, STEP), "mean"))
        .hasSize(MetricsHistory.STEPS)
        .endsWith(3f)
        .doesNotContain(1f, 2f);
  }

  @Test
  void aQuantileIsOfWhatWasMeasuredSinceTheLastSample() {
    buckets = new Buckets(new double[] {1, 2, 10}, new double[] {100, 100, 100}, 100);
    sample(0);
    buckets = new Buckets(new double[] {1, 2, 10}, new double[] {100, 110, 130}, 140);
    sample(0);
    sample(0);
    // The 20th of 40 is the 10th of 20 between 2 and 10.
    assertThat(values(history.read(START, STEP), "p50")).containsExactly(0.5f, 6f, Float.NaN);
  }
}
