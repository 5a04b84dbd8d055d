package io.quorate.storage.background.cut;

/**
 * The waits of cuts, derived from the measured duration of their rounds. A round includes the
 * network between the coordinator and a leader, the leader's round trip to its quorum, and the
 * load. Only the success of a cut depends on these waits, never its validity.
 *
 * <p>The estimates follow the slowest node: they rise at once, and decay slowly. A round that has
 * used up a wait raises its estimate, so a wait that is too short doubles. Pure and thread-safe.
 */
final class RoundTimes {
  /** Bounds all waits, also after a node was paused. */
  static final int MAX_ROUND_MS = 750;

  /**
   * An attempt that has just been staged needs up to four log entries and two calls. Each takes
   * half a round, and may queue behind another.
   */
  static final int DRAIN_ROUNDS = 6;

  /** All tenants' commits may be paused for this long, unless the network needs more. */
  private static final int MAX_LOADED_DRAIN_MS = 1_000;

  private static final int QUICK_ROUND_MS = 50;
  private static final double DECAY = 1.0 / 16;

  private double roundMs;
  private double drainedMs;

  /** Round one needs no quorum unless it holds, so it can only raise the estimate. */
  synchronized void observed(long tookMs) {
    roundMs = Math.max(roundMs, (int) Math.min(MAX_ROUND_MS, tookMs));
  }

  synchronized void confirmed(long tookMs) {
    roundMs = next(roundMs, (int) Math.min(MAX_ROUND_MS, tookMs));
  }

  synchronized void paused(long tookMs) {
    drainedMs = next(drainedMs, (int) Math.min(MAX_LOADED_DRAIN_MS, tookMs));
  }

  private static double next(double estimate, int sample) {
    return Math.max(sample, estimate + (sample - estimate) * DECAY);
  }

  synchronized int roundMs() {
    return (int) roundMs;
  }

  /** Whether a further round delays a cut by next to nothing. */
  boolean isQuick() {
    return roundMs() < QUICK_ROUND_MS;
  }

  /** A hold lasts from round one, which waits for the entries in flight, to round two. */
  int holdMs() {
    return 50 + 2 * roundMs();
  }

  /** How long a pause waits for the commits in flight. */
  synchronized int drainMs() {
    return Math.max(
        CommitPauses.MIN_DRAIN_MS + DRAIN_ROUNDS * roundMs(),
        Math.min(MAX_LOADED_DRAIN_MS, 2 * (int) drainedMs));
  }

  /** How long a leader waits for its quorum in round two. */
  int quorumMs() {
    return 800 + 2 * roundMs();
  }

  /** How long a cut that needs all its groups is retried: for an election and some attempts. */
  int patienceMs() {
    return 5_000 + 4 * roundMs();
  }
}
