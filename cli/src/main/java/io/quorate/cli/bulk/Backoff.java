package io.quorate.cli.bulk;

import io.quorate.proto.error.QuorateException;
import io.quorate.proto.tls.CertificateFault;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Exponential backoff for the retries of one idempotent request. Not thread-safe. */
final class Backoff {
  private static final long FIRST_DELAY_MS = 50;
  private static final long MAX_DELAY_MS = 2_000;

  private final long deadlineNanos;
  private int failures;

  Backoff(Duration retryFor) {
    deadlineNanos = System.nanoTime() + retryFor.toNanos();
  }

  /** Sends a request until it succeeds, fails permanently, or the time has run out. */
  <T> T retry(Supplier<T> request) throws InterruptedException {
    while (true) {
      try {
        return request.get();
      } catch (QuorateException e) {
        if (!e.code().isTransient() || CertificateFault.of(e).isPresent()) {
          throw e;
        }
        pause(e);
      }
    }
  }

  /** Starts again with the shortest delay, after some progress. The deadline remains. */
  void reset() {
    failures = 0;
  }

  /** Waits before the next attempt, or throws the last error if the time has run out. */
  void pause(QuorateException last) throws InterruptedException {
    long ceiling = Math.min(MAX_DELAY_MS, FIRST_DELAY_MS << Math.min(failures++, 10));
    long delayMs = ThreadLocalRandom.current().nextLong(ceiling / 2, ceiling + 1);
    if (System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(delayMs) > deadlineNanos) {
      throw last;
    }
    TimeUnit.MILLISECONDS.sleep(delayMs);
  }
}
