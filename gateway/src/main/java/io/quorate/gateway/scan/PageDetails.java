package io.quorate.gateway.scan;

import com.fasterxml.jackson.core.JsonGenerator;
import io.quorate.gateway.json.JsonWriter;
import io.quorate.model.scan.ScanRange;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Keys;
import io.vertx.core.Future;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * The sizes and beginnings of a page's values, and the counts of its folders, at the page's
 * revisions.
 *
 * <p>The page itself is read without values, so large values or folders never shorten it. Rows that
 * the budget does not reach have no details. For one request, on its event loop.
 */
final class PageDetails {
  static final int START_BYTES = 128;
  static final int MAX_COUNT = 1_000;

  /** Storage nodes send whole values, so this bounds what a page costs them. */
  static final long MAX_READ_BYTES = 16L << 20;

  /** The folders of a page share this number of keys, but each gets {@link #MIN_COUNT}. */
  private static final int COUNTED_KEYS = 50_000;

  private static final int MIN_COUNT = 100;
  private static final int PARALLEL_SCANS = 4;

  // For the rate limit, each of these amounts counts as one more request.
  private static final int SCANS_PER_REQUEST = 20;
  private static final int ROWS_PER_REQUEST = 4_000;
  private static final int BYTES_PER_REQUEST = 1 << 20;

  private final Scanner page;
  private final Scanner.Budget budget;
  private final LongSupplier nanoTime;
  private final Queue<ScanRange> valueRanges = new ArrayDeque<>();
  private final Queue<byte[]> folders = new ArrayDeque<>();
  private final Map<ByteBuffer, Preview> previews = new HashMap<>();
  private final Map<ByteBuffer, Count> counts = new HashMap<>();
  private int countLimit;
  private int scans;
  private int readRows;
  private long readBytes;

  private record Preview(int size, byte[] start) {}

  private record Count(int keys, boolean more) {}

  /**
   * Creates the details without reading anything.
   *
   * @param page has read the page's rows
   * @param budget its bytes bound the rows in memory, and no scan begins after its deadline
   */
  PageDetails(Scanner page, Scanner.Budget budget, LongSupplier nanoTime) {
    this.page = page;
    this.budget = budget;
    this.nanoTime = nanoTime;
  }

  Future<?> read(List<Entry> rows, Listing listing) {
    byte[] first = null;
    for (int i = 0; i < rows.size(); i++) {
      byte[] key = rows.get(i).key();
      byte[] folder = listing.folders().of(key);
      if (folder != null) {
        folders.add(folder);
        continue;
      }
      // Adjacent keys share a scan. The results of a search have other keys between them.
      first = first == null ? key : first;
      if (listing.isSearch()
          || i + 1 == rows.size()
          || listing.folders().of(rows.get(i + 1).key()) != null) {
        valueRanges.add(new ScanRange(first, Keys.endAfter(key), false, false));
        first = null;
      }
    }
    countLimit =
        Math.max(MIN_COUNT, Math.min(MAX_COUNT, COUNTED_KEYS / Math.max(1, folders.size())));
    return Future.join(Stream.generate(this::readNext).limit(PARALLEL_SCANS).toList());
  }

  private Future<Void> readNext() {
    if (isLate()) {
      return Future.succeededFuture();
    } else if (!valueRanges.isEmpty() && readBytes < MAX_READ_BYTES) {
      return readValues(page.within(valueRanges.remove())).compose(read -> readNext());
    } else if (!folders.isEmpty()) {
      return count(folders.remove()).compose(counted -> readNext());
    }
    return Future.succeededFuture();
  }

  private Future<Void> readValues(Scanner values) {
    return chunk(values, budget.rows())
        .compose(chunk -> {
          for (Entry row : chunk.rows()) {
            previews.put(
                ByteBuffer.wrap(row.key()), new Preview(row.value().length, start(row.value())));
            readBytes += row.value().length;
          }
          return chunk.more() && readBytes < MAX_READ_BYTES && !isLate()
              ? readValues(values)
              : Future.succeededFuture();
        });
  }

  private Future<?> count(byte[] folder) {
    return chunk(page.within(ScanRange.ofPrefix(folder, true, false)), countLimit + 1)
        .onSuccess(chunk -> {
          int keys = chunk.rows().size();
          counts.put(
              ByteBuffer.wrap(folder),
              new Count(Math.min(keys, countLimit), keys > countLimit || chunk.more()));
        });
  }

  private Future<Scanner.Chunk> chunk(Scanner scanner, int rows) {
    scans++;
    return scanner
        .next(
            new Scanner.Budget(
                rows,
                budget.bytes() / PARALLEL_SCANS,
                budget.deadlineNanos(),
                budget.fetchTimeoutNanos()))
        .onSuccess(chunk -> readRows += chunk.rows().size());
  }

  private boolean isLate() {
    return nanoTime.getAsLong() - budget.deadlineNanos() >= 0;
  }

  /** Does not cut within a character of UTF-8, so that the start of a text is a text. */
  private static byte[] start(byte[] value) {
    if (value.length <= START_BYTES) {
      return value;
    }
    int end = START_BYTES;
    while (end > START_BYTES - 3 && (value[end] & 0xC0) == 0x80) {
      end--;
    }
    return Arrays.copyOf(value, end);
  }

  /** What the reads so far count as, for the rate limit. */
  int requests() {
    return scans / SCANS_PER_REQUEST
        + readRows / ROWS_PER_REQUEST
        + (int) (readBytes / BYTES_PER_REQUEST);
  }

  /** Writes the details of a key into the open object, if it has any. */
  void writeKey(JsonWriter out, JsonGenerator json, byte[] key) throws IOException {
    Preview preview = previews.get(ByteBuffer.wrap(key));
    if (preview != null) {
      json.writeNumberField("size", preview.size());
      out.bytes("value_start", preview.start());
    }
  }

  /** Writes the details of a folder into the open object, if it has any. */
  void writeFolder(JsonGenerator json, byte[] folder) throws IOException {
    Count count = counts.get(ByteBuffer.wrap(folder));
    if (count != null) {
      json.writeNumberField("count", count.keys());
      json.writeBooleanField("more", count.more());
    }
  }
}
