package io.quorate.client;

import io.quorate.proto.bytes.RecordText;
import io.quorate.proto.key.KeyPrefix;
import io.quorate.proto.op.Keys;
import io.quorate.proto.op.Limits;

/**
 * The key range, filters and start position of a watch. Immutable: methods return a modified copy.
 *
 * @param start inclusive; empty to start at the first key
 * @param end exclusive; empty for no upper bound
 * @param after a {@link WatchEvent#resumeToken} to resume after; empty to start now
 * @param startRevision the first revision to deliver, which requires all keys to be in one group; 0
 *     for none
 * @param transactions see {@link #withTransactions}
 * @param atomic see {@link #withAtomic}
 */
public record WatchRequest(
    byte[] start,
    byte[] end,
    boolean puts,
    boolean deletes,
    boolean previousValues,
    String after,
    long startRevision,
    boolean transactions,
    boolean atomic) {
  private static final byte[] NONE = {};

  public WatchRequest {
    if (transactions && atomic) {
      throw new IllegalArgumentException("watch whole transactions or their parts, not both");
    }
    if (!puts && !deletes) {
      throw new IllegalArgumentException("a watch must include puts, deletes or both");
    }
    if (!after.isEmpty() && startRevision != 0) {
      throw new IllegalArgumentException("set a resume token or a start revision, not both");
    }
  }

  /** Creates a request without {@link #withAtomic}. */
  public WatchRequest(
      byte[] start,
      byte[] end,
      boolean puts,
      boolean deletes,
      boolean previousValues,
      String after,
      long startRevision,
      boolean transactions) {
    this(start, end, puts, deletes, previousValues, after, startRevision, transactions, false);
  }

  /** Creates a request without {@link #withTransactions}. */
  public WatchRequest(
      byte[] start,
      byte[] end,
      boolean puts,
      boolean deletes,
      boolean previousValues,
      String after,
      long startRevision) {
    this(start, end, puts, deletes, previousValues, after, startRevision, false);
  }

  public static WatchRequest all() {
    return range(NONE, NONE);
  }

  public static WatchRequest key(byte[] key) {
    // A key's successor is the key plus a zero byte, unless the key has the maximum length.
    return key.length < Limits.MAX_KEY_BYTES ? range(key, Keys.successor(key)) : prefix(key);
  }

  public static WatchRequest prefix(byte[] prefix) {
    return range(prefix, KeyPrefix.end(prefix));
  }

  public static WatchRequest range(byte[] start, byte[] end) {
    return new WatchRequest(start, end, true, true, false, "", 0);
  }

  public WatchRequest putsOnly() {
    return new WatchRequest(
        start, end, true, false, previousValues, after, startRevision, transactions, atomic);
  }

  public WatchRequest deletesOnly() {
    return new WatchRequest(
        start, end, false, true, previousValues, after, startRevision, transactions, atomic);
  }

  /** Returns a request whose changes include each key's previous value. */
  public WatchRequest withPreviousValues() {
    return new WatchRequest(
        start, end, puts, deletes, true, after, startRevision, transactions, atomic);
  }

  /**
   * Returns a request that also gets the parts of a transaction over several groups that have no
   * watched change, as events without changes. If the watched keys can be in any shard, each such
   * transaction then arrives as exactly {@link WatchEvent#parts} events.
   */
  public WatchRequest withTransactions() {
    return new WatchRequest(
        start, end, puts, deletes, previousValues, after, startRevision, true, atomic);
  }

  /**
   * Returns a request that gets each transaction as one event, even if it changed keys in several
   * groups. A gateway of version 0.5.0 or earlier rejects it.
   */
  public WatchRequest withAtomic() {
    return new WatchRequest(
        start, end, puts, deletes, previousValues, after, startRevision, transactions, true);
  }

  public WatchRequest after(String resumeToken) {
    return new WatchRequest(
        start, end, puts, deletes, previousValues, resumeToken, 0, transactions, atomic);
  }

  public WatchRequest fromRevision(long revision) {
    return new WatchRequest(
        start, end, puts, deletes, previousValues, "", revision, transactions, atomic);
  }

  /** The URL path and query that resume after a token. */
  String target(String resumeToken) {
    StringBuilder query = new StringBuilder();
    PercentEncoding.parameter(query, "start", start);
    PercentEncoding.parameter(query, "end", end);
    if (previousValues) {
      query.append("&previous=true");
    }
    if (transactions) {
      query.append("&transactions=true");
    }
    if (atomic) {
      query.append("&atomic=true");
    }
    if (!puts || !deletes) {
      query.append("&filter=").append(puts ? "put" : "delete");
    }
    if (!resumeToken.isEmpty()) {
      query.append("&after=").append(PercentEncoding.query(resumeToken));
    } else if (startRevision != 0) {
      query.append("&start_revision=").append(startRevision);
    }
    return "/v1/watch" + (query.isEmpty() ? "" : "?" + query.substring(1));
  }

  @Override
  public String toString() {
    return RecordText.of(this);
  }
}
