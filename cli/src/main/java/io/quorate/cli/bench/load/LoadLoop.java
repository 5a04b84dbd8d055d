package io.quorate.cli.bench.load;

import io.quorate.cli.bench.workload.OperationStream;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Starts operations on its links when they are due and a slot is free, and records their outcomes.
 *
 * <p>A generator that waits for a slow server under-reports latency (coordinated omission). So in
 * an open loop each operation has a scheduled start, and the backlog stays in the {@link Schedule}.
 * Runs on one event loop, except for {@link #connected} and {@link #finished}.
 */
final class LoadLoop implements Link.Owner {
  /** The interval between checks for timed-out operations. */
  private static final long SWEEP_NANOS = 100_000_000;

  /** The minimum timer delay; finer timers are not worth their cost. */
  private static final long MIN_DELAY_NANOS = 50_000;

  private final LoopClock timer;
  private final OperationStream operations;
  private final int links;
  private final long timeoutNanos;
  final LoadStatistics warmUp = new LoadStatistics();
  final LoadStatistics measured = new LoadStatistics();

  /** Completes when all links are open, or fails when one can't be opened. */
  final CompletableFuture<Void> connected = new CompletableFuture<>();

  /** Completes with the time at which the last operation ended. */
  final CompletableFuture<Long> finished = new CompletableFuture<>();

  /** The call slots of each link. */
  private final Map<Link, List<CallSlot>> calls = new HashMap<>();

  private final ArrayDeque<CallSlot> free = new ArrayDeque<>();
  private final Set<Link> unflushed = new LinkedHashSet<>();
  private @Nullable Schedule schedule;
  private int inFlight;
  private boolean tickPending;

  LoadLoop(LoopClock timer, OperationStream operations, int links, long timeoutNanos) {
    this.timer = timer;
    this.operations = operations;
    this.links = links;
    this.timeoutNanos = timeoutNanos;
  }

  void start(Schedule begun) {
    schedule = begun;
    failRunOnError(this::sweep);
  }

  /**
   * The event loop would only log an exception, and the run would wait for a sweep that never
   * comes.
   */
  private void failRunOnError(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException e) {
      finished.completeExceptionally(e);
    }
  }

  @Override
  public void ready(Link link) {
    List<CallSlot> places =
        calls.computeIfAbsent(
            link,
            opened ->
                Stream.generate(() -> new CallSlot(opened)).limit(opened.capacity()).toList());
    // Slots that were free when the link was lost are still in the queue.
    free.removeAll(places);
    free.addAll(places);
    if (calls.size() == links) {
      connected.complete(null);
    }
    begin();
  }

  @Override
  public void unreachable(Link link, IOException why) {
    connected.completeExceptionally(why);
  }

  @Override
  public void ended(CallSlot call, @Nullable String error) {
    long now = timer.nanoTime();
    call.end();
    inFlight--;
    Schedule running = schedule;
    if (running == null) {
      return;
    }
    LoadStatistics tally = running.measures(call.intendedNanos) ? measured : warmUp;
    tally.ended(call.operation().kind(), now - call.intendedNanos, error);
    // The slots of a lost link are freed when it reconnects.
    if (call.link.isOpen()) {
      if (free.isEmpty() && running.due(now)) {
        begin(call, running, now);
      } else {
        free.add(call);
      }
    }
    finishIfOver(running, now);
  }

  @Override
  public void idle() {
    begin();
  }

  /** Starts the due operations for which a slot is free, then flushes the links. */
  private void begin() {
    Schedule running = schedule;
    if (running != null) {
      long now = timer.nanoTime();
      while (!free.isEmpty() && running.due(now)) {
        CallSlot call = free.remove();
        if (call.link.isOpen()) {
          begin(call, running, now);
        }
      }
      tickWhenDue(running, now);
    }
    unflushed.forEach(Link::flush);
    unflushed.clear();
  }

  private void begin(CallSlot call, Schedule running, long now) {
    call.begin(running.take(now), now);
    operations.next(call.operation());
    inFlight++;
    call.link.send(call);
    unflushed.add(call.link);
  }

  private void tickWhenDue(Schedule running, long now) {
    if (!running.isOpen() || tickPending || free.isEmpty() || running.over(now)) {
      return;
    }
    tickPending = true;
    timer.schedule(
        Math.max(MIN_DELAY_NANOS, running.nextIntended() - now),
        () -> {
          tickPending = false;
          begin();
        });
  }

  private void sweep() {
    Schedule running = schedule;
    if (running == null || finished.isDone()) {
      return;
    }
    long now = timer.nanoTime();
    for (List<CallSlot> places : calls.values()) {
      for (CallSlot call : places) {
        if (call.inFlightSinceBefore(now - timeoutNanos)) {
          call.link.abandon(call, "no_answer");
        }
      }
    }
    begin();
    finishIfOver(running, now);
    timer.schedule(SWEEP_NANOS, () -> failRunOnError(this::sweep));
  }

  private void finishIfOver(Schedule running, long now) {
    if (inFlight == 0 && running.over(now) && !finished.isDone()) {
      running.giveUp(now, operations, measured);
      finished.complete(now);
    }
  }
}
