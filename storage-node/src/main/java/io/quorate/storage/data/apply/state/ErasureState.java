package io.quorate.storage.data.apply.state;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.bytes.MalformedException;
import io.quorate.storage.data.mvcc.Version;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A group's progress in erasing purged data. A group without this record does not record purges
 * yet.
 *
 * <pre>
 * key   = tenant:i32=0 kind:u16=15 'e'
 * value = format:u8=1, and each member as a varint
 * </pre>
 *
 * @param dueAt the group's compact revision from which on another round is needed
 * @param begunRevision at which the current round began; 0 between rounds
 * @param begunCompactRevision the group's compact revision at that time
 * @param finishedIndex the log entry that finished the last round; 0 if there was none. Files with
 *     an earlier state may have purged data.
 * @param finishedRevision the revision at which that round finished
 */
public record ErasureState(
    long dueAt,
    long begunRevision,
    long begunCompactRevision,
    long finishedIndex,
    long finishedRevision) {
  public static final long NEVER = Long.MAX_VALUE;
  public static final ErasureState INITIAL = new ErasureState(NEVER, 0, 0, 0, 0);
  private static final int FORMAT = 1;

  public static Optional<ErasureState> of(@Nullable Version stored) {
    if (stored == null) {
      return Optional.empty();
    }
    ByteReader in = new ByteReader(stored.value());
    int format = in.u8();
    if (format != FORMAT) {
      throw new MalformedException("erasure format " + format + " is not known");
    }
    ErasureState state =
        new ErasureState(in.varint(), in.varint(), in.varint(), in.varint(), in.varint());
    in.end();
    return Optional.of(state);
  }

  public static byte[] storeKey() {
    return StoreKeys.of(StoreKeys.OWN_TENANT, StoreKeys.ERASURE, new byte[] {'e'});
  }

  public boolean isInRound() {
    return begunRevision != 0;
  }

  /** This state with a round due at that compact revision, or earlier. */
  public ErasureState dueBy(long compactRevision) {
    return new ErasureState(
        Math.min(dueAt, compactRevision),
        begunRevision,
        begunCompactRevision,
        finishedIndex,
        finishedRevision);
  }

  public ErasureState begun(long revision, long compactRevision) {
    return new ErasureState(dueAt, revision, compactRevision, finishedIndex, finishedRevision);
  }

  public byte[] value() {
    ByteWriter out = new ByteWriter(48).u8(FORMAT).varint(dueAt).varint(begunRevision);
    return out.varint(begunCompactRevision)
        .varint(finishedIndex)
        .varint(finishedRevision)
        .toByteArray();
  }
}
