package io.quorate.runtime.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MetricsSamplerTest {
  private static final double[] BOUNDS = {1, 2, 10};

  private long nowMs = 1_000_000;
  private double total;
  private CumulativeHistogram durations = CumulativeHistogram.EMPTY;
  private final MetricsSampler sampler =
      new MetricsSampler(MetricSource.GATEWAY, () -> nowMs)
          .rate(Metric.REQUESTS, () -> total)
          .quantile(Metric.READ_P50_MS, 0.5, () -> durations);

  private float sampleAfter(long ms, Metric metric) {
    nowMs += ms;
    return sampler.sample()[MetricSource.GATEWAY.metrics().indexOf(metric)];
  }

  @Test
  void aRateIsUnknownAtFirstAndWhenTheClockGoesBack() {
    assertThat(sampleAfter(0, Metric.REQUESTS)).isNaN();
    total = 10;
    assertThat(sampleAfter(5_000, Metric.REQUESTS)).isEqualTo(2);
    total = 20;
    assertThat(sampleAfter(-5_000, Metric.REQUESTS)).isNaN();
  }

  @Test
  void aQuantileIsOfWhatWasMeasuredSinceTheLastSample() {
    durations = new CumulativeHistogram(BOUNDS, new double[] {100, 100, 100}, 100);
    assertThat(sampleAfter(5_000, Metric.READ_P50_MS)).isEqualTo(0.5f);
    // The 20th of 40 is the 10th of 20 between 2 and 10.
    durations = new CumulativeHistogram(BOUNDS, new double[] {100, 110, 130}, 140);
    assertThat(sampleAfter(5_000, Metric.READ_P50_MS)).isEqualTo(6);
    assertThat(sampleAfter(5_000, Metric.READ_P50_MS)).isNaN();
  }
}
