package io.quorate.storage.platform.memory;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The part of the {@link MemoryBudget} that one group, stream or peer holds. Closing the account
 * releases all of it, and later changes are ignored. Thread-safe and lock-free.
 */
public final class MemoryAccount implements AutoCloseable {
  /** An account may hold this much whatever its share, so small requests pass beside large ones. */
  public static final long GUARANTEED_BYTES = 64 << 10;

  /** An account is under pressure when it holds more than one of so many parts of its share. */
  private static final int PRESSURE_PARTS = 8;

  private static final long CLOSED = Long.MIN_VALUE;

  private final MemoryBudget budget;
  private final MemoryUse use;
  private final @Nullable MemoryAccount parent;
  private final boolean isExempt;
  private final AtomicLong held = new AtomicLong();

  MemoryAccount(
      MemoryBudget budget, MemoryUse use, @Nullable MemoryAccount parent, boolean isExempt) {
    this.budget = budget;
    this.use = use;
    this.parent = parent;
    this.isExempt = isExempt;
  }

  /** Opens an account that shares this account's part of the budget with its siblings. */
  public MemoryAccount child() {
    return new MemoryAccount(budget, use, this, isExempt);
  }

  public long heldBytes() {
    long bytes = held.get();
    return bytes == CLOSED ? 0 : bytes;
  }

  /**
   * Whether the account may grow by this much. Counts a rejection if not.
   *
   * @param isUrgent true to ignore the account's share and the limits of its use, so that the
   *     request passes unless the whole budget is full. It passes even if it is larger than the
   *     free memory, because the rest may be held by writes that wait for it.
   */
  public boolean admits(long bytes, boolean isUrgent) {
    boolean isAdmitted;
    if (isExempt) {
      isAdmitted = true;
    } else if (isUrgent || heldBytes() + bytes <= GUARANTEED_BYTES) {
      isAdmitted = !budget.isFull();
    } else {
      long free = budget.freeBytes(use);
      isAdmitted = bytes <= free && headroom(free) >= 0;
    }
    if (!isAdmitted) {
      budget.countRejection(use);
    }
    return isAdmitted;
  }

  /** Whether the owner should slow down if it can, so that it does not run into rejections. */
  public boolean isUnderPressure() {
    return parent == null
        ? !isExempt && PRESSURE_PARTS * heldBytes() > use.shareFactor * budget.freeBytes(use)
        : parent.isUnderPressure();
  }

  private long headroom(long free) {
    return (parent == null ? use.shareFactor * free : parent.headroom(free)) - heldBytes();
  }

  /** Reserves memory if the account's share allows it. */
  public boolean tryReserve(long bytes) {
    boolean isAdmitted = admits(bytes, false);
    if (isAdmitted) {
      reserve(bytes);
    }
    return isAdmitted;
  }

  /** Reserves memory without a check, for work that is already admitted. */
  public void reserve(long bytes) {
    long before;
    do {
      before = held.get();
      if (before == CLOSED) {
        return;
      }
    } while (!held.compareAndSet(before, before + bytes));
    changed(bytes);
  }

  public void release(long bytes) {
    reserve(-bytes);
  }

  /** Sets what the account holds, for memory that is measured instead of reserved. */
  public void resize(long bytes) {
    long before;
    do {
      before = held.get();
      if (before == CLOSED || before == bytes) {
        return;
      }
    } while (!held.compareAndSet(before, bytes));
    changed(bytes - before);
  }

  private void changed(long bytes) {
    if (parent == null) {
      budget.add(use, bytes);
    } else {
      parent.reserve(bytes);
    }
  }

  @Override
  public void close() {
    long before = held.getAndSet(CLOSED);
    if (before != CLOSED && before != 0) {
      changed(-before);
    }
  }
}
