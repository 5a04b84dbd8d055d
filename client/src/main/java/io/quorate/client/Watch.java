package io.quorate.client;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A stream of changes that reconnects and resumes by itself, so that each change is delivered
 * exactly once. It ends with {@link ErrorCode#REVISION_COMPACTED} when the changes to deliver were
 * compacted: then read the keys and start a new watch.
 *
 * <pre>{@code
 * try (Watch watch = client.kv().watch(WatchRequest.prefix("jobs/".getBytes(UTF_8)))) {
 *   while (true) {
 *     WatchEvent event = watch.next();
 *     event.changes().forEach(change -> System.out.println(new String(change.key(), UTF_8)));
 *   }
 * }
 * }</pre>
 *
 * <p>The watch buffers a few events. Beyond that, a slow consumer causes backpressure on the server
 * instead of using more memory. Only one thread at a time may read; any may call {@link #close}.
 */
public final class Watch implements AutoCloseable {
  private static final int READ_AHEAD = 64;

  private final Inbox inbox = new Inbox();

  /** An event, or the terminal error. */
  private record Heard(@Nullable WatchEvent event, @Nullable Throwable end) {}

  private Watch() {}

  /** Blocks until the first stream is open, so that every later change is delivered. */
  static Watch open(Transport transport, WatchRequest request) {
    Watch watch = new Watch();
    var _ = Blocking.read(WatchFeed.start(transport, request, watch.inbox));
    return watch;
  }

  /**
   * Blocks until the next event, and returns it.
   *
   * @throws QuorateException if the watch was closed or has failed permanently
   */
  public WatchEvent next() {
    while (true) {
      Optional<WatchEvent> event = next(Duration.ofHours(1));
      if (event.isPresent()) {
        return event.get();
      }
    }
  }

  /** As {@link #next()}, but returns empty if no event arrives within the timeout. */
  public Optional<WatchEvent> next(Duration timeout) {
    try {
      Heard next = inbox.heard.poll(timeout.toMillis(), TimeUnit.MILLISECONDS);
      return next == null ? Optional.empty() : Optional.of(event(next));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw ErrorCode.DEADLINE_EXCEEDED.error("interrupted while watching", e).thrownHere();
    }
  }

  private WatchEvent event(Heard next) {
    WatchEvent event = next.event();
    if (event != null) {
      var _ = inbox.subscription.thenAccept(subscription -> subscription.request(1));
      return event;
    }
    inbox.heard.add(next); // Later calls throw the same error.
    if (next.end() instanceof QuorateException error) {
      throw error.thrownHere();
    }
    throw new IllegalStateException("the watch ended unexpectedly", next.end());
  }

  @Override
  public void close() {
    var _ = inbox.subscription.thenAccept(Flow.Subscription::cancel);
    inbox.onError(ErrorCode.UNAVAILABLE.error("the watch was closed"));
  }

  /** The read-ahead buffer: at most the requested events, and the terminal error. */
  private static final class Inbox implements Flow.Subscriber<WatchEvent> {
    final BlockingQueue<Heard> heard = new LinkedBlockingQueue<>();
    final CompletableFuture<Flow.Subscription> subscription = new CompletableFuture<>();

    @Override
    public void onSubscribe(Flow.Subscription opened) {
      opened.request(READ_AHEAD);
      subscription.complete(opened);
    }

    @Override
    public void onNext(WatchEvent event) {
      heard.add(new Heard(event, null));
    }

    @Override
    public void onError(Throwable why) {
      heard.add(new Heard(null, why));
    }

    @Override
    public void onComplete() {
      throw new IllegalStateException("a watch does not end without a reason");
    }
  }
}
