package io.quorate.storage.data.apply.state;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.bytes.MalformedException;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.frame.Outcomes;
import io.quorate.proto.op.Keys;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.RequestId;
import io.quorate.storage.data.apply.write.DeduplicationTable;
import io.quorate.storage.data.mvcc.MvccStore.KeyRange;
import io.quorate.storage.data.mvcc.MvccStore.KeyVersion;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A record of the {@link DeduplicationTable}: one tenant's idempotent writes of one log entry. One
 * record holds many, since a record each would cost as much as the writes do.
 *
 * <pre>
 * key   = tenant:u32 index:u64 part:u32          (of tenant 0, shard {@link StoreKeys#REQUESTS})
 * value = (version:u8=2|3 stampMs:i64 | version:u8=1 stampMs:i64 steadyMs:i64) count:varint
 *         (high:i64 low:i64 fingerprint:i64 outcome:bytes [expiresAtMs:varint]){count}
 * </pre>
 *
 * <p>Only version 3 has {@code expiresAtMs}. It is for requests from other groups.
 *
 * @param stampMs the group's time
 * @param steadyMs the time by which a record of version 1 is evicted; {@link #NO_STEADY_TIME} in
 *     the later versions, which need the format level {@code OPERATIONS}
 */
public record RequestRow(Key key, long stampMs, long steadyMs, List<AppliedRequest> requests) {
  public static final long NO_STEADY_TIME = -1;

  private static final int VERSION = 2;
  private static final int VERSION_WITH_EXPIRY = 3;
  private static final int VERSION_WITH_STEADY_TIME = 1;
  private static final int KEY_BYTES = 16;
  private static final int OVERHEAD_BYTES = 160;

  /** Size at which an entry's requests are split into another record. */
  private static final int ROW_BYTES = 256 << 10;

  /** The records that a search holds in memory at a time. */
  private static final int READ_STEP = 16;

  public RequestRow {
    requests = List.copyOf(requests);
  }

  /**
   * Identifies a row.
   *
   * @param index of the log entry
   * @param part from 0, when an entry's writes are too many for one row
   */
  public record Key(int tenantId, long index, int part) {
    public byte[] storeKey() {
      byte[] key = new byte[KEY_BYTES];
      ByteBuffer.wrap(key).putInt(tenantId).putLong(index).putInt(part);
      return StoreKeys.of(StoreKeys.OWN_TENANT, StoreKeys.REQUESTS, key);
    }

    /** Whether it is older than another key of the same tenant. */
    public boolean isBefore(Key other) {
      return index < other.index || (index == other.index && part < other.part);
    }
  }

  /**
   * An idempotent write that was applied.
   *
   * @param encodedOutcome its encoded {@link Outcome}
   * @param expiresAtMs the group time at which an imported request is ten minutes old; 0 if its age
   *     counts from the record's stamp
   */
  public record AppliedRequest(
      RequestId requestId, long fingerprint, byte[] encodedOutcome, long expiresAtMs) {

    public static AppliedRequest of(RequestId requestId, long fingerprint, Outcome outcome) {
      ByteWriter out = new ByteWriter(32);
      Outcomes.write(outcome, out);
      return new AppliedRequest(requestId, fingerprint, out.toByteArray(), 0);
    }

    private AppliedRequest with(Outcome outcome) {
      return new AppliedRequest(
          requestId, fingerprint, Outcomes.encode(outcome).toByteArray(), expiresAtMs);
    }

    /** Whether the outcome has keys or values. */
    public boolean hasReads() {
      return outcome() instanceof Outcome.Committed committed
          && committed.results().stream().anyMatch(result -> result.bytes() > 0);
    }

    public Outcome outcome() {
      ByteReader in = new ByteReader(encodedOutcome);
      Outcome outcome = Outcomes.read(in);
      in.end();
      return outcome;
    }

    /** The size that eviction goes by. It must be the same in all releases. */
    public int bytes() {
      return OVERHEAD_BYTES + encodedOutcome.length;
    }

    /** Whether the outcome can be dropped before the id expires. */
    public boolean isLarge() {
      return encodedOutcome.length > Limits.MAX_SMALL_RESPONSE_BYTES;
    }
  }

  /** The size that eviction goes by. */
  public int bytes() {
    return requests.stream().mapToInt(AppliedRequest::bytes).sum();
  }

  /** Whether an outcome has keys or values. */
  public boolean hasReads() {
    return requests.stream().anyMatch(AppliedRequest::hasReads);
  }

  /** The group time at which one of its requests is ten minutes old. */
  public long expiryMs(AppliedRequest request) {
    return request.expiresAtMs() == 0
        ? stampMs + Limits.DEDUPLICATION_RETENTION_MS
        : request.expiresAtMs();
  }

  /** The size of the large outcomes. */
  public int largeBytes() {
    int bytes = 0;
    for (AppliedRequest request : requests) {
      bytes += request.isLarge() ? request.encodedOutcome().length : 0;
    }
    return bytes;
  }

  /** A copy in which the chosen requests have the outcome {@code OUTCOME_UNKNOWN}. */
  public RequestRow withoutOutcomes(Predicate<AppliedRequest> isChosen) {
    Outcome unknown = new Outcome.Refused(ErrorCode.OUTCOME_UNKNOWN);
    List<AppliedRequest> changed =
        requests.stream()
            .map(request -> isChosen.test(request) ? request.with(unknown) : request)
            .toList();
    return new RequestRow(key, stampMs, steadyMs, changed);
  }

  /** Divides the requests of one entry and tenant into records, of which there is usually one. */
  public static List<List<AppliedRequest>> parts(List<AppliedRequest> requests) {
    List<List<AppliedRequest>> parts = new ArrayList<>();
    List<AppliedRequest> part = new ArrayList<>();
    int bytes = 0;
    for (AppliedRequest request : requests) {
      int size = request.bytes();
      if (bytes + size > ROW_BYTES && !part.isEmpty()) {
        parts.add(part);
        part = new ArrayList<>();
        bytes = 0;
      }
      part.add(request);
      bytes += size;
    }
    parts.add(part);
    return parts;
  }

  /** The store keys of all records of a tenant. */
  public static KeyRange range(int tenantId) {
    return range(tenantId, 0, Long.MAX_VALUE - 1);
  }

  /** The store keys of a tenant's records from one log index to another, both included. */
  public static KeyRange range(int tenantId, long firstIndex, long lastIndex) {
    return new KeyRange(
        new Key(tenantId, firstIndex, 0).storeKey(),
        new Key(tenantId, lastIndex + 1, 0).storeKey());
  }

  /**
   * Searches the records of a range for a request; null if none has it.
   *
   * @param reader returns the first records of a range, up to a limit; none only at its end
   */
  public static @Nullable AppliedRequest find(
      RequestId requestId, KeyRange range, BiFunction<KeyRange, Integer, List<KeyVersion>> reader) {
    List<KeyVersion> step = reader.apply(range, READ_STEP);
    while (!step.isEmpty()) {
      for (KeyVersion stored : step) {
        for (AppliedRequest request : read(stored).requests()) {
          if (request.requestId().equals(requestId)) {
            return request;
          }
        }
      }
      byte[] next = Keys.successor(step.get(step.size() - 1).key());
      step = reader.apply(new KeyRange(next, range.end()), READ_STEP);
    }
    return null;
  }

  public byte[] value() {
    ByteWriter out = new ByteWriter(64 * requests.size() + 16);
    boolean hasExpiry = steadyMs == NO_STEADY_TIME && hasExpiry(requests);
    if (steadyMs == NO_STEADY_TIME) {
      out.u8(hasExpiry ? VERSION_WITH_EXPIRY : VERSION).i64(stampMs);
    } else {
      out.u8(VERSION_WITH_STEADY_TIME).i64(stampMs).i64(steadyMs);
    }
    out.varint(requests.size());
    for (AppliedRequest request : requests) {
      out.i64(request.requestId().high()).i64(request.requestId().low());
      out.i64(request.fingerprint()).bytes(request.encodedOutcome());
      if (hasExpiry) {
        out.varint(request.expiresAtMs());
      }
    }
    return out.toByteArray();
  }

  private static boolean hasExpiry(List<AppliedRequest> requests) {
    return requests.stream().anyMatch(each -> each.expiresAtMs() != 0);
  }

  public static RequestRow read(KeyVersion stored) {
    return read(stored.key(), stored.version().value());
  }

  /**
   * Reads a record that this group wrote.
   *
   * @throws MalformedException when the record is invalid, which means that the state is corrupt
   */
  public static RequestRow read(byte[] storeKey, byte[] value) {
    ByteBuffer name = ByteBuffer.wrap(StoreKeys.keyOf(storeKey));
    if (name.remaining() != KEY_BYTES) {
      throw new MalformedException("a deduplication key of " + name.remaining());
    }
    Key key = new Key(name.getInt(), name.getLong(), name.getInt());
    ByteReader in = new ByteReader(value);
    int version = in.u8();
    if (version < VERSION_WITH_STEADY_TIME || version > VERSION_WITH_EXPIRY) {
      throw new MalformedException("deduplication record of version " + version);
    }
    long stampMs = in.i64();
    long steadyMs = version == VERSION_WITH_STEADY_TIME ? in.i64() : NO_STEADY_TIME;
    if (version == VERSION_WITH_STEADY_TIME && steadyMs == NO_STEADY_TIME) {
      throw new MalformedException("deduplication record of version 1 without its time");
    }
    int count = in.boundedVarint("requests", in.remaining());
    List<AppliedRequest> requests = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      RequestId requestId = new RequestId(in.i64(), in.i64());
      requests.add(
          new AppliedRequest(
              requestId,
              in.i64(),
              in.bytes("outcome", Limits.MAX_FRAME_BYTES),
              version == VERSION_WITH_EXPIRY ? in.varint() : 0));
    }
    in.end();
    if (version == VERSION_WITH_EXPIRY && !hasExpiry(requests)) {
      throw new MalformedException("deduplication record of version 3 without an expiry");
    }
    return new RequestRow(key, stampMs, steadyMs, requests);
  }
}
