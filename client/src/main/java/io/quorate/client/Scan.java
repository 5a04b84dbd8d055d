package io.quorate.client;

import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * An iterator over the rows of a scan that fetches pages lazily. It holds one page and no server
 * resource, so it needs no closing. Single-use, and not thread-safe.
 */
public final class Scan implements Iterator<KeyValue> {
  private final Kv kv;
  private ScanPosition position;
  private List<KeyValue> rows = List.of();
  private int next;
  private @Nullable Instant asOf;
  private String watchPosition = "";

  Scan(Kv kv, ScanRequest request) {
    this.kv = kv;
    this.position = ScanPosition.start(request);
  }

  @Override
  public boolean hasNext() {
    while (next == rows.size()) {
      if (position.over()) {
        return false;
      }
      Page page = kv.page(position.request(), position.rows(), position.pageToken());
      asOf = position.pageToken() == null ? page.asOf() : asOf;
      watchPosition = page.position();
      position = position.after(page);
      rows = page.items();
      next = 0;
    }
    return true;
  }

  @Override
  public KeyValue next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    return rows.get(next++);
  }

  /**
   * Returns the time that a snapshot scan or a scan of the past reached; empty for other scans, and
   * with gateways of earlier versions. Fetches the first page if that has not happened yet.
   */
  public Optional<Instant> asOf() {
    if (position.pageToken() == null) {
      var _ = hasNext();
    }
    return Optional.ofNullable(asOf);
  }

  /**
   * Returns the token with which {@link WatchRequest#after} delivers every change that this scan
   * does not show. Fetches the first page if that has not happened yet.
   */
  public String position() {
    if (position.pageToken() == null) {
      var _ = hasNext();
    }
    return watchPosition;
  }

  /**
   * Returns the remaining rows as a lazy stream. It fetches only the pages that it consumes, and
   * needs no closing.
   */
  public Stream<KeyValue> stream() {
    return StreamSupport.stream(
        Spliterators.spliteratorUnknownSize(this, Spliterator.ORDERED | Spliterator.NONNULL),
        false);
  }
}
