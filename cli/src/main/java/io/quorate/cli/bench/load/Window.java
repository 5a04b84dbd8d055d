package io.quorate.cli.bench.load;

/**
 * The measurement window, in nanoseconds of the clock that times operations. Operations scheduled
 * in it are measured; earlier ones are warm-up.
 *
 * @param toNanos exclusive; ignored if the window is endless
 * @param endless whether the window lasts until a given number of operations have started
 */
record Window(long fromNanos, long toNanos, boolean endless) {
  boolean contains(long nanos) {
    return nanos - fromNanos >= 0 && !ended(nanos);
  }

  boolean ended(long nanos) {
    return !endless && nanos - toNanos >= 0;
  }
}
