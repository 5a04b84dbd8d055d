package io.quorate.client;

import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.op.BulkFormat;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Limits;
import java.net.http.HttpRequest.BodyPublishers;
import java.time.Duration;

/**
 * Puts of distinct keys that are sent in one request, for loading many keys. A key costs much less
 * than in a {@link Batch}, but it has no condition, lease or result of its own. The write is not
 * atomic.
 *
 * <p>Keys and values are copied as they are added, and sending does not modify the write. Not
 * thread-safe.
 */
public final class BulkWrite {
  /** The longest encoding of a TTL, less the one byte that stands for none. */
  private static final int MAX_TTL_BYTES = ByteWriter.varintBytes(Limits.MAX_TTL_MS) - 1;

  private final ByteWriter body;
  private int size;
  private boolean isIfAbsent;

  public BulkWrite() {
    this(4 << 10);
  }

  /** Creates a write whose buffer starts with this size, and grows as needed. */
  public BulkWrite(int expectedBytes) {
    body = new ByteWriter(expectedBytes);
  }

  /** Makes the write skip the keys that exist, instead of overwriting them. */
  public BulkWrite ifAbsent() {
    isIfAbsent = true;
    return this;
  }

  /**
   * Adds a permanent key.
   *
   * @throws IllegalStateException unless the write {@link #hasRoomFor has room} for it
   */
  public BulkWrite put(byte[] key, byte[] value) {
    return add(key, value, 0);
  }

  /** Adds a key with a TTL from 1 second to 10 years. */
  public BulkWrite put(byte[] key, byte[] value, Duration ttl) {
    return add(key, value, Lifetime.checkTtl(ttl.toMillis()));
  }

  private BulkWrite add(byte[] key, byte[] value, long ttlMs) {
    if (!hasRoomFor(key, value)) {
      throw new IllegalStateException(
          "the bulk write is full: the limits are %s records and %s bytes"
              .formatted(Limits.MAX_BULK_RECORDS, Limits.MAX_REQUEST_BYTES));
    }
    BulkFormat.write(key, value, ttlMs, body);
    size++;
    return this;
  }

  /** Whether another put of that key and value would keep the write within the server's limits. */
  public boolean hasRoomFor(byte[] key, byte[] value) {
    return size < Limits.MAX_BULK_RECORDS
        && BulkFormat.size(key, value, 0) <= Limits.MAX_REQUEST_BYTES - MAX_TTL_BYTES - bytes();
  }

  /** Returns the number of records. */
  public int size() {
    return size;
  }

  public boolean isEmpty() {
    return size == 0;
  }

  /** Returns the size of the request body. */
  public int bytes() {
    return body.size();
  }

  HttpCall call() {
    // The body only grows, so later puts don't change the bytes that this call sends.
    return HttpCall.post(isIfAbsent ? "/v1/bulk?if_absent=true" : "/v1/bulk")
        .content(BulkFormat.MEDIA_TYPE, BodyPublishers.ofByteArray(body.array(), 0, body.size()));
  }
}
