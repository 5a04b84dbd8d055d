package io.quorate.runtime.jvm;

/**
 * Decides from the allocation rate when the heap shrinks and grows. Each change costs a full
 * collection, so the two thresholds are far apart, and shrinking is rare. For one thread.
 */
final class HeapPolicy {
  enum Step {
    KEEP,
    SHRINK,
    GROW
  }

  static final int CHECK_SECONDS = 2;

  private static final long IDLE_BYTES_PER_SECOND = 4 << 20;
  private static final long BUSY_BYTES_PER_SECOND = 16 << 20;
  private static final int IDLE_SECONDS = 60;
  private static final int MAX_BACKOFF_SECONDS = 600;

  /**
   * A shorter load keeps the small heap. Such a burst often follows a change of leader or of the
   * machines, when the CPU is contended, and a pause is both longest and most harmful.
   */
  private static final int SUSTAINED_SECONDS = 10;

  /**
   * After this much load, a lull is likely to end, and two resizings would slow the next requests.
   */
  private static final int WARM_SECONDS = 30;

  private static final int IDLE_SECONDS_WHEN_WARM = 900;

  /** A full collection's pause grows with the live objects. */
  private static final long MAX_LIVE_BYTES = 64 << 20;

  /** With many live objects, early collections must stay rare. */
  private static final int USED_TO_LIVE_BYTES = 3;

  /** A gateway with more has many clients, which the heap is for, and its pauses are long. */
  private static final long MAX_LIVE_BYTES_FOR_EARLY_COLLECTION = 128 << 20;

  /** A leader that pauses for longer can lose its office at the default election timeout. */
  private static final long MAX_PAUSE_MS = 500;

  private static final int LONG_PAUSE_BACKOFF_SECONDS = 86_400;

  private long busySeconds;
  private long busySecondsInARow;
  private long idleSeconds;
  private long idleBytes;
  private long secondsSinceShrink;

  /** Doubles with each shrinking, so that a periodic load causes few pauses. */
  private long backoffSeconds = IDLE_SECONDS / 2;

  /** The least that a collection has left since the last shrinking. More was a passing load. */
  private long liveBytes;

  /**
   * Is called every {@link #CHECK_SECONDS}.
   *
   * @param allocatedBytes since the last call
   * @param survivedBytes what the last full collection has left
   */
  Step next(long allocatedBytes, long survivedBytes, boolean isShrunk) {
    liveBytes = Math.min(liveBytes, survivedBytes);
    secondsSinceShrink += CHECK_SECONDS;
    idleSeconds += CHECK_SECONDS;
    idleBytes += allocatedBytes;
    if (allocatedBytes > BUSY_BYTES_PER_SECOND * CHECK_SECONDS) {
      busySeconds += CHECK_SECONDS;
      busySecondsInARow += CHECK_SECONDS;
      restartIdleTime();
      return isShrunk && busySecondsInARow >= SUSTAINED_SECONDS ? Step.GROW : Step.KEEP;
    }
    busySecondsInARow = 0;
    if (idleSeconds < (busySeconds < WARM_SECONDS ? IDLE_SECONDS : IDLE_SECONDS_WHEN_WARM)) {
      return Step.KEEP;
    }
    boolean isIdle = idleBytes <= IDLE_BYTES_PER_SECOND * idleSeconds;
    restartIdleTime();
    boolean isCheap = liveBytes <= MAX_LIVE_BYTES && secondsSinceShrink >= backoffSeconds;
    if (isShrunk || !isIdle || !isCheap) {
      return Step.KEEP;
    }
    secondsSinceShrink = 0;
    backoffSeconds = Math.min(2 * backoffSeconds, MAX_BACKOFF_SECONDS);
    liveBytes = Long.MAX_VALUE;
    return Step.SHRINK;
  }

  /**
   * Whether the old generation should be collected before it is full. Garbage would otherwise touch
   * all of a heap that is meant for many clients, and the system would never get that memory back.
   *
   * @param usedBytes of the old generation
   * @param survivedBytes what the last full collection has left
   * @param garbageBytes how much of the old generation may fill, however few objects are live
   */
  static boolean isCollectionDue(long usedBytes, long survivedBytes, long garbageBytes) {
    return survivedBytes <= MAX_LIVE_BYTES_FOR_EARLY_COLLECTION
        && usedBytes > Math.max(garbageBytes, USED_TO_LIVE_BYTES * survivedBytes);
  }

  /** Records how long a step took. A process with little CPU time must not repeat it often. */
  void paused(long pauseMs) {
    if (pauseMs > MAX_PAUSE_MS) {
      secondsSinceShrink = 0;
      backoffSeconds = LONG_PAUSE_BACKOFF_SECONDS;
    }
  }

  private void restartIdleTime() {
    idleSeconds = 0;
    idleBytes = 0;
  }
}
