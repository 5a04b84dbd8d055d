package io.quorate.runtime.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.MetricsReply;
import io.quorate.internal.v1.MetricsSample;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MetricsHistoryTest {
  private static final long STEP = MetricsHistory.STEP_MS;
  private static final long HALF_MINUTE = MetricsHistory.stepMs(3_600_000);
  private static final long COARSE = MetricsHistory.stepMs(MetricsHistory.MAX_RANGE_MS);
  private static final long START = 1_000 * COARSE;
  private static final String CLUSTER = MetricSource.CLUSTER.key();
  private static final float NONE = Float.NaN;

  private long nowMs = START;
  private final MetricsHistory history = new MetricsHistory(() -> nowMs);

  private static float[] row(double value) {
    return MetricSource.TENANT.row(
        Map.of(Metric.REQUESTS, value, Metric.READ_P99_MS, value, Metric.KEYS, value));
  }

  private static String tenant(int id) {
    return MetricSource.TENANT.key(id);
  }

  private void record(Map<String, float[]> rows) {
    nowMs += STEP;
    history.record(new IntervalSample(rows, nowMs));
  }

  private void record(double value) {
    record(Map.of(CLUSTER, row(value)));
  }

  private static List<Float> values(MetricsHistory from, String key, long stepMs, Metric metric) {
    return from.read(key, stepMs).getSeriesList().stream()
        .filter(series -> series.getName().equals(metric.label()))
        .flatMap(series -> series.getValuesList().stream())
        .toList();
  }

  @Test
  void aCoarseIntervalHasTheMeanRateTheHighestTailLatencyAndTheLastUsage() {
    List.of(10, 50, 30).forEach(this::record);

    assertThat(history.read(CLUSTER, STEP).getFirstMs()).isEqualTo(START);
    assertThat(values(history, CLUSTER, STEP, Metric.REQUESTS)).containsExactly(10f, 50f, 30f);
    for (long stepMs : new long[] {HALF_MINUTE, COARSE}) {
      assertThat(values(history, CLUSTER, stepMs, Metric.REQUESTS)).containsExactly(30f);
      assertThat(values(history, CLUSTER, stepMs, Metric.READ_P99_MS)).containsExactly(50f);
      assertThat(values(history, CLUSTER, stepMs, Metric.KEYS)).containsExactly(30f);
      assertThat(values(history, CLUSTER, stepMs, Metric.BYTES)).containsExactly(NONE);
    }
  }

  @Test
  void aMissedIntervalIsUnknown() {
    record(1);
    nowMs += 2 * STEP;
    record(2);

    assertThat(values(history, CLUSTER, STEP, Metric.REQUESTS)).containsExactly(1f, NONE, NONE, 2f);
  }

  @Test
  void aDayIsKeptInAFixedNumberOfSamples() {
    long steps = 2 * MetricsHistory.MAX_RANGE_MS / STEP;
    for (long i = 0; i < steps; i++) {
      record(i < steps / 2 ? 1 : 2);
    }

    assertThat(history.read(CLUSTER, COARSE).getFirstMs())
        .isEqualTo(nowMs - MetricsHistory.MAX_RANGE_MS);
    assertThat(values(history, CLUSTER, COARSE, Metric.REQUESTS)).hasSize(288).containsOnly(2f);
    assertThat(values(history, CLUSTER, HALF_MINUTE, Metric.REQUESTS)).hasSize(240);
    assertThat(values(history, CLUSTER, STEP, Metric.REQUESTS)).hasSize(180);
  }

  @Test
  void aClockThatIsSetBackLeavesNoSamplesInTheFuture() {
    nowMs += 100 * COARSE;
    record(1);
    nowMs = START;
    record(2);

    assertThat(values(history, CLUSTER, STEP, Metric.REQUESTS)).containsExactly(2f);
    assertThat(values(history, CLUSTER, COARSE, Metric.REQUESTS)).containsExactly(2f);
  }

  @Test
  void aTenantWithoutARowIsIdleOnlyIfGatewaysHaveReported() {
    record(Map.of(CLUSTER, row(8), tenant(1), row(8)));
    record(0);
    record(Map.of());

    assertThat(values(history, tenant(1), STEP, Metric.REQUESTS)).containsExactly(8f, 0f, NONE);
    assertThat(values(history, tenant(1), STEP, Metric.KEYS)).containsExactly(8f, NONE, NONE);
    assertThat(values(history, tenant(1), COARSE, Metric.REQUESTS)).containsExactly(4f);
  }

  @Test
  void ofTooManyBusyTenantsTheQuietestAreUnknownAndNotIdle() {
    Map<String, float[]> rows = new HashMap<>(Map.of(CLUSTER, row(1)));
    IntStream.rangeClosed(1, 10_000).forEach(id -> rows.put(tenant(id), row(id)));
    record(rows);

    assertThat(history.missingFrom(new MetricsHistory(() -> nowMs).inventory()).getSamplesList())
        .extracting(MetricsSample::getRowsCount)
        .containsOnly(IntervalSample.MAX_TENANTS + 1);
    assertThat(values(history, tenant(10_000), COARSE, Metric.REQUESTS)).containsExactly(10_000f);
    assertThat(values(history, tenant(1), COARSE, Metric.REQUESTS)).containsExactly(NONE);
  }

  @Test
  void idleTenantsTakeTurnsSoThatTheUsageOfEachIsRecorded() {
    int tenants = 2 * IntervalSample.MAX_TENANTS;
    Map<String, float[]> rows = new HashMap<>(Map.of(CLUSTER, row(1)));
    float[] idle = MetricSource.TENANT.row(Map.of(Metric.REQUESTS, 0.0, Metric.KEYS, 7.0));
    IntStream.rangeClosed(1, tenants).forEach(id -> rows.put(tenant(id), idle));
    IntStream.range(0, 30).forEach(step -> record(rows));

    for (int id = 1; id <= tenants; id++) {
      assertThat(values(history, tenant(id), STEP, Metric.KEYS)).contains(7f);
      assertThat(values(history, tenant(id), STEP, Metric.REQUESTS)).containsOnly(0f);
    }
  }

  @Test
  void aKindSelectsAllOfItsRowsAndAKeyOnlyOne() {
    float[] node = MetricSource.NODE.row(Map.of(Metric.CPU, 0.5));
    record(Map.of("node/n1", node, "node/n10", node, CLUSTER, row(1)));

    assertThat(history.read("node/", STEP).getSeriesList())
        .extracting(MetricsReply.Series::getKey)
        .containsOnly("node/n1", "node/n10");
    assertThat(history.read("node/n1", STEP).getSeriesList())
        .extracting(MetricsReply.Series::getKey)
        .containsOnly("node/n1");
    assertThat(history.read("", STEP).getSeriesList()).isEmpty();
  }

  @Test
  void aRestartedHistoryCopiesWhatItLacksAndKeepsItsOwnSamples() {
    List.of(1, 2, 3).forEach(this::record);
    MetricsHistory restarted = new MetricsHistory(() -> nowMs);
    restarted.record(new IntervalSample(Map.of(CLUSTER, row(9)), 0));

    restarted.backfill(history.missingFrom(restarted.inventory()));

    assertThat(values(restarted, CLUSTER, STEP, Metric.REQUESTS)).containsExactly(1f, 2f, 9f);
    assertThat(history.missingFrom(restarted.inventory()).getSamplesList()).isEmpty();
  }

  @Test
  void aHistoryThatWasCutOffIsLessCompleteAlthoughItHasEachInterval() {
    MetricsHistory cutOff = new MetricsHistory(() -> nowMs);
    float[] node = MetricSource.NODE.row(Map.of(Metric.CPU, 0.5));
    record(Map.of("node/n1", node, "node/n2", node, CLUSTER, row(1)));
    cutOff.record(new IntervalSample(Map.of("node/n1", node), 0));

    for (String selector : List.of(CLUSTER, tenant(1), "node/", "node/n2")) {
      assertThat(cutOff.read(selector, STEP).getKnownValues())
          .as(selector)
          .isLessThan(history.read(selector, STEP).getKnownValues());
    }
  }

  @Test
  void rowsOfAnotherReleaseAreReadAsFarAsTheyAreKnown() {
    MetricsSample.Builder sample = MetricsSample.newBuilder();
    sample.addRowsBuilder().setKey("zone/a").addValues(1);
    sample.addRowsBuilder().setKey(CLUSTER).addValues(4);
    nowMs += STEP;
    history.record(IntervalSample.join(List.of(sample.build()), 0));

    assertThat(values(history, CLUSTER, STEP, Metric.REQUESTS)).containsExactly(4f);
    assertThat(values(history, CLUSTER, STEP, Metric.KEYS)).containsExactly(NONE);
  }

  @Test
  void theOrderOfValuesThatNodesExchangeIsFixed() {
    assertThat(MetricSource.TENANT.metrics().stream().map(Metric::label))
        .startsWith(
            "requests",
            "errors",
            "rejected",
            "bytes_per_second",
            "read_p50_ms",
            "read_p99_ms",
            "write_p50_ms",
            "write_p99_ms",
            "keys",
            "bytes");
    assertThat(MetricSource.NODE.metrics().stream().map(Metric::label))
        .startsWith(
            "writes",
            "reads",
            "write_p99_ms",
            "read_p99_ms",
            "sync_p99_ms",
            "leaders",
            "lag",
            "cpu",
            "heap_bytes",
            "disk_free_bytes");
  }

  @Test
  void groupsBeyondTheLimitTakeTurns() {
    Map<String, float[]> rows = new HashMap<>();
    for (int i = 0; i < 2 * IntervalSample.MAX_GROUPS; i++) {
      rows.put(MetricSource.GROUP.key("g" + i), MetricSource.GROUP.row(Map.of()));
    }
    assertThat(new IntervalSample(rows, 1).keys())
        .hasSize(IntervalSample.MAX_GROUPS)
        .isNotEqualTo(new IntervalSample(rows, 2).keys());
  }
}
