package io.quorate.storage.platform.memory;

import io.quorate.model.catalog.CatalogKeys;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * The heap that a node's queues and buffers may take together. Each group, stream or peer reserves
 * memory through a {@link MemoryAccount}, and applies backpressure when a reservation is rejected.
 *
 * <p>Accounts share the budget by dynamic thresholds (Choudhury and Hahne, 1998): an account may
 * grow while it holds less than a multiple of the memory that is still free. With a factor of four,
 * a lone account can take four fifths, many busy accounts get equal shares, and some memory stays
 * free for an account that becomes busy.
 *
 * <p>Thread-safe, lock-free and never blocking. A check and its reservation are separate steps, so
 * each of several concurrent threads can exceed a limit by one reservation.
 */
@SuppressWarnings("EnumOrdinal") // the counters are arrays with one element for each use
public final class MemoryBudget {
  /** The smallest budget, in which the largest request still fits. */
  public static final long MIN_BYTES = 32L << 20;

  /** The copies that one thread makes of the largest response or log entry. */
  private static final long THREAD_BYTES = 16L << 20;

  private final long limitBytes;
  private final RequestIdBudget requestIds;
  private final AtomicLong totalBytes = new AtomicLong();
  private final AtomicLongArray usedBytes = new AtomicLongArray(MemoryUse.values().length);
  private final AtomicLongArray rejections = new AtomicLongArray(MemoryUse.values().length);

  public MemoryBudget(long limitBytes) {
    this.limitBytes = limitBytes;
    this.requestIds = new RequestIdBudget(limitBytes);
  }

  /** The default budget: half of the heap. The rest is for idle groups and short-lived copies. */
  public static MemoryBudget ofHeap() {
    return new MemoryBudget(Math.max(MIN_BYTES, Runtime.getRuntime().maxMemory() / 2));
  }

  /** Opens an account, which its owner must close. */
  public MemoryAccount account(MemoryUse use) {
    return new MemoryAccount(this, use, null, false);
  }

  /** Opens a group's account. The group {@code meta} is counted, but never rejected. */
  public MemoryAccount account(MemoryUse use, String groupId) {
    return new MemoryAccount(this, use, null, isExempt(groupId));
  }

  /** Whether a group must progress whatever the other groups hold. */
  public static boolean isExempt(String groupId) {
    return groupId.equals(CatalogKeys.GROUP);
  }

  /** A separate budget of the same size, for memory outside the heap. */
  public RequestIdBudget requestIds() {
    return requestIds;
  }

  public long limitBytes() {
    return limitBytes;
  }

  public long usedBytes(MemoryUse use) {
    return usedBytes.get(use.ordinal());
  }

  /** The number of rejected reservations since the start. */
  public long rejections(MemoryUse use) {
    return rejections.get(use.ordinal());
  }

  /**
   * How many threads may build responses, or replay logs, at the same time. Their copies are too
   * short-lived to be reserved, so the number of threads bounds them.
   */
  public int maxThreads() {
    return (int) Math.max(2, limitBytes / THREAD_BYTES);
  }

  /** The bytes by which a use may still grow; negative if it is over a limit. */
  long freeBytes(MemoryUse use) {
    return Math.min(
        (long) (use.ceiling * limitBytes) - totalBytes.get(),
        (long) (use.cap * limitBytes) - usedBytes(use));
  }

  boolean isFull() {
    return totalBytes.get() >= limitBytes;
  }

  void add(MemoryUse use, long bytes) {
    totalBytes.addAndGet(bytes);
    usedBytes.addAndGet(use.ordinal(), bytes);
  }

  void countRejection(MemoryUse use) {
    rejections.incrementAndGet(use.ordinal());
  }
}
