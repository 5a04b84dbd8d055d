package io.quorate.proto.frame;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import java.util.Arrays;

/**
 * What a frame's operations have cost, in units of {@link io.quorate.proto.fair.Work}.
 *
 * @param isShared whether several tenants are using the group
 * @param work for each operation; 0 for one that did not run. The array is not copied.
 */
@SuppressWarnings("ArrayRecordComponent") // Avoids boxing; equals compares the contents.
public record WorkReport(boolean isShared, long[] work) {
  void write(ByteWriter out) {
    out.u8(isShared ? 1 : 0);
    for (long each : work) {
      out.varint(each);
    }
  }

  static WorkReport read(ByteReader in, int operations) {
    boolean isShared = in.flag();
    long[] work = new long[operations];
    Arrays.setAll(work, i -> in.varint());
    return new WorkReport(isShared, work);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof WorkReport that
        && isShared == that.isShared
        && Arrays.equals(work, that.work);
  }

  @Override
  public int hashCode() {
    return 31 * Arrays.hashCode(work) + Boolean.hashCode(isShared);
  }
}
