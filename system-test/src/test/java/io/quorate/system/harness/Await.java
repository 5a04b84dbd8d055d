package io.quorate.system.harness;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Predicate;

/** Polls a condition until it holds. At the deadline, it fails with the last observed state. */
public final class Await {
  /** Bounds what hangs. How long something takes is judged where it is measured. */
  public static final Duration PATIENCE = Duration.ofMinutes(5);

  private static final long CHECK_INTERVAL_MS = 25;

  private Await() {}

  /** The condition's problem, or empty when it holds. An exception is a problem like any other. */
  public interface Condition {
    Optional<String> problem() throws Exception;
  }

  /** Returns the milliseconds that it took. */
  public static long until(String what, Duration deadline, Condition condition)
      throws InterruptedException {
    long start = System.nanoTime();
    while (true) {
      Optional<String> problem = problemOf(condition);
      long millis = (System.nanoTime() - start) / 1_000_000;
      if (problem.isEmpty()) {
        return millis;
      }
      if (millis > deadline.toMillis()) {
        throw new AssertionError(what + ": not within " + deadline + ": " + problem.get());
      }
      Thread.sleep(CHECK_INTERVAL_MS);
    }
  }

  /** Polls a value until it passes the test, and returns it. A failure shows the last value. */
  public static <T> T until(String what, Duration deadline, Callable<T> probe, Predicate<T> test)
      throws InterruptedException {
    Holder<T> last = new Holder<>();
    until(
        what,
        deadline,
        () -> {
          last.value = probe.call();
          return test.test(last.value) ? Optional.empty() : Optional.of("got " + last.value);
        });
    return last.value;
  }

  public static <T> T until(String what, Callable<T> probe, Predicate<T> test)
      throws InterruptedException {
    return until(what, PATIENCE, probe, test);
  }

  public static void untilTrue(String what, Callable<Boolean> condition)
      throws InterruptedException {
    until(what, condition, holds -> holds);
  }

  private static Optional<String> problemOf(Condition condition) throws InterruptedException {
    try {
      return condition.problem();
    } catch (InterruptedException e) {
      throw e;
    } catch (Exception e) {
      return Optional.of(e.toString());
    }
  }

  /** The value, once it can be had without an exception. */
  public static <T> T value(String what, Duration deadline, Callable<T> supplier)
      throws InterruptedException {
    return until(what, deadline, supplier, value -> true);
  }

  private static final class Holder<T> {
    private T value;
  }
}
