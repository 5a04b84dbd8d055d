package io.quorate.runtime.metrics;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Limits one kind of log line to one a second, so that an overload does not fill a disk.
 * Thread-safe.
 */
public final class LineLimiter {
  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final LongSupplier nanoTime;
  private final AtomicLong nextNanos;
  private final AtomicLong skipped = new AtomicLong();

  public LineLimiter(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.nextNanos = new AtomicLong(nanoTime.getAsLong());
  }

  /**
   * Writes a line unless another was written in the last second.
   *
   * @param line gets the number of lines that were skipped since the previous one
   */
  public void write(LongConsumer line) {
    long now = nanoTime.getAsLong();
    long next = nextNanos.get();
    if (now - next >= 0 && nextNanos.compareAndSet(next, now + INTERVAL_NANOS)) {
      line.accept(skipped.getAndSet(0));
    } else {
      skipped.incrementAndGet();
    }
  }
}
