package io.quorate.cli.bench.load;

import io.netty.channel.EventLoop;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Runs a load test: opens all links, starts all loops together, and aggregates their statistics
 * every second. The calling thread blocks.
 */
public record LoadGenerator(LoadPlan plan, Protocol protocol, Listener listener) {
  private static final long CONNECT_SECONDS = 15;
  private static final long SECOND_NANOS = 1_000_000_000;

  /** How long an overdue run may go without an operation ending, as while a server restarts. */
  private static final Duration STALL = Duration.ofMinutes(1);

  /** Receives the progress of a run, on the thread that called it. */
  public interface Listener {
    /** Called when all links are open, before the first operation. */
    default void connected() throws IOException {}

    /**
     * Called about once a second.
     *
     * @param second the operations that ended in that second
     * @param isWarmUp whether that second is part of the warm-up
     * @param elapsedNanos the time since the start, including the warm-up
     */
    void second(LoadResult second, boolean isWarmUp, long elapsedNanos);
  }

  /** Runs a load test without a listener. */
  public static LoadResult run(LoadPlan plan, Protocol protocol)
      throws IOException, InterruptedException {
    return new LoadGenerator(plan, protocol, (second, isWarmUp, elapsed) -> {}).run();
  }

  /**
   * Blocks until the measurement window has ended and no operation is in flight.
   *
   * @throws IOException if the server is unreachable at the start, or if the run can't end because
   *     operations have stopped ending; other failures count as errors
   */
  public LoadResult run() throws IOException, InterruptedException {
    return run(STALL);
  }

  LoadResult run(Duration stall) throws IOException, InterruptedException {
    try (EventLoops threads = new EventLoops(plan.threads())) {
      List<LoadLoop> loops = new ArrayList<>();
      List<Link> links = new ArrayList<>();
      try {
        connect(threads, loops, links);
        listener.connected();
        return measure(threads, loops, stall);
      } finally {
        // Close the links before their event loops shut down.
        links.forEach(Link::close);
      }
    }
  }

  private void connect(EventLoops threads, List<LoadLoop> loops, List<Link> links)
      throws IOException, InterruptedException {
    for (int i = 0; i < plan.threads(); i++) {
      EventLoop thread = threads.get(i);
      int share = plan.links() / plan.threads() + (i < plan.links() % plan.threads() ? 1 : 0);
      LoadLoop loop =
          new LoadLoop(
              new EventLoops.LoopTimer(thread),
              plan.workload().stream(i, plan.threads()),
              share,
              plan.timeout().toNanos());
      loops.add(loop);
      Supplier<Link> open = () -> protocol.open(thread, loop);
      links.addAll(EventLoops.on(thread, () -> Stream.generate(open).limit(share).toList()).join());
    }
    try {
      allOf(loops, loop -> loop.connected).get(CONNECT_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException why ? why : new IOException(e.getCause());
    } catch (TimeoutException e) {
      throw new IOException("no connection within " + CONNECT_SECONDS + " s", e);
    }
  }

  private LoadResult measure(EventLoops threads, List<LoadLoop> loops, Duration stall)
      throws IOException, InterruptedException {
    long start = System.nanoTime();
    long from = start + plan.warmUp().toNanos();
    Window window = new Window(from, from + plan.duration().toNanos(), plan.operations() > 0);
    for (int i = 0; i < loops.size(); i++) {
      LoadLoop loop = loops.get(i);
      Schedule schedule =
          new Schedule(start, window, plan.perSecond(), plan.operations(), i, loops.size());
      threads.get(i).execute(() -> loop.start(schedule));
    }
    CompletableFuture<Void> finished = allOf(loops, loop -> loop.finished);
    LoadResult.Builder total = new LoadResult.Builder();
    long secondAt = start;
    long cpuAtSecond = threads.cpuNanos();
    long cpuAtWindow = cpuAtSecond;
    StallDeadline deadline = new StallDeadline(plan, window, stall);
    boolean isOver;
    do {
      boolean isWarmUp = secondAt - from < 0;
      boolean endsWarmUp = isWarmUp && from - secondAt < SECOND_NANOS;
      // Check for the end before draining, so that the last drain misses nothing.
      isOver = isDone(finished, endsWarmUp ? from : secondAt + SECOND_NANOS);
      LoadResult.Builder measured = new LoadResult.Builder();
      LoadResult.Builder warm = new LoadResult.Builder();
      for (LoadLoop loop : loops) {
        loop.measured.drainTo(measured);
        loop.warmUp.drainTo(warm);
      }
      long now = System.nanoTime();
      long cpu = threads.cpuNanos();
      LoadResult second = measured.build(now - secondAt, cpu - cpuAtSecond);
      total.add(second);
      LoadResult warmSecond = warm.build(now - secondAt, cpu - cpuAtSecond);
      listener.second(isWarmUp ? warmSecond : second, isWarmUp, now - start);
      if (!isOver) {
        deadline.check(now, second, warmSecond);
      }
      secondAt = now;
      cpuAtSecond = cpu;
      cpuAtWindow = isWarmUp ? cpu : cpuAtWindow;
    } while (!isOver);
    long end = window.toNanos();
    if (window.endless()) {
      end = loops.stream().mapToLong(loop -> loop.finished.join()).max().orElseThrow();
    }
    return total.build(end - from, cpuAtSecond - cpuAtWindow);
  }

  private static CompletableFuture<Void> allOf(
      List<LoadLoop> loops, Function<LoadLoop, CompletableFuture<?>> event) {
    return CompletableFuture.allOf(loops.stream().map(event).toArray(CompletableFuture<?>[]::new));
  }

  /** Waits until the run ends or the given time; returns whether the run has ended. */
  private static boolean isDone(CompletableFuture<Void> finished, long untilNanos)
      throws InterruptedException {
    try {
      finished.get(Math.max(1, untilNanos - System.nanoTime()), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      // The normal case: the second has elapsed.
    } catch (ExecutionException e) {
      throw new CompletionException(e.getCause());
    }
    return finished.isDone();
  }
}
