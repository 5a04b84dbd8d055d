package io.quorate.gateway.lock;

import io.quorate.gateway.data.DataPlane;
import io.quorate.gateway.scan.Scanner;
import io.quorate.model.access.Authorizer;
import io.quorate.model.access.Principal;
import io.quorate.model.scan.ScanRange;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.key.KeyRange;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Limits;
import io.quorate.proto.queue.Candidate;
import io.quorate.proto.queue.QueueName;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads one page of the held locks, or of the elections with a leader, in the order of their keys.
 *
 * <p>It scans only keys that the caller may read, so other keys affect neither the items nor where
 * a page ends. A page ends between two queues, and may be empty although more follow. For one
 * request, on its event loop.
 */
final class QueueListing {
  static final int MAX_LIMIT = 1_000;
  static final int DEFAULT_LIMIT = 100;

  /** A page ends with the queue in which it has read so many keys or bytes. */
  private static final int PAGE_KEYS = 10_000;

  private static final int PAGE_BYTES = 1 << 20;
  private static final int CHUNK_KEYS = 1_000;

  /** A queue's first place, with its value, and the number of places behind it. */
  record Item(QueueName name, Candidate first, int waiting) {}

  /**
   * The queues of a page.
   *
   * @param next the key at which the next page starts; null for the last page
   */
  record Page(List<Item> items, byte @Nullable [] next) {
    /** The token of the next page; empty for the last page. */
    String nextToken() {
      return next == null ? "" : Base64.getUrlEncoder().withoutPadding().encodeToString(next);
    }
  }

  private final DataPlane plane;
  private final Principal caller;
  private final QueueName.Kind kind;
  private final int limit;
  private final long deadlineNanos;
  private final List<Item> items = new ArrayList<>();

  /** The queue of the last key; null if that key belongs to none. */
  private @Nullable QueueName current;

  private int keys;
  private long bytes;
  private int chunks;

  QueueListing(
      DataPlane plane, Principal caller, QueueName.Kind kind, int limit, long deadlineNanos) {
    this.plane = plane;
    this.caller = caller;
    this.kind = kind;
    this.limit = limit;
    this.deadlineNanos = deadlineNanos;
  }

  /** Reads the page of a token, or the first one. */
  Future<Page> read(@Nullable String token) {
    byte[] start = token == null ? kind.keys().start() : startOf(token);
    return ranges(Authorizer.readable(caller, new KeyRange(start, kind.keys().end())).iterator());
  }

  /** Decodes a page token, which is the key at which its page starts. */
  private byte[] startOf(String token) {
    String invalid = "invalid page token; start the list again without page_token";
    byte[] start;
    try {
      start = Base64.getUrlDecoder().decode(token);
    } catch (IllegalArgumentException e) {
      throw ErrorCode.PAGE_TOKEN_INVALID.error(invalid, e);
    }
    if (start.length > Limits.MAX_KEY_BYTES || !kind.keys().contains(start)) {
      throw ErrorCode.PAGE_TOKEN_INVALID.error(invalid);
    }
    return start;
  }

  private Future<Page> ranges(Iterator<KeyRange> rest) {
    if (!rest.hasNext()) {
      return Future.succeededFuture(new Page(items, null));
    }
    KeyRange part = rest.next();
    ScanRange range = new ScanRange(part.start(), part.end(), false, false);
    return chunk(Scanner.begin(plane.dispatcher(), caller.tenantId(), range, false), rest);
  }

  private Future<Page> chunk(Scanner scanner, Iterator<KeyRange> rest) {
    if (chunks++ > 0) {
      plane.rateLimit().more(caller.tenantId(), 1);
    }
    long left = Math.max(1, deadlineNanos - plane.nanoTime());
    return scanner
        .next(new Scanner.Budget(CHUNK_KEYS, PAGE_BYTES, deadlineNanos, left))
        .compose(chunk -> {
          for (Entry row : chunk.rows()) {
            QueueName name = QueueName.ofKey(kind, row.key()).orElse(null);
            if (!isCurrent(name) && isFull()) {
              return Future.succeededFuture(
                  new Page(items, name == null ? row.key() : name.prefix()));
            }
            add(name, row);
          }
          return chunk.more() ? chunk(scanner, rest) : ranges(rest);
        });
  }

  private boolean isCurrent(@Nullable QueueName name) {
    return name != null && current != null && Arrays.equals(name.name(), current.name());
  }

  private boolean isFull() {
    return items.size() >= limit || keys >= PAGE_KEYS || bytes >= PAGE_BYTES;
  }

  private void add(@Nullable QueueName name, Entry row) {
    current = name;
    keys++;
    bytes += row.bytes();
    if (name != null && Authorizer.mayRead(caller, name)) {
      Candidate.of(name, row).ifPresent(place -> add(name, place));
    }
  }

  private void add(QueueName name, Candidate place) {
    int last = items.size() - 1;
    if (last < 0 || !isCurrent(items.get(last).name())) {
      items.add(new Item(name, place, 0));
      return;
    }
    Item item = items.get(last);
    boolean isOlder = Candidate.BY_AGE.compare(place, item.first()) < 0;
    items.set(last, new Item(name, isOlder ? place : item.first(), item.waiting() + 1));
  }
}
