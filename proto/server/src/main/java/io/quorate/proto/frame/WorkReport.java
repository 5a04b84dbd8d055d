package io.quorate.proto.frame;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.bytes.MalformedException;
import java.util.Arrays;
import java.util.Objects;

/**
 * What a frame's operations have cost, in units of {@code runtime.fair.Work}.
 *
 * @param isShared whether several tenants are using the group
 * @param work for each operation; 0 for one that did not run. The array is not copied.
 * @param quorumTripMicros the network's round trip from the leader to its quorum; 0 if it is
 *     unknown, or the caller has not sent {@link DataFrame#TRIP_HEADER}
 */
@SuppressWarnings("ArrayRecordComponent") // Avoids boxing; equals compares the contents.
public record WorkReport(boolean isShared, long[] work, long quorumTripMicros) {
  private static final int SHARED = 1;
  private static final int HAS_TRIP = 2;

  public WorkReport(boolean isShared, long[] work) {
    this(isShared, work, 0);
  }

  void write(ByteWriter out) {
    out.u8((isShared ? SHARED : 0) | (quorumTripMicros != 0 ? HAS_TRIP : 0));
    if (quorumTripMicros != 0) {
      out.varint(quorumTripMicros);
    }
    for (long each : work) {
      out.varint(each);
    }
  }

  static WorkReport read(ByteReader in, int operations) {
    int flags = in.u8();
    if (flags > (SHARED | HAS_TRIP)) {
      throw new MalformedException("work flags " + flags + " are not known");
    }
    boolean hasTrip = (flags & HAS_TRIP) != 0;
    long tripMicros = hasTrip ? in.varint() : 0;
    WriteFrames.requireExtension(!hasTrip || tripMicros != 0, "a round trip");
    long[] work = new long[operations];
    Arrays.setAll(work, i -> in.varint());
    return new WorkReport((flags & SHARED) != 0, work, tripMicros);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof WorkReport that
        && isShared == that.isShared
        && quorumTripMicros == that.quorumTripMicros
        && Arrays.equals(work, that.work);
  }

  @Override
  public int hashCode() {
    return Objects.hash(isShared, Arrays.hashCode(work), quorumTripMicros);
  }
}
