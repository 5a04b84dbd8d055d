package io.quorate.gateway.metrics;

import io.quorate.internal.v1.MetricsReply;
import io.quorate.runtime.metrics.IntervalSample;
import io.quorate.runtime.metrics.MetricSource;
import io.quorate.runtime.metrics.MetricsHistory;
import io.quorate.runtime.metrics.MetricsSampler;
import java.util.Map;

/** This gateway's own time series, and when Prometheus last scraped it. Thread-safe. */
public final class GatewayHistory {
  private final MetricsHistory history = new MetricsHistory(System::currentTimeMillis);
  private final MetricsSampler sampler;
  private volatile long scrapedAtMs;

  /** Creates an empty history of these meters. */
  public GatewayHistory(GatewayMetrics metrics) {
    this.sampler = metrics.sampler();
  }

  /** To be called every {@link MetricsHistory#STEP_MS}. */
  void sample() {
    history.record(new IntervalSample(Map.of(MetricSource.GATEWAY.key(), sampler.sample()), 0));
  }

  /** Returns the series in one of the {@link MetricsHistory#stepMs resolutions}. */
  public MetricsReply read(long stepMs) {
    return history.read(MetricSource.GATEWAY.key(), stepMs);
  }

  void scraped() {
    scrapedAtMs = System.currentTimeMillis();
  }

  /** The time of the last scrape; 0: never. */
  public long scrapedAtMs() {
    return scrapedAtMs;
  }
}
