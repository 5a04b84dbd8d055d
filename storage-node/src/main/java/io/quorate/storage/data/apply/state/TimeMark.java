package io.quorate.storage.data.apply.state;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.bytes.MalformedException;
import io.quorate.storage.data.mvcc.Version;

/**
 * One point of a group's mapping from wall-clock time to revision. The marks are the versions of
 * one internal key, so they are replicated, snapshotted and compacted with the history that they
 * describe. A mark's mod revision is the last revision of the log entry that caused it. All later
 * revisions, up to the next mark's {@code revisionBefore}, were proposed in the same term and
 * before the end of the mark's slot. All groups have the same slots, so all know their revisions at
 * the end of each.
 *
 * <pre>
 * value = format:u8=1 wallMs:i64 term:i64 revisionBefore:i64 orderedFrom:i64 historyId:i64
 * </pre>
 *
 * @param wallMs the leader's Unix time. If that is at most {@link #MAX_CLOCK_SKEW_MS} before the
 *     previous mark's time, it is the previous mark's time.
 * @param term the Raft term of the entry
 * @param revisionBefore the group's revision before the entry
 * @param orderedFrom the revision of the mark from which on times never fall: the group's first
 *     mark, or the first one after a clock went back by more than {@link #MAX_CLOCK_SKEW_MS}
 * @param historyId identifies the group's history up to this mark; never 0. Copies of a group have
 *     different ids from their first write after they diverged.
 */
public record TimeMark(
    long wallMs, long term, long revisionBefore, long orderedFrom, long historyId) {
  /** The length of a slot. Within a term, the first write of each slot causes a mark. */
  public static final long SPACING_MS = 250;

  /** How far the leaders' clocks may go back before earlier marks count as unusable. */
  public static final long MAX_CLOCK_SKEW_MS = 1_000;

  private static final int FORMAT = 1;

  /** The last millisecond of the slot that a time is in. */
  public static long endOfSlot(long ms) {
    return ms - Math.floorMod(ms, SPACING_MS) + SPACING_MS - 1;
  }

  /** The store key whose versions are the marks. */
  public static byte[] storeKey() {
    return StoreKeys.of(StoreKeys.OWN_TENANT, StoreKeys.TIME_MARK, new byte[] {'t'});
  }

  /**
   * Decodes a value of {@link #storeKey()}.
   *
   * @throws MalformedException when the value is not a mark of a known format
   */
  public static TimeMark read(byte[] value) {
    ByteReader in = new ByteReader(value);
    int format = in.u8();
    if (format != FORMAT) {
      throw new MalformedException("time mark format " + format + " is not known");
    }
    TimeMark mark = new TimeMark(in.i64(), in.i64(), in.i64(), in.i64(), in.i64());
    in.end();
    return mark;
  }

  /**
   * The history id of the last mark at or before a revision; 0 if the group had no mark then.
   *
   * @throws io.quorate.storage.data.mvcc.RevisionException when the revision is not readable
   */
  public static long historyIdAt(StateView view, long revision) {
    Version version = view.get(storeKey(), revision);
    return version == null ? 0 : read(version.value()).historyId();
  }

  /** Whether a clock that shows this time after the mark was written has gone back too far. */
  public boolean isAheadOf(long clockMs) {
    return wallMs - clockMs > MAX_CLOCK_SKEW_MS;
  }

  public byte[] value() {
    ByteWriter out = new ByteWriter(1 + 5 * Long.BYTES).u8(FORMAT);
    return out.i64(wallMs).i64(term).i64(revisionBefore).i64(orderedFrom).i64(historyId).finish();
  }
}
