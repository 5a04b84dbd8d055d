package io.quorate.client;

import io.quorate.proto.error.QuorateException;
import java.time.Duration;

/**
 * Runs a test of a real timeout at any speed of the machine. If the timeout expires before the step
 * that it should interrupt, the test runs again with twice the time. A failed assertion is final.
 */
final class GrowingTimeout {
  interface Trial {
    /** Returns false if the timeout expired too early. */
    boolean run(Duration timeout) throws Exception;
  }

  private GrowingTimeout() {}

  static void run(Trial trial) throws Exception {
    for (long timeoutMs = 200; timeoutMs < 60_000; timeoutMs *= 2) {
      if (trial.run(Duration.ofMillis(timeoutMs))) {
        return;
      }
    }
    throw new AssertionError("no timeout was long enough");
  }

  static boolean expiredBeforeSending(QuorateException error) {
    return error.detail().endsWith("or the token store");
  }
}
