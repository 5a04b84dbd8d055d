package io.quorate.cli;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A read, and a write on the condition of that read's entity tag. An older gateway sends no tag,
 * and the write is then unconditional.
 *
 * @param <E> the checked exception of an attempt
 */
@FunctionalInterface
public interface ConditionalUpdate<T, E extends Exception> {
  int MAX_ATTEMPTS = 16;

  T attempt() throws E;

  /** Repeats an update, after a random pause, while other requests come between its two steps. */
  static <T, E extends Exception> T retried(ConditionalUpdate<T, E> update) throws E {
    for (int attempt = 1; ; attempt++) {
      try {
        return update.attempt();
      } catch (QuorateException e) {
        if (e.code() != ErrorCode.PRECONDITION_FAILED || attempt == MAX_ATTEMPTS) {
          throw e;
        }
      }
      // An interrupt ends the pause, and the next call then fails.
      long pauseMs = ThreadLocalRandom.current().nextLong(attempt * 50L);
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pauseMs));
    }
  }
}
