package io.quorate.storage.data.apply.state;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.bytes.MalformedException;
import io.quorate.proto.frame.Outcomes;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.RequestId;
import io.quorate.storage.data.apply.write.DeduplicationTable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A record of the {@link DeduplicationTable}: one tenant's idempotent writes of one log entry. One
 * record holds many, since a record each would cost as much as the writes do.
 *
 * <pre>
 * key   = tenant:u32 index:u64 part:u32          (of tenant 0, shard {@link StoreKeys#REQUESTS})
 * value = version:u8=1 stampMs:i64 steadyMs:i64 count:varint (high:i64 low:i64 fingerprint:i64 outcome:bytes){count}
 * </pre>
 *
 * @param stampMs the group's time
 * @param steadyMs the table's own time, by which the record expires
 */
public record RequestRow(Key key, long stampMs, long steadyMs, List<AppliedRequest> requests) {
  private static final int VERSION = 1;
  private static final int KEY_BYTES = 16;
  private static final int OVERHEAD_BYTES = 160;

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
  }

  /**
   * An idempotent write that was applied.
   *
   * @param encodedOutcome its encoded {@link Outcome}
   */
  public record AppliedRequest(RequestId requestId, long fingerprint, byte[] encodedOutcome) {

    public static AppliedRequest of(RequestId requestId, long fingerprint, Outcome outcome) {
      ByteWriter out = new ByteWriter(32);
      Outcomes.write(outcome, out);
      return new AppliedRequest(requestId, fingerprint, out.toByteArray());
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
  }

  /** The size that eviction goes by. */
  public int bytes() {
    return requests.stream().mapToInt(AppliedRequest::bytes).sum();
  }

  public byte[] value() {
    ByteWriter out = new ByteWriter(64 * requests.size() + 16);
    out.u8(VERSION).i64(stampMs).i64(steadyMs).varint(requests.size());
    for (AppliedRequest request : requests) {
      out.i64(request.requestId().high()).i64(request.requestId().low());
      out.i64(request.fingerprint()).bytes(request.encodedOutcome());
    }
    return out.toByteArray();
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
    if (version != VERSION) {
      throw new MalformedException("deduplication record of version " + version);
    }
    long stampMs = in.i64();
    long steadyMs = in.i64();
    int count = in.boundedVarint("requests", in.remaining());
    List<AppliedRequest> requests = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      RequestId requestId = new RequestId(in.i64(), in.i64());
      requests.add(
          new AppliedRequest(requestId, in.i64(), in.bytes("outcome", Limits.MAX_FRAME_BYTES)));
    }
    in.end();
    return new RequestRow(key, stampMs, steadyMs, requests);
  }
}
