package io.quorate.storage.data.raft.jraft;

import io.quorate.storage.data.raft.Impairment;
import io.quorate.storage.data.raft.Impairment.Resource;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * A sliding window of one resource's delays, with a sample for each check. It is judged by ranks
 * and not by a mean, so a single long pause impairs nothing.
 *
 * <p>One thread adds samples, and any may read.
 */
final class DelayWindow {
  static final int SAMPLES = 16;

  /** The resource is impaired once so many samples of the window are late. */
  static final int LASTING_RANK = 8;

  /** The impairment ends once fewer samples than this are late. */
  static final int RECENT_RANK = 3;

  private record Episode(long delayMs, long beganNanos) {}

  private final Resource resource;
  private final long toleratedMs;
  private final long[] samples;
  private final long[] sorted;
  private int next;
  private volatile Fitness fitness = Fitness.SOUND;
  private volatile Optional<Episode> episode = Optional.empty();

  DelayWindow(Resource resource, long toleratedMs, int size) {
    this.resource = resource;
    this.toleratedMs = toleratedMs;
    this.samples = new long[size];
    this.sorted = new long[size];
  }

  void add(long delayMs, long nowNanos) {
    samples[next] = delayMs;
    next = (next + 1) % samples.length;
    System.arraycopy(samples, 0, sorted, 0, samples.length);
    Arrays.sort(sorted);
    long lastingMs = sorted[sorted.length - LASTING_RANK];
    long recentMs = sorted[sorted.length - RECENT_RANK];
    fitness = new Fitness(percent(lastingMs), percent(recentMs));
    if (lastingMs >= toleratedMs || (episode.isPresent() && recentMs >= toleratedMs)) {
      episode =
          Optional.of(new Episode(recentMs, episode.map(Episode::beganNanos).orElse(nowNanos)));
    } else {
      episode = Optional.empty();
    }
  }

  private int percent(long delayMs) {
    return (int) Math.min(Integer.MAX_VALUE, delayMs * Fitness.TOLERATED / toleratedMs);
  }

  Fitness fitness() {
    return fitness;
  }

  Optional<Impairment> impairment(long nowNanos) {
    return episode.map(known ->
        new Impairment(
            resource,
            known.delayMs,
            TimeUnit.NANOSECONDS.toMillis(Math.max(0, nowNanos - known.beganNanos))));
  }
}
