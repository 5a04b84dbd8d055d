package io.quorate.storage.data.reads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.runtime.fair.Work;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FairReadsTest {
  private final Deque<Runnable> invitations = new ArrayDeque<>();
  private final List<String> events = new ArrayList<>();
  private final FairReads reads = new FairReads(invitations::add, 10);

  @Test
  void aSmallScanGoesBeforeManyLargeOnes() {
    IntStream.range(0, 8).forEach(scan -> submit(2, "large" + scan, 600));
    submit(3, "small", 6);
    invitations.remove().run();
    assertThat(events).containsExactly("small");
  }

  @Test
  void whoHasTheMostWaitingMakesRoom() {
    IntStream.range(0, 10).forEach(scan -> submit(2, "large" + scan, 600));
    assertThatThrownBy(() -> submit(2, "one more", 600))
        .isInstanceOf(RejectedExecutionException.class);
    submit(3, "small", 6);
    assertThat(events).containsExactly("large9 refused");
    invitations.forEach(Runnable::run);
    assertThat(events).hasSize(11).contains("small", "large0", "large8").doesNotContain("large9");
  }

  /** The thread that was to take the large one takes the small one, and there will be no other. */
  @Test
  void whoseThreadAnotherTaskTookIsToldWhenThreadsEnd() {
    FairReads ending =
        new FairReads(
            invitation -> {
              if (!invitations.isEmpty()) {
                invitations.remove().run();
                throw new RejectedExecutionException("the threads are ending");
              }
              invitations.add(invitation);
            },
            10);
    submit(ending, 2, "large", 600);
    submit(ending, 3, "small", 6);
    assertThat(events).containsExactly("small", "large refused");
  }

  @Test
  void eachTaskIsRunOrRefusedOnce() throws InterruptedException {
    int tasks = 20_000;
    List<AtomicInteger> ends =
        Collections.nCopies(tasks, 0).stream().map(AtomicInteger::new).toList();
    ThreadPoolExecutor threads =
        new ThreadPoolExecutor(3, 3, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(16));
    FairReads fair = new FairReads(threads, 16);
    List<Thread> callers =
        IntStream.range(0, 4)
            .mapToObj(caller ->
                new Thread(() -> {
                  for (int task = caller; task < tasks; task += 4) {
                    AtomicInteger end = ends.get(task);
                    try {
                      fair.execute(
                          new ReadTask(task % 7, 1, end::incrementAndGet, end::incrementAndGet));
                    } catch (RejectedExecutionException e) {
                      end.incrementAndGet();
                    }
                    if (task == tasks / 2) {
                      threads.shutdown();
                    }
                  }
                }))
            .toList();
    callers.forEach(Thread::start);
    for (Thread caller : callers) {
      caller.join(20_000);
    }
    assertThat(threads.awaitTermination(20, TimeUnit.SECONDS)).isTrue();
    assertThat(ends).allMatch(end -> end.get() == 1);
  }

  private void submit(int tenantId, String name, long cost) {
    submit(reads, tenantId, name, cost);
  }

  private void submit(FairReads to, int tenantId, String name, long cost) {
    to.execute(
        new ReadTask(
            tenantId,
            cost * Work.OPERATION,
            () -> events.add(name),
            () -> events.add(name + " refused")));
  }
}
