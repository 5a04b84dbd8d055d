package io.quorate.storage.data.group;

import io.quorate.storage.data.apply.state.DeletedValues.Totals;
import io.quorate.storage.data.command.Command.LimitDeletions;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Decides how many bytes the deletions of a leader's next entry may copy to the history. Disks are
 * measured with a delay, so recent deletions count as not yet measured. Used under the proposer's
 * lock, except {@link #measureBy}.
 */
final class DeletionBudget {
  /** Without any space, the history is discarded after this much, and not after each deletion. */
  private static final long MIN_BYTES = 1 << 20;

  /** Longer than the age of a measurement. Deletions count for one to two periods. */
  private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(3);

  private final Supplier<Totals> totals;
  private final LongSupplier nanoTime;
  private volatile Supplier<DeletionSpace> disks = () -> DeletionSpace.UNLIMITED;

  private long periodStartNanos;

  // The deleted bytes at the start of this period and of the previous one.
  private long atPeriod;
  private long atPreviousPeriod;

  /** The totals when the space ran out, or after the last discard. */
  private Totals atShortage = new Totals(0, 0);

  private boolean isShort;

  DeletionBudget(Supplier<Totals> totals, LongSupplier nanoTime) {
    this.totals = totals;
    this.nanoTime = nanoTime;
    this.periodStartNanos = nanoTime.getAsLong() - 2 * PERIOD_NANOS;
  }

  void measureBy(Supplier<DeletionSpace> disks) {
    this.disks = disks;
  }

  /** The limit for an entry. Deletions that can wait leave half of the share to the others. */
  LimitDeletions limitOf(List<QueuedCommands> batch) {
    DeletionSpace space = disks.get();
    if (space.shareBytes() == Long.MAX_VALUE) {
      isShort = false;
      return LimitDeletions.NONE;
    }
    if (batch.stream().noneMatch(QueuedCommands::mayDelete)) {
      return LimitDeletions.NONE;
    }
    Totals now = totals.get();
    long recent = recentBytes(now.deletedBytes());
    long left = space.maxBytes() - recent;
    // The totals begin again when a snapshot replaces the store.
    if (!isShort
        || now.discards() != atShortage.discards()
        || now.deletedBytes() < atShortage.deletedBytes()) {
      atShortage = now;
    }
    isShort = left < MIN_BYTES;
    long bytes =
        isShort ? Math.max(0, MIN_BYTES - (now.deletedBytes() - atShortage.deletedBytes())) : left;
    return new LimitDeletions(
        bytes, Math.max(0, space.shareBytes() / 2 - recent), space.isDiskFull());
  }

  private long recentBytes(long deletedBytes) {
    long nowNanos = nanoTime.getAsLong();
    long ageNanos = nowNanos - periodStartNanos;
    if (ageNanos >= PERIOD_NANOS) {
      atPreviousPeriod = ageNanos < 2 * PERIOD_NANOS ? atPeriod : deletedBytes;
      atPeriod = deletedBytes;
      periodStartNanos = nowNanos;
    }
    return Math.max(0, deletedBytes - atPreviousPeriod);
  }
}
