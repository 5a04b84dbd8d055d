package io.quorate.gateway.batch;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.quorate.proto.vertx.VertxContexts;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;

/** An event loop's clock, timers and random numbers; tests supply their own. */
public interface LoopTimer {
  long nanoTime();

  /** The cluster time, for all that is compared with the times of changes. */
  default long clusterTimeMs() {
    return System.currentTimeMillis();
  }

  /** Runs a task on this event loop after the current one. */
  void soon(Runnable task);

  /** Runs a task on this event loop after a delay of at least one millisecond. */
  void schedule(long delayMs, Runnable task);

  /** Runs a task on this event loop after a delay with roughly microsecond precision. */
  void scheduleNanos(long delayNanos, Runnable task);

  /** Returns a future that completes on this event loop after a delay. */
  default Future<Void> after(long delayMs) {
    Promise<Void> passed = Promise.promise();
    schedule(delayMs, passed::complete);
    return passed.future();
  }

  /** Returns a random number from 0 to {@code bound}, exclusive, for jitter. */
  int random(int bound);

  /** Returns the delay before a retry: exponential backoff with jitter. */
  default int backoffMs(int attempt) {
    int bound = Math.min(100, 2 << Math.min(attempt, 10));
    return bound / 2 + random(bound / 2 + 1);
  }

  /** Returns the timer of the calling event loop, with this machine's clock as the cluster time. */
  static LoopTimer of(Vertx vertx) {
    return of(vertx, System::currentTimeMillis);
  }

  /** Returns the timer of the calling event loop. */
  static LoopTimer of(Vertx vertx, LongSupplier clusterTimeMs) {
    Context context = vertx.getOrCreateContext();
    return new LoopTimer() {
      @Override
      public long nanoTime() {
        return System.nanoTime();
      }

      @Override
      public long clusterTimeMs() {
        return clusterTimeMs.getAsLong();
      }

      @Override
      public void soon(Runnable task) {
        context.runOnContext(_ -> task.run());
      }

      @Override
      public void schedule(long delayMs, Runnable task) {
        vertx.setTimer(Math.max(1, delayMs), _ -> task.run());
      }

      @Override
      public void scheduleNanos(long delayNanos, Runnable task) {
        // Vert.x has no timers below a millisecond.
        var _ =
            VertxContexts.eventLoop(context)
                .schedule(() -> VertxContexts.emit(context, task), delayNanos, NANOSECONDS);
      }

      @Override
      public int random(int bound) {
        return ThreadLocalRandom.current().nextInt(bound);
      }
    };
  }
}
