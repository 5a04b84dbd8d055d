package io.quorate.gateway.scan;

import io.quorate.proto.op.Entry;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads one page of a scan that searches or counts. The page ends when its budget is used up, so it
 * may have no rows although the scan continues. For one request, on its event loop.
 */
final class KeySearch {
  private static final int CHUNK_ROWS = 4_000;
  private static final int CHUNK_BYTES = 128 << 10;

  private final Scanner scanner;
  private final Listing listing;
  private final Scanner.Budget budget;
  private final LongSupplier nanoTime;
  private final Runnable onFurtherChunk;
  private final List<Entry> found = new ArrayList<>();
  private long foundBytes;
  private long matched;
  private long scanned;

  KeySearch(
      Scanner scanner,
      Listing listing,
      Scanner.Budget budget,
      LongSupplier nanoTime,
      Runnable onFurtherChunk) {
    this.scanner = scanner;
    this.listing = listing;
    this.budget = budget;
    this.nanoTime = nanoTime;
    this.onFurtherChunk = onFurtherChunk;
  }

  Future<ScanPage> read() {
    long bytes = Math.min(CHUNK_BYTES, budget.bytes());
    return scanner
        .next(
            new Scanner.Budget(
                CHUNK_ROWS, bytes, budget.deadlineNanos(), budget.fetchTimeoutNanos()))
        .compose(this::search);
  }

  private Future<ScanPage> search(Scanner.Chunk chunk) {
    for (Iterator<Entry> rows = chunk.rows().iterator(); rows.hasNext(); ) {
      Entry row = rows.next();
      add(row);
      if (found.size() == budget.rows() || foundBytes >= budget.bytes()) {
        return page(rows.hasNext() || chunk.more() ? scanner.pageToken(row.key()) : null);
      }
    }
    if (!chunk.more()) {
      return page(null);
    } else if (nanoTime.getAsLong() - budget.deadlineNanos() >= 0) {
      return page(scanner.pageToken());
    }
    onFurtherChunk.run();
    return read();
  }

  private void add(Entry row) {
    scanned++;
    if (listing.matches(row.key())) {
      matched++;
      if (!listing.counts()) {
        found.add(row);
        foundBytes += row.bytes();
      }
    }
  }

  private Future<ScanPage> page(@Nullable String nextToken) {
    return Future.succeededFuture(new ScanPage(found, matched, scanned, nextToken));
  }
}
