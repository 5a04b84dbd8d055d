package io.quorate.gateway.watch;

import io.quorate.gateway.batch.Dispatcher;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.routing.TenantRoute.GroupShards;
import io.quorate.proto.watch.Positions;
import io.quorate.proto.watch.WatchedKeys;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.IntBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the history for watchers that are behind, and coalesces reads of the same page.
 *
 * <p>Thousands of watchers can be behind at once, after a large burst or when the clients of
 * another gateway reconnect. If each read for itself, the groups would be too busy for anyone to
 * catch up. So a watcher joins a read in flight that begins at its position or before; afterwards
 * all of them are at the same position and go on together. On its event loop only.
 */
final class HistoryReads {
  private static final Logger log = LoggerFactory.getLogger(HistoryReads.class);

  /** Limit on the bytes of keys and values in one response. */
  static final int PAGE_BYTES = 64 << 10;

  private final Dispatcher dispatcher;
  private final long timeoutNanos;
  private final Map<Source, NavigableMap<Long, List<Asker>>> inFlight = new HashMap<>();

  /** Changes of the same keys in the same shards of a group. */
  private record Source(WatchedKeys keys, String groupId, IntBuffer shards, long epoch) {}

  private record Asker(GroupShards share, long after, Promise<Answer> promise) {}

  /** A group's response, converted to pages for the watchers that requested it. */
  static final class Answer {
    private final long after;
    private final ReadResult result;
    private @Nullable WatchPage made;

    /**
     * Wraps a read result.
     *
     * @param after the revision after which it begins
     */
    Answer(long after, ReadResult result) {
      this.after = after;
      this.result = result;
    }

    ReadResult result() {
      return result;
    }

    /** Whether the response covers the changes that follow a revision. */
    private boolean isFor(long revision) {
      return after == revision
          || (result instanceof ReadResult.Changed changed && changed.upTo() >= revision);
    }

    /**
     * Returns the page for a watcher; watchers at the same position share one page.
     *
     * @param part the group's index in the watcher's positions
     */
    WatchPage page(int part, ReadResult.Changed changed, Positions own) {
      WatchPage last = made;
      if (last != null && last.before().equalTo(own)) {
        return last;
      }
      WatchPage page = WatchPage.of(own.with(part, after), part, changed);
      page = own.at(part) == after ? page : page.seenFrom(own);
      made = page;
      return page;
    }
  }

  HistoryReads(Dispatcher dispatcher, long timeoutNanos) {
    this.dispatcher = dispatcher;
    this.timeoutNanos = timeoutNanos;
  }

  /** Reads the changes after a revision; the response may start earlier. */
  Future<Answer> read(WatchedKeys keys, GroupShards share, long after) {
    long epoch = dispatcher.routing().table().epoch();
    Source source =
        new Source(keys, share.group().groupId(), IntBuffer.wrap(share.shards()), epoch);
    Asker asker = new Asker(share, after, Promise.promise());
    join(source, asker, false);
    return asker.promise().future();
  }

  /** Joins a read that is in flight, or begins one. */
  private void join(Source source, Asker asker, boolean isExact) {
    NavigableMap<Long, List<Asker>> reads = inFlight.getOrDefault(source, new TreeMap<>());
    Map.Entry<Long, List<Asker>> earlier = reads.floorEntry(asker.after());
    if (earlier == null || (isExact && earlier.getKey() != asker.after())) {
      begin(source, asker);
    } else {
      earlier.getValue().add(asker);
    }
  }

  private void begin(Source source, Asker first) {
    long after = first.after();
    List<Asker> askers = new ArrayList<>(List.of(first));
    inFlight.computeIfAbsent(source, none -> new TreeMap<>()).put(after, askers);
    GroupShards share = first.share();
    dispatcher
        .changes(
            share.group(),
            source.keys().after(after, share.shards(), source.epoch(), PAGE_BYTES, 0),
            dispatcher.timer().nanoTime() + timeoutNanos)
        .onComplete(
            (result, failure) -> {
              over(source, after);
              answer(source, askers, result == null ? null : new Answer(after, result), failure);
            });
  }

  private void over(Source source, long after) {
    inFlight.computeIfPresent(
        source,
        (same, reads) -> {
          reads.remove(after);
          return reads.isEmpty() ? null : reads;
        });
  }

  /** Completes the requests in batches, like {@link WatcherBatch}, not to block the event loop. */
  private void answer(
      Source source, List<Asker> askers, @Nullable Answer answer, @Nullable Throwable failure) {
    int now = Math.min(WatcherBatch.SIZE, askers.size());
    for (Asker asker : askers.subList(0, now)) {
      try {
        if (answer == null) {
          asker.promise().tryFail(failure);
        } else if (answer.isFor(asker.after())) {
          asker.promise().tryComplete(answer);
        } else {
          // The shared read ended before this position, as another would: read from here exactly.
          join(source, asker, true);
        }
      } catch (RuntimeException e) {
        log.error("delivering history to a watcher failed", e);
      }
    }
    if (now < askers.size()) {
      List<Asker> rest = askers.subList(now, askers.size());
      dispatcher.timer().scheduleNanos(1, () -> answer(source, rest, answer, failure));
    }
  }
}
