package io.quorate.gateway.watch;

import io.quorate.model.watch.WatchedKeys;
import io.quorate.proto.op.Change;
import io.quorate.proto.op.ChangeFilter;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.TransactionPart;
import io.vertx.core.Future;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One watched range at a feed. Its position follows the feed's by itself, so a page costs nothing
 * for the ranges that it does not change. On its event loop only.
 */
final class Subscription {
  /** The receiver of a subscription's changes. */
  interface Subscriber {
    /** Buffers changes that follow the subscription's position. It must not call out. */
    void add(Subscription from, ReadResult.Changed changed);

    /** Begins to deliver what it has buffered. */
    void deliver();

    /** Whether the feed must wait for {@link Subscription#resume} before it reads more. */
    boolean isBacklogged();

    /** How long the feed should let changes accumulate before it reads more. */
    long fetchDelayNanos();

    /**
     * Cancels the subscription, because only a read of the history can show what follows its
     * position.
     */
    void dissolve();
  }

  private final WatchedKeys keys;
  private final Subscriber subscriber;
  private @Nullable ChangeFeed feed;

  /** No change up to this revision is passed on, although the feed may still be behind it. */
  private long from;

  Subscription(WatchedKeys keys, long from, Subscriber subscriber) {
    this.keys = keys;
    this.from = from;
    this.subscriber = subscriber;
  }

  WatchedKeys keys() {
    return keys;
  }

  Subscriber subscriber() {
    return subscriber;
  }

  /** The revision up to which the subscriber has all changes. */
  long position() {
    return feed == null ? from : Math.max(from, feed.position());
  }

  /** Follows a feed, which must not have passed any change that this subscription lacks. */
  void moveTo(ChangeFeed next) {
    cancel();
    feed = next;
    next.add(this);
  }

  /** Stops at the current position. Idempotent. */
  void cancel() {
    ChangeFeed left = feed;
    from = position();
    feed = null;
    if (left != null) {
      left.remove(this);
    }
  }

  void resume() {
    if (feed != null) {
      feed.resume();
    }
  }

  Future<?> advance() {
    return feed == null ? Future.succeededFuture() : feed.endPoll();
  }

  /**
   * Passes on this subscription's part of a page.
   *
   * @param matched the page's changes in its range that its filter wants
   * @return false if other keys have used up the limit on previous values
   */
  boolean accept(ReadResult.Changed page, List<Change> matched) {
    long after = position();
    ChangeFilter filter = keys.filter();
    List<Change> changes =
        matched.stream()
            .filter(change -> change.revision() > after)
            .map(change -> filter.previousValues() ? change : change.withoutPreviousValue())
            .toList();
    if (filter.previousValues()
        && matched.size() < page.changes().size()
        && changes.stream().anyMatch(Change::lacksPreviousValue)) {
      // Its own read begins as late as possible, since an idle position may be compacted.
      from = filter.transactions() ? after : changes.getFirst().revision() - 1;
      return false;
    }
    Set<Long> revisions =
        page.parts().isEmpty()
            ? Set.of()
            : changes.stream().map(Change::revision).collect(Collectors.toSet());
    List<TransactionPart> parts =
        page.parts().stream()
            .filter(part ->
                filter.transactions()
                    ? part.revision() > after
                    : revisions.contains(part.revision()))
            .toList();
    if (!changes.isEmpty() || !parts.isEmpty()) {
      subscriber.add(this, new ReadResult.Changed(page.upTo(), changes, parts));
    }
    return true;
  }
}
