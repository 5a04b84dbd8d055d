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
  /** The producer of the items. */
  interface Source {
    /** Called when there is demand and the buffer is empty; the source adds items or ends. */
    void pull();

    /** Called when the subscription is cancelled. */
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

  /** Whether a pull is pending. */
  boolean pulling() {
    return pulling;
  }

  void add(Collection<T> items) {
    ready.addAll(items);
    pulling = false;
    drain();
  }

  /** Adds the last items, and completes the stream after them. */
  void addLast(Collection<T> items) {
    ready.addAll(items);
    ending = new Ending(null);
    drain();
  }

  /** Fails the stream after the buffered items. */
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
        // Deliver the next item.
      }
      noted = turns.addAndGet(-noted);
    } while (noted != 0);
  }

  /** Delivers an item; false if there is nothing to do until the next signal. */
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
        pull();
      }
    }
    return false;
  }

  private void pull() {
    try {
      source.pull();
    } catch (Throwable e) {
      source.cancel();
      end(e);
    }
  }

  /** Calls onSubscribe. If the subscriber throws, its subscription is cancelled. */
  void start() {
    try {
      subscriber.onSubscribe(this);
    } catch (Throwable e) {
      source.cancel();
      ready.clear();
      end(e);
    }
  }

  /** Calls onNext. If the subscriber throws, its subscription is cancelled. */
  private void pass(T item) {
    try {
      subscriber.onNext(item);
    } catch (Throwable e) {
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

  /** Fails a subscriber without delivering any item. */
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
