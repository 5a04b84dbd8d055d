package io.quorate.cli.bulk;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.tls.CertificateFault;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Exponential backoff for the retries of one request, through an outage that outlasts the client's
 * own. A write must keep its idempotency key. Not thread-safe.
 */
final class Backoff {
  private static final long FIRST_DELAY_MS = 50;
  private static final long MAX_DELAY_MS = 2_000;

  /** Half of the time for which a group deduplicates. The client may resend for the other half. */
  private static final long MAX_RESEND_NANOS = TimeUnit.MINUTES.toNanos(5);

  private long deadlineNanos;
  private long sentNanos;
  private @Nullable QuorateException unknown;
  private int failures;

  Backoff(Duration retryFor) {
    deadlineNanos = System.nanoTime() + retryFor.toNanos();
  }

  /** Sends a request until it succeeds, fails permanently, or the time has run out. */
  <T> T retry(Supplier<T> request) throws InterruptedException {
    while (true) {
      sentNanos = System.nanoTime();
      try {
        return request.get();
      } catch (QuorateException e) {
        if (!e.code().isTransient() || CertificateFault.of(e).isPresent()) {
          throw Objects.requireNonNullElse(unknown, e);
        }
        pause(e);
      }
    }
  }

  /** Whether an attempt had an unknown outcome. */
  boolean mayBeApplied() {
    return unknown != null;
  }

  /** Starts again with the shortest delay, after some progress. The deadline remains. */
  void reset() {
    failures = 0;
  }

  /** Waits before the next attempt, or throws the last error if the time has run out. */
  void pause(QuorateException last) throws InterruptedException {
    if (unknown == null && last.code() == ErrorCode.OUTCOME_UNKNOWN) {
      unknown = last;
      deadlineNanos = sentNanos + Math.min(deadlineNanos - sentNanos, MAX_RESEND_NANOS);
    }
    long ceiling = Math.min(MAX_DELAY_MS, FIRST_DELAY_MS << Math.min(failures++, 10));
    long delayMs = ThreadLocalRandom.current().nextLong(ceiling / 2, ceiling + 1);
    if (System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(delayMs) > deadlineNanos) {
      throw Objects.requireNonNullElse(unknown, last);
    }
    TimeUnit.MILLISECONDS.sleep(delayMs);
  }
}
