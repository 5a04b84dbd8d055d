package io.quorate.client;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A copy in memory of the keys with a prefix, which a watch keeps current. Each state has only
 * whole transactions. Reads never block or fail.
 *
 * <p>While the map can't be updated, it keeps its last state, reports a {@link #failure}, and
 * retries until it is closed. It also keeps its state while a revert or a restore writes the keys.
 *
 * <p>A key's name is the text after the prefix. In a name that is not valid UTF-8, each byte above
 * 127 becomes the character U+DC00 plus that byte, so that names stay distinct. All readers share
 * the records' arrays, and must not change them. Thread-safe; each map has one daemon thread.
 */
public final class LiveMap implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(LiveMap.class);

  private final String prefix;
  private final List<Consumer<Update>> listeners = new CopyOnWriteArrayList<>();
  private final StepInFlight feed = new StepInFlight();
  private volatile LiveMapState state = LiveMapState.EMPTY;
  private volatile long currentAtNanos;
  private volatile @Nullable QuorateException failure;

  /**
   * A key that was created or deleted, or has another value.
   *
   * @param before null if the key was created
   * @param after null if the key was deleted
   */
  public record Difference(String name, @Nullable KeyValue before, @Nullable KeyValue after) {}

  /** The step from one state to the next, which can span several transactions. Immutable. */
  public static final class Update {
    private final LiveMapState state;
    private final List<Difference> differences;

    private Update(LiveMapState state, List<Difference> differences) {
      this.state = state;
      this.differences = differences;
    }

    /** The new state, as {@link LiveMap#snapshot} returns it. */
    public NavigableMap<String, KeyValue> snapshot() {
      return state.snapshot();
    }

    /** At least one, ordered by name. */
    public List<Difference> differences() {
      return differences;
    }
  }

  private LiveMap(String prefix) {
    this.prefix = prefix;
  }

  static LiveMap open(Transport transport, String prefix, LiveMapOptions options) {
    LiveMap map = new LiveMap(prefix);
    LiveMapFeed source = new LiveMapFeed(transport, prefix, options, map);
    source.load();
    FutureTask<Boolean> task = new FutureTask<>(source::follow, true);
    map.feed.set(task);
    Thread thread =
        new Thread(
            () -> {
              task.run();
              // A task that is cancelled before it starts never runs, so it can't do this itself.
              source.disconnect();
            },
            "quorate-live-map");
    thread.setDaemon(true);
    thread.start();
    return map;
  }

  /** Reads one key. Two calls can see different states; a {@link #snapshot} has only one. */
  public Optional<KeyValue> get(String name) {
    return Optional.ofNullable(state.get(name));
  }

  /** Returns the state as an immutable map by name. The first call for a state copies the map. */
  public NavigableMap<String, KeyValue> snapshot() {
    return state.snapshot();
  }

  /**
   * Adds a listener for later updates. To miss none, add it before you read the map. Listeners run
   * one at a time on the map's thread, so a slow one delays updates. Their exceptions are logged.
   */
  public void addListener(Consumer<Update> listener) {
    listeners.add(listener);
  }

  public void removeListener(Consumer<Update> listener) {
    listeners.remove(listener);
  }

  /**
   * Returns the time since the state was last known to be current, without the time that this
   * confirmation spent in transit. The gateway confirms an unchanged state about every 15 seconds.
   */
  public Duration age() {
    return Duration.ofNanos(System.nanoTime() - currentAtNanos);
  }

  /**
   * Returns why the map is not being updated; empty if it is. The code is {@link
   * ErrorCode#RANGE_TOO_LARGE} if the keys exceed the map's bounds. An error that is not
   * {@linkplain ErrorCode#isTransient transient} usually lasts until somebody removes its cause.
   */
  public Optional<QuorateException> failure() {
    return isClosed()
        ? Optional.of(ErrorCode.UNAVAILABLE.error("the live map was closed"))
        : Optional.ofNullable(failure);
  }

  /** Stops the updates, and interrupts a running listener. The last state stays readable. */
  @Override
  public void close() {
    feed.cancel();
  }

  boolean isClosed() {
    return feed.isCancelled();
  }

  /** Makes a draft the current state, and notifies the listeners. */
  void publish(LiveMapDraft draft, long atNanos) {
    List<Difference> differences = draft.differencesFrom(state);
    Update update = new Update(draft.commit(), differences);
    state = update.state;
    currentAtNanos = atNanos;
    if (failure != null) {
      failure = null;
      log.info("live map is current again prefix={}", prefix);
    }
    if (!differences.isEmpty()) {
      listeners.forEach(listener -> deliver(update, listener));
    }
  }

  private void deliver(Update update, Consumer<Update> listener) {
    try {
      if (!isClosed()) {
        listener.accept(update);
      }
    } catch (Throwable e) {
      log.error("listener of a live map failed prefix={}", prefix, e);
    }
  }

  void fail(QuorateException why) {
    QuorateException before = failure;
    failure = why;
    if (!isClosed() && (before == null || before.code() != why.code())) {
      log.warn(
          "live map is not current, keeping its state prefix={} error={}",
          prefix,
          why.getMessage());
    }
  }
}
