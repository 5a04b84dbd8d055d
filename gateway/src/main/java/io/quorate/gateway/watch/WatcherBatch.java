package io.quorate.gateway.watch;

import io.quorate.model.watch.Positions;
import io.quorate.runtime.fair.Work;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Watchers of a broadcast that are notified together. Notifying all watchers at once would block
 * the event loop, and with it the writes that these watchers wait for. On its event loop only.
 */
final class WatcherBatch {
  /** Writing to this many watchers takes about a millisecond. */
  static final int SIZE = 64;

  /** Changes are encoded once, and copying them to so many watchers costs as much again. */
  private static final int COPIES_PER_ENCODING = 8;

  private final WatchBroadcast broadcast;
  private final Set<Watcher> watchers = new LinkedHashSet<>(2);
  private final List<WatchPage> pending = new ArrayList<>();
  private long pendingBytes;

  /** The position before the page that is being delivered. */
  private @Nullable Positions delivering;

  WatcherBatch(WatchBroadcast broadcast) {
    this.broadcast = broadcast;
  }

  /** The position of its watchers. */
  Positions at() {
    if (delivering != null) {
      return delivering;
    }
    return pending.isEmpty() ? broadcast.at() : pending.getFirst().before();
  }

  Future<?> advance() {
    return broadcast.advance();
  }

  /** Estimated size of the pages that its watchers have not received. */
  long pendingBytes() {
    return pendingBytes;
  }

  /** The work of {@link #deliver}. */
  long work() {
    return work(watchers.size(), pendingBytes);
  }

  /** The work of sending the same changes to some watchers. */
  static long work(int watchers, long bytes) {
    return bytes + watchers * (Work.TURN / SIZE + bytes / COPIES_PER_ENCODING);
  }

  boolean hasPending() {
    return !pending.isEmpty();
  }

  /** Adds a page, which follows those before it. */
  void add(WatchPage page, long bytes) {
    pending.add(page);
    pendingBytes += bytes;
  }

  boolean hasCapacity() {
    return watchers.size() < SIZE;
  }

  boolean isEmpty() {
    return watchers.isEmpty();
  }

  void join(Watcher watcher) {
    watchers.add(watcher);
  }

  void leave(Watcher watcher) {
    if (watchers.remove(watcher)) {
      broadcast.left(this);
    }
  }

  /** Delivers all pending pages to its watchers. */
  void deliver() {
    WatchPage page = WatchPage.joined(pending);
    pending.clear();
    pendingBytes = 0;
    delivering = page.before();
    for (Watcher watcher : watchers.toArray(new Watcher[0])) {
      watcher.take(page);
    }
    delivering = null;
  }

  /** Delivers what is pending, and lets each watcher continue by itself. */
  void dissolve() {
    if (hasPending()) {
      deliver();
    }
    List.copyOf(watchers).forEach(Watcher::continueAlone);
  }
}
