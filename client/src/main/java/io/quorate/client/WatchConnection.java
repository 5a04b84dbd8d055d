package io.quorate.client;

import io.quorate.proto.error.ErrorCode;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The events of one watch response, for a thread that blocks. It reads one chunk ahead, and does
 * not reconnect.
 */
final class WatchConnection implements Flow.Subscriber<List<ByteBuffer>>, AutoCloseable {
  /** At most one chunk, and the end of the stream, which throws. */
  private final BlockingQueue<Supplier<List<ByteBuffer>>> chunks = new LinkedBlockingQueue<>();

  private final CompletableFuture<Flow.Subscription> subscription = new CompletableFuture<>();
  private final EventReader reader = new EventReader();
  private final Deque<EventReader.Event> events = new ArrayDeque<>();

  static WatchConnection open(Transport transport, String target) {
    WatchConnection connection = new WatchConnection();
    Blocking.read(transport.stream(HttpCall.get(target))).subscribe(connection);
    return connection;
  }

  /**
   * Returns the next event; empty if the stream is silent for that long.
   *
   * @throws QuorateException if the stream has ended
   */
  Optional<EventReader.Event> next(long idleNanos) {
    try {
      while (events.isEmpty()) {
        Supplier<List<ByteBuffer>> chunk = chunks.poll(idleNanos, TimeUnit.NANOSECONDS);
        if (chunk == null) {
          return Optional.empty();
        }
        events.addAll(reader.read(chunk.get()));
        subscription.join().request(1);
      }
      return Optional.of(events.remove());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw ErrorCode.DEADLINE_EXCEEDED.error("interrupted while watching", e);
    }
  }

  @Override
  public void close() {
    var _ = subscription.thenAccept(Flow.Subscription::cancel);
  }

  @Override
  public void onSubscribe(Flow.Subscription opened) {
    subscription.complete(opened);
    opened.request(1);
  }

  @Override
  public void onNext(List<ByteBuffer> chunk) {
    chunks.add(() -> chunk);
  }

  @Override
  public void onError(Throwable broken) {
    lost(broken);
  }

  @Override
  public void onComplete() {
    lost(null);
  }

  private void lost(@Nullable Throwable cause) {
    chunks.add(() -> {
      throw ErrorCode.UNAVAILABLE.error("the watch lost its connection to the gateway", cause);
    });
  }
}
