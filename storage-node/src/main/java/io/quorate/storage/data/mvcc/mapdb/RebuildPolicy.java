package io.quorate.storage.data.mvcc.mapdb;

import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * When and how fast the tree files of open stores are rebuilt.
 *
 * @param isWasteful selects the trees that are worth a rebuild
 * @param pauseNanos the pause between two rebuilds of one store, which each failure in a row
 *     doubles
 */
record RebuildPolicy(
    BackgroundRateLimit pace,
    Predicate<CurrentTree> isWasteful,
    long pauseNanos,
    TreeRebuild.Limits limits) {
  private static final int MAX_DOUBLINGS = 5;

  static RebuildPolicy of(BackgroundRateLimit pace) {
    return new RebuildPolicy(
        pace, CurrentTree::isWasteful, TimeUnit.MINUTES.toNanos(5), TreeRebuild.Limits.DEFAULT);
  }

  long pauseNanosAfter(int failures) {
    return pauseNanos << Math.min(failures, MAX_DOUBLINGS);
  }
}
