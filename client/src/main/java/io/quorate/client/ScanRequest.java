package io.quorate.client;

import io.quorate.proto.bytes.RecordText;
import io.quorate.proto.time.TimeSpan;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The key range and options of a scan.
 *
 * @param prefix empty for none; can't be combined with {@code start} or {@code end}
 * @param start inclusive; empty to start at the first key
 * @param end exclusive; empty for no upper bound
 * @param limit the maximum number of rows; 0 for no limit
 * @param pageSize the number of rows to request at a time
 * @param before how far in the past to read, exact to a second; zero reads the present
 * @param snapshot reads all groups as they were at one instant; can't be combined with {@code
 *     before}
 * @param asOf the past state to read instead of {@code before}, as a timestamp or a position such
 *     as {@code g1:41,g2:17}; empty for none
 */
public record ScanRequest(
    byte[] prefix,
    byte[] start,
    byte[] end,
    long limit,
    int pageSize,
    boolean keysOnly,
    boolean reverse,
    Duration before,
    boolean snapshot,
    String asOf) {
  /** The default number of rows per page. The server also limits the bytes of a page. */
  public static final int DEFAULT_PAGE_SIZE = 1_000;

  private static final byte[] NONE = {};

  public ScanRequest {
    if (prefix.length > 0 && (start.length > 0 || end.length > 0)) {
      throw new IllegalArgumentException("set a prefix, or start and end, not both");
    }
    if (snapshot && !before.isZero()) {
      throw new IllegalArgumentException("a snapshot scan reads the present: don't set before");
    }
    if (!asOf.isEmpty() && (snapshot || !before.isZero())) {
      throw new IllegalArgumentException("asOf can't be combined with before or snapshot");
    }
    if (limit < 0) {
      throw new IllegalArgumentException("limit must not be negative: " + limit);
    }
  }

  /** Creates a request that names a past state only by its age. */
  public ScanRequest(
      byte[] prefix,
      byte[] start,
      byte[] end,
      long limit,
      int pageSize,
      boolean keysOnly,
      boolean reverse,
      Duration before,
      boolean snapshot) {
    this(prefix, start, end, limit, pageSize, keysOnly, reverse, before, snapshot, "");
  }

  /** Creates a request that reads each group at an instant of its own. */
  public ScanRequest(
      byte[] prefix,
      byte[] start,
      byte[] end,
      long limit,
      int pageSize,
      boolean keysOnly,
      boolean reverse,
      Duration before) {
    this(prefix, start, end, limit, pageSize, keysOnly, reverse, before, false);
  }

  /** Creates a request that reads the current state. */
  public ScanRequest(
      byte[] prefix,
      byte[] start,
      byte[] end,
      long limit,
      int pageSize,
      boolean keysOnly,
      boolean reverse) {
    this(prefix, start, end, limit, pageSize, keysOnly, reverse, Duration.ZERO);
  }

  public static ScanRequest all() {
    return new ScanRequest(NONE, NONE, NONE, 0, DEFAULT_PAGE_SIZE, false, false);
  }

  public static ScanRequest prefix(byte[] prefix) {
    return new ScanRequest(prefix, NONE, NONE, 0, DEFAULT_PAGE_SIZE, false, false);
  }

  public static ScanRequest range(byte[] start, byte[] end) {
    return new ScanRequest(NONE, start, end, 0, DEFAULT_PAGE_SIZE, false, false);
  }

  public ScanRequest withLimit(long newLimit) {
    return new ScanRequest(
        prefix, start, end, newLimit, pageSize, keysOnly, reverse, before, snapshot, asOf);
  }

  public ScanRequest withPageSize(int newPageSize) {
    return new ScanRequest(
        prefix, start, end, limit, newPageSize, keysOnly, reverse, before, snapshot, asOf);
  }

  public ScanRequest withKeysOnly(boolean newKeysOnly) {
    return new ScanRequest(
        prefix, start, end, limit, pageSize, newKeysOnly, reverse, before, snapshot, asOf);
  }

  public ScanRequest withReverse(boolean newReverse) {
    return new ScanRequest(
        prefix, start, end, limit, pageSize, keysOnly, newReverse, before, snapshot, asOf);
  }

  /**
   * Returns a request that reads the keys as they were that long ago, within the history window.
   */
  public ScanRequest withBefore(Duration newBefore) {
    return new ScanRequest(
        prefix, start, end, limit, pageSize, keysOnly, reverse, newBefore, snapshot, asOf);
  }

  /**
   * Returns a request that reads one instant and states its time, also within one group. A scan of
   * several groups does that by default, and may delay writes briefly.
   */
  public ScanRequest withSnapshot(boolean newSnapshot) {
    return new ScanRequest(
        prefix, start, end, limit, pageSize, keysOnly, reverse, before, newSnapshot, asOf);
  }

  /**
   * Returns a request that reads the keys as they were at a time or position, within the history
   * window.
   */
  public ScanRequest withAsOf(String newAsOf) {
    return new ScanRequest(
        prefix, start, end, limit, pageSize, keysOnly, reverse, before, snapshot, newAsOf);
  }

  /** The URL query for one page. */
  String query(int rows, @Nullable String pageToken) {
    StringBuilder query = new StringBuilder("?limit=").append(rows);
    PercentEncoding.parameter(query, "prefix", prefix);
    PercentEncoding.parameter(query, "start", start);
    PercentEncoding.parameter(query, "end", end);
    if (keysOnly) {
      query.append("&keys_only=true");
    }
    if (reverse) {
      query.append("&reverse=true");
    }
    if (before.toMillis() > 0) {
      query.append("&before=").append(TimeSpan.text(before.toMillis()));
    }
    if (!asOf.isEmpty()) {
      query.append("&before=").append(PercentEncoding.query(asOf));
    }
    if (snapshot) {
      query.append("&consistency=snapshot");
    }
    if (pageToken != null) {
      query.append("&page_token=").append(PercentEncoding.query(pageToken));
    }
    return query.toString();
  }

  @Override
  public String toString() {
    return RecordText.of(this);
  }
}
