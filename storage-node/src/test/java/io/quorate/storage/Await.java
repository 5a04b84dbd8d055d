package io.quorate.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Waits for a condition that other threads bring about. */
public final class Await {
  private static final int SECONDS = 60;

  private Await() {}

  /** Fails after a minute. */
  public static void until(BooleanSupplier condition) {
    until(condition, SECONDS);
  }

  public static void until(BooleanSupplier condition, int seconds) {
    var _ = value(() -> Optional.of(condition.getAsBoolean()).filter(holds -> holds), seconds);
  }

  /** Returns the first value that the probe finds. A second look might find none. */
  public static <T> T value(Supplier<Optional<T>> probe) {
    return value(probe, SECONDS);
  }

  private static <T> T value(Supplier<Optional<T>> probe, int seconds) {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    while (true) {
      Optional<T> found = probe.get();
      if (found.isPresent()) {
        return found.get();
      }
      assertThat(System.nanoTime()).as("waited too long").isLessThan(deadline);
      try {
        Thread.sleep(5);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new AssertionError(e);
      }
    }
  }
}
