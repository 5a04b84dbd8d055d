package io.quorate.client;

import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * An iterator over the rows of a scan that fetches pages lazily. It holds one page and no server
 * resource, so it needs no closing. Single-use, and not thread-safe.
 */
public final class Scan implements Iterator<KeyValue> {
  private final Kv kv;
  private ScanPosition position;
  private List<KeyValue> rows = List.of();
  private int next;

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
   * Returns the remaining rows as a lazy stream. It fetches only the pages that it consumes, and
   * needs no closing.
   */
  public Stream<KeyValue> stream() {
    return StreamSupport.stream(
        Spliterators.spliteratorUnknownSize(this, Spliterator.ORDERED | Spliterator.NONNULL),
        false);
  }
}
