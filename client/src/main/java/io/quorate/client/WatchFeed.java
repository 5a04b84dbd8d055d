package io.quorate.client;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A watch for one subscriber, with backpressure. When its stream breaks, it reconnects with backoff
 * and resumes after the last event.
 *
 * <p>The server sends heartbeats, so a stream is dead after an idle timeout. The timeout only
 * applies while there is demand, since a stream that is not read is silent too. It runs on the HTTP
 * client's threads; no thread waits.
 */
final class WatchFeed implements Emitter.Source {
  /** The server sends a heartbeat every 15 seconds. */
  static final long IDLE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(45);

  private static final Duration IDLE_CHECK_INTERVAL = Duration.ofSeconds(15);

  private final Transport transport;
  private final WatchRequest request;
  private final AtomicReference<@Nullable Stream> current = new AtomicReference<>();
  private final Emitter<WatchEvent> emitter;
  private volatile String token;
  private final AtomicInteger failures = new AtomicInteger();
  private volatile long aliveNanos = System.nanoTime();
  private volatile boolean closed;

  /** The backoff timer or the pending request of a reconnect. */
  private final StepInFlight reconnect = new StepInFlight();

  private final StepInFlight idleCheck = new StepInFlight();

  private WatchFeed(
      Transport transport, WatchRequest request, Flow.Subscriber<? super WatchEvent> subscriber) {
    this.transport = transport;
    this.request = request;
    this.token = request.after();
    this.emitter = new Emitter<>(subscriber, this);
  }

  /**
   * Opens a stream, then calls {@code onSubscribe}: every change that is acknowledged after that is
   * delivered.
   *
   * @return completes when the stream is open
   */
  static CompletableFuture<Flow.Publisher<List<ByteBuffer>>> start(
      Transport transport, WatchRequest request, Flow.Subscriber<? super WatchEvent> subscriber) {
    WatchFeed feed = new WatchFeed(transport, request, subscriber);
    var opening = feed.open();
    var _ =
        opening.whenComplete((body, error) -> {
          if (error != null) {
            Emitter.refuse(subscriber, AsyncChain.unwrapped(error));
            return;
          }
          feed.scheduleIdleCheck();
          feed.attach(body);
          feed.emitter.start();
        });
    return opening;
  }

  private CompletableFuture<Flow.Publisher<List<ByteBuffer>>> open() {
    return transport.stream(HttpCall.get(request.target(token)));
  }

  private void attach(Flow.Publisher<List<ByteBuffer>> body) {
    aliveNanos = System.nanoTime();
    Stream stream = new Stream();
    current.set(stream);
    body.subscribe(stream);
  }

  @Override
  public void pull() {
    aliveNanos = System.nanoTime();
    Stream stream = current.get();
    if (stream != null) {
      stream.readOn();
    }
    // Otherwise the next stream checks for demand when it opens.
  }

  @Override
  public void cancel() {
    closed = true;
    Stream stream = current.getAndSet(null);
    if (stream != null) {
      stream.cancel();
    }
    reconnect.cancel();
    idleCheck.cancel();
  }

  private void reopen() {
    if (!closed) {
      long delayMs = transport.retries().delayMs(Math.max(1, failures.get()), 0);
      reconnect.set(Timer.in(Duration.ofMillis(delayMs), this::openAgain));
    }
  }

  private void openAgain() {
    var opening = open();
    reconnect.set(opening);
    var _ =
        opening.whenComplete((body, error) -> {
          if (error == null) {
            attach(body);
            if (closed) {
              cancel();
            }
          } else if (AsyncChain.unwrapped(error) instanceof QuorateException refusal
              && refusal.code().isTransient()) {
            failures.incrementAndGet();
            reopen();
          } else {
            end(AsyncChain.unwrapped(error));
          }
        });
  }

  private void end(Throwable why) {
    cancel();
    emitter.end(why);
  }

  private void scheduleIdleCheck() {
    idleCheck.set(Timer.in(IDLE_CHECK_INTERVAL, this::checkIdle));
  }

  private void checkIdle() {
    if (closed) {
      return;
    }
    Stream stream = current.get();
    boolean isSilent = System.nanoTime() - aliveNanos > IDLE_TIMEOUT_NANOS;
    if (stream != null && emitter.pulling() && isSilent) {
      stream.cancel();
      stream.lost();
    }
    scheduleIdleCheck();
  }

  /** One response stream from the server. Its signals are serial. */
  private final class Stream implements Flow.Subscriber<List<ByteBuffer>> {
    private final EventReader reader = new EventReader();
    private volatile Flow.@Nullable Subscription source;

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
      source = subscription;
      if (closed) {
        subscription.cancel();
      } else if (emitter.pulling()) {
        subscription.request(1);
      }
    }

    void readOn() {
      Flow.Subscription subscription = source;
      if (subscription != null) {
        subscription.request(1);
      }
    }

    void cancel() {
      Flow.Subscription subscription = source;
      if (subscription != null) {
        subscription.cancel();
      }
    }

    @Override
    public void onNext(List<ByteBuffer> piece) {
      if (current.get() != this) {
        return;
      }
      aliveNanos = System.nanoTime();
      List<WatchEvent> changes = new ArrayList<>();
      try {
        take(reader.read(piece), changes);
      } catch (QuorateException unreadable) {
        cancel();
        // The resume token is already past these.
        emitter.add(changes);
        failures.incrementAndGet();
        lost();
      } catch (Throwable e) {
        end(ErrorCode.INTERNAL.error("the watch failed in the client: " + e, e));
      }
    }

    private void take(List<EventReader.Event> events, List<WatchEvent> changes) {
      for (EventReader.Event event : events) {
        if (event.name().equals("change")) {
          changes.add(KvResponses.change(event));
        } else if (event.name().equals("resync") || event.name().equals("ended")) {
          QuorateException why = KvResponses.end(event);
          if (why.code() == ErrorCode.REVISION_COMPACTED) {
            emitter.add(changes);
            end(why);
            return;
          }
        } // Otherwise a heartbeat, or an event type of a newer server.
        token = event.id();
        failures.set(0);
      }
      if (changes.isEmpty()) {
        readOn();
      } else {
        emitter.add(changes);
      }
    }

    @Override
    public void onError(Throwable broken) {
      failures.incrementAndGet();
      lost();
    }

    @Override
    public void onComplete() {
      lost();
    }

    void lost() {
      if (current.compareAndSet(this, null)) {
        reopen();
      }
    }
  }
}
