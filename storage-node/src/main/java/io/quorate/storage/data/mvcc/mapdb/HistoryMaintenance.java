package io.quorate.storage.data.mvcc.mapdb;

import java.io.IOException;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * The background work on a {@link History}: merging its files, and verifying them. It retains only
 * the files that it is reading, so that the others can be dropped meanwhile. Thread-safe.
 *
 * @param usableBytes the free space of the history's disk
 */
record HistoryMaintenance(History history, MergePolicy policy, LongSupplier usableBytes) {
  private static final int STEP_BYTES = 64 << 10;

  boolean isMergeDue() {
    try (Generations all = history.retain()) {
      return !policy.plan(all.list(), history.retention()).isEmpty();
    }
  }

  /**
   * Does the merges that are due now and fit the disk; blocks. For one thread at a time.
   *
   * @param pace is called with the bytes that were copied, and may throw to end the work
   */
  void merge(IntConsumer pace) throws IOException {
    HistoryRetention retention = history.retention();
    List<MergePolicy.Plan> plans;
    try (Generations all = history.retain()) {
      plans = policy.plan(all.list(), retention);
    }
    IntConsumer progress = inSteps(pace);
    for (MergePolicy.Plan plan : plans) {
      // Require twice the space of the copy: a write that finds the disk full stops the replica.
      if (usableBytes.getAsLong() < 2 * plan.bytes()) {
        continue;
      }
      rewrite(plan.sources(), plan.records(), retention, record -> false, progress);
    }
  }

  /**
   * Rewrites each sealed file that has an unneeded record or a purged value which was superseded by
   * a revision. Blocks, and must not run beside {@link #merge}.
   */
  void erase(HistoryRetention retention, long revision, IntConsumer pace) throws IOException {
    IntConsumer progress = inSteps(pace);
    Predicate<KeyspaceSection> hasUnneeded =
        section ->
            section.minSupersededBy()
                <= Math.min(
                    revision,
                    Math.max(
                        retention.floorOf(section.keyspace()),
                        retention.lastErasable(section.keyspace())));
    Predicate<HistoryRecord> isPurged =
        record -> record.supersededBy() <= Math.min(revision, retention.erasableUpTo(record.key()));
    for (Generation file : history.unretained()) {
      if (file.isSealed() && file.tryRetain()) {
        try {
          if (file.index().sections().stream().anyMatch(hasUnneeded)) {
            requireSpaceFor(file.usedBytes());
            rewrite(List.of(file), file.index().records(), retention, isPurged, progress);
          }
        } finally {
          file.release();
        }
      }
    }
  }

  /** Requires twice the space of a copy: a write that finds the disk full stops the replica. */
  private void requireSpaceFor(long copyBytes) throws IOException {
    if (usableBytes.getAsLong() < 2 * copyBytes) {
      throw new IOException(
          "a copy of the history needs " + 2 * copyBytes + " free bytes on the disk");
    }
  }

  private void rewrite(
      List<Generation> files,
      int records,
      HistoryRetention retention,
      Predicate<HistoryRecord> isPurged,
      IntConsumer progress)
      throws IOException {
    try (Generations sources = history.retain(files)) {
      history.replace(
          sources.list(),
          HistoryMerge.merge(
              sources, records, retention.filter(), isPurged, history.nextFile(), progress));
    }
  }

  /**
   * Verifies every record and index block of the files that exist at the call; blocks.
   *
   * @param pace is called with the bytes that were read, and may throw to end the work
   * @throws io.quorate.storage.data.mvcc.StoreDamagedException at the first damage
   */
  void verify(IntConsumer pace) {
    IntConsumer progress = inSteps(pace);
    for (Generation generation : history.unretained()) {
      if (generation.tryRetain()) {
        try {
          generation.index().verify(progress);
        } finally {
          generation.release();
        }
      }
    }
  }

  /** Calls a rate limit only once for many small records. */
  static IntConsumer inSteps(IntConsumer pace) {
    return new IntConsumer() {
      private int unpaced;

      @Override
      public void accept(int bytes) {
        unpaced += bytes;
        if (unpaced >= STEP_BYTES) {
          pace.accept(unpaced);
          unpaced = 0;
        }
      }
    };
  }
}
