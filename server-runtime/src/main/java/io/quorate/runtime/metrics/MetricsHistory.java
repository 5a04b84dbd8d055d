package io.quorate.runtime.metrics;

import io.quorate.internal.v1.BackfillReply;
import io.quorate.internal.v1.BackfillRequest;
import io.quorate.internal.v1.MetricsReply;
import io.quorate.internal.v1.MetricsSample;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/**
 * The last day of the most important metrics, in memory, so that users see them without Prometheus.
 * It is a round-robin database: it has a fixed number of samples at each of three resolutions, and
 * each new sample updates the coarser ones that contain it. Thread-safe.
 */
public final class MetricsHistory {
  /** The sampling interval. */
  public static final long STEP_MS = 5_000;

  /** The longest range that can be queried. */
  public static final long MAX_RANGE_MS = 24 * 3_600_000L;

  /** The finest first. Each covers at least one interval of the next. */
  private static final List<Resolution> RESOLUTIONS =
      List.of(
          new Resolution(STEP_MS, 15 * 60_000),
          new Resolution(30_000, 2 * 3_600_000),
          new Resolution(300_000, MAX_RANGE_MS));

  private static final int BACKFILL_BYTES = 1 << 20;

  private record Resolution(long stepMs, long rangeMs) {}

  /** The samples of one resolution, by the start of their intervals. */
  private record Tier(long stepMs, long rangeMs, NavigableMap<Long, IntervalSample> samples) {
    long start(long atMs) {
      return atMs / stepMs * stepMs;
    }
  }

  private final LongSupplier clockMs;

  // Guarded by this.
  private final List<Tier> tiers =
      RESOLUTIONS.stream()
          .map(one -> new Tier(one.stepMs(), one.rangeMs(), new TreeMap<>()))
          .toList();

  /** Creates an empty history on the wall clock. */
  public MetricsHistory(LongSupplier clockMs) {
    this.clockMs = clockMs;
  }

  /** Returns the length of the intervals in which a range that ends now is available. */
  public static long stepMs(long rangeMs) {
    return RESOLUTIONS.stream()
        .filter(one -> one.rangeMs() >= Math.min(rangeMs, MAX_RANGE_MS))
        .findFirst()
        .orElseThrow()
        .stepMs();
  }

  /** Records the interval of {@link #STEP_MS} that has ended last. */
  public synchronized void record(IntervalSample sample) {
    long atMs = tiers.get(0).start(clockMs.getAsLong()) - STEP_MS;
    tiers.get(0).samples().put(atMs, sample);
    for (int i = 1; i < tiers.size(); i++) {
      Tier tier = tiers.get(i);
      long start = tier.start(atMs);
      Collection<IntervalSample> parts =
          tiers.get(i - 1).samples().subMap(start, start + tier.stepMs()).values();
      tier.samples().put(start, IntervalSample.aggregate(List.copyOf(parts), start));
    }
    expire();
  }

  /** Also drops the samples from the future, which a clock that was set back leaves. */
  private void expire() {
    long nowMs = clockMs.getAsLong();
    for (Tier tier : tiers) {
      tier.samples().headMap(tier.start(nowMs - tier.rangeMs())).clear();
      tier.samples().tailMap(nowMs, false).clear();
    }
  }

  /** Drops all samples. */
  public synchronized void clear() {
    tiers.forEach(tier -> tier.samples().clear());
  }

  /**
   * Returns time series up to the newest sample, for the whole range of one resolution.
   *
   * @param selector the {@link MetricSource#key key} of a row, or that of a kind for all its rows
   * @param stepMs a result of {@link #stepMs}; the reply is empty for another value
   */
  public MetricsReply read(String selector, long stepMs) {
    NavigableMap<Long, IntervalSample> samples = copy(stepMs);
    MetricsReply.Builder reply = MetricsReply.newBuilder().setStepMs(stepMs);
    MetricSource kind = MetricSource.of(selector).orElse(null);
    if (kind == null || samples.isEmpty()) {
      return reply.build();
    }
    int known = 0;
    for (String key : selector.equals(kind.key()) ? keys(kind, samples) : Set.of(selector)) {
      for (int index = 0; index < kind.metrics().size(); index++) {
        MetricsReply.Series.Builder series =
            reply.addSeriesBuilder().setKey(key).setName(kind.metrics().get(index).label());
        for (long atMs = samples.firstKey(); atMs <= samples.lastKey(); atMs += stepMs) {
          IntervalSample sample = samples.get(atMs);
          float value = sample == null ? Float.NaN : sample.value(kind, key, index);
          series.addValues(value);
          known += Float.isNaN(value) ? 0 : 1;
        }
      }
    }
    return reply.setFirstMs(samples.firstKey()).setKnownValues(known).build();
  }

  private synchronized NavigableMap<Long, IntervalSample> copy(long stepMs) {
    NavigableMap<Long, IntervalSample> copy = new TreeMap<>();
    tiers.stream()
        .filter(tier -> tier.stepMs() == stepMs)
        .forEach(tier -> copy.putAll(tier.samples()));
    return copy;
  }

  private static NavigableSet<String> keys(MetricSource kind, Map<Long, IntervalSample> samples) {
    NavigableSet<String> keys = new TreeSet<>();
    for (IntervalSample sample : samples.values()) {
      sample.keys().stream().filter(key -> key.startsWith(kind.key())).forEach(keys::add);
    }
    return keys;
  }

  /** Lists the samples of this history, so that another one can send those that it lacks. */
  public synchronized BackfillRequest inventory() {
    BackfillRequest.Builder request = BackfillRequest.newBuilder();
    for (Tier tier : tiers) {
      request.addTiersBuilder().setStepMs(tier.stepMs()).addAllAtMs(tier.samples().keySet());
    }
    return request.build();
  }

  /**
   * Returns about a megabyte of the samples that an inventory lacks, the newest fine ones first.
   */
  public BackfillReply missingFrom(BackfillRequest inventory) {
    BackfillReply.Builder reply = BackfillReply.newBuilder();
    long bytes = 0;
    for (BackfillRequest.Tier theirs : inventory.getTiersList()) {
      NavigableMap<Long, IntervalSample> missing = copy(theirs.getStepMs());
      theirs.getAtMsList().forEach(missing::remove);
      for (Map.Entry<Long, IntervalSample> one : missing.descendingMap().entrySet()) {
        MetricsSample sample =
            one.getValue().toMessage().setAtMs(one.getKey()).setStepMs(theirs.getStepMs()).build();
        reply.addSamples(sample);
        bytes += sample.getSerializedSize();
        if (bytes >= BACKFILL_BYTES) {
          return reply.build();
        }
      }
    }
    return reply.build();
  }

  /** Adds the samples of another history for the intervals that have none here. */
  public synchronized void backfill(BackfillReply reply) {
    for (MetricsSample sample : reply.getSamplesList()) {
      long atMs = sample.getAtMs();
      for (Tier tier : tiers) {
        if (tier.stepMs() == sample.getStepMs() && tier.start(atMs) == atMs) {
          tier.samples().putIfAbsent(atMs, IntervalSample.join(List.of(sample), atMs));
        }
      }
    }
    expire();
  }
}
