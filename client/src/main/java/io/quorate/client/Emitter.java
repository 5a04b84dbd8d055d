package io.quorate.client;

import java.util.Collection;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A subscription with backpressure: delivers items in order, and no more than were requested.
 *
 * <p>The source produces chunks, such as pages. It is pulled only when the buffer is empty and
 * there is demand, so at most one chunk is buffered. Any thread may signal; one drains at a time,
 * so signals are serial without a lock.
 */
final class Emitter<T> implements Flow.Subscription {
  /** Where items come from. */
  interface Source {
    /** Something is wanted and nothing is ready; answered by adding, or by the end. */
    void pull();

    /** Nobody wants anything any more. */
    void cancel();
  }

  private record Ending(@Nullable Throwable error) {}

  private final Flow.Subscriber<? super T> subscriber;
  private final Source source;
  private final Queue<T> ready = new ConcurrentLinkedQueue<>();
  private final AtomicLong demand = new AtomicLong();
  private final AtomicInteger turns = new AtomicInteger();
  private volatile boolean pulling;
  private volatile boolean over;
  private volatile @Nullable Ending ending;

  Emitter(Flow.Subscriber<? super T> subscriber, Source source) {
    this.subscriber = subscriber;
    this.source = source;
  }

  /** Whether the source was asked and has not answered. */
  boolean pulling() {
    return pulling;
  }

  void add(Collection<T> items) {
    ready.addAll(items);
    pulling = false;
    drain();
  }

  /** Items after which there are no more. */
  void addLast(Collection<T> items) {
    ready.addAll(items);
    ending = new Ending(null);
    drain();
  }

  /** Nothing follows what was added, and that is an error. */
  void end(Throwable error) {
    ending = new Ending(error);
    drain();
  }

  @Override
  public void request(long n) {
    if (n <= 0) {
      source.cancel();
      ready.clear(); // The error does not wait for demand.
      end(new IllegalArgumentException("Subscription.request needs a positive count, not " + n));
      return;
    }
    demand.accumulateAndGet(
        n, (before, more) -> before + more < 0 ? Long.MAX_VALUE : before + more);
    drain();
  }

  @Override
  public void cancel() {
    over = true;
    source.cancel();
    drain();
  }

  private void drain() {
    if (turns.getAndIncrement() != 0) {
      return;
    }
    int noted = 1;
    do {
      while (deliver()) {
        // The next one.
      }
      noted = turns.addAndGet(-noted);
    } while (noted != 0);
  }

  /** Delivers an item; false when there is nothing to do until a note comes. */
  private boolean deliver() {
    if (over) {
      ready.clear();
      return false;
    }
    if (demand.get() > 0) {
      T item = ready.poll();
      if (item != null) {
        demand.decrementAndGet();
        pass(item);
        return true;
      }
    }
    if (ready.isEmpty()) {
      Ending end = ending;
      if (end != null) {
        over = true;
        finish(end.error());
      } else if (demand.get() > 0 && !pulling) {
        pulling = true;
        source.pull();
      }
    }
    return false;
  }

  /** A subscriber that throws has ended its subscription. */
  private void pass(T item) {
    try {
      subscriber.onNext(item);
    } catch (RuntimeException e) {
      over = true;
      source.cancel();
      subscriber.onError(e);
    }
  }

  private void finish(@Nullable Throwable error) {
    if (error == null) {
      subscriber.onComplete();
    } else {
      subscriber.onError(error);
    }
  }

  /** Tells a subscriber that there will be nothing. */
  static void refuse(Flow.Subscriber<?> subscriber, Throwable error) {
    subscriber.onSubscribe(
        new Flow.Subscription() {
          @Override
          public void request(long n) {}

          @Override
          public void cancel() {}
        });
    subscriber.onError(error);
  }
}
