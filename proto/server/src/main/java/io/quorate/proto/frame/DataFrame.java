package io.quorate.proto.frame;

import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.bytes.MalformedException;

/**
 * The kinds of {@link CallFrames} on {@code Data/Exchange}, between a gateway's event loop and a
 * node. They carry the requests and replies of {@code Data/Write} and {@code Data/Read} without the
 * overhead of one gRPC call each.
 *
 * <p>As a handshake, each side first sends an empty batch; the node accepts calls after sending its
 * own. The caller uses increasing call ids. A node that shuts down announces the last call id that
 * it accepts, replies to all calls up to it, and closes the stream. Later calls were certainly not
 * processed.
 */
public enum DataFrame {
  /** Payload: a request of {@link WriteFrames}. */
  WRITE(1),
  /** Payload: a request of {@link ReadFrames}. */
  READ(2),
  /** Payload: the reply, in the format that matches the request's kind. */
  REPLY(3),
  /** No payload. The call id is the last one that the node accepts, 0 if it accepted none. */
  LAST(4),
  /** Payload: a request of {@link ReadFrames} that only reads changes, as a long poll. */
  WATCH(5);

  /**
   * A caller that sends this header gets {@link NodeTimes} in replies. Older callers can't decode
   * them.
   */
  public static final String TIMES_HEADER = "quorate-times";

  /**
   * A caller that sends this header gets the messages of rejected writes, which older callers can't
   * decode.
   */
  public static final String DETAILS_HEADER = "quorate-details";

  /** A caller that sends this header gets a {@link WorkReport} in replies. */
  public static final String WORK_HEADER = "quorate-work";

  /** A caller that also sends this header gets {@link WorkReport#quorumTripMicros}. */
  public static final String TRIP_HEADER = "quorate-trip";

  private static final DataFrame[] ALL = values();

  private final int number;

  DataFrame(int number) {
    this.number = number;
  }

  public int number() {
    return number;
  }

  public static DataFrame byNumber(int number) {
    if (number < 1 || number > ALL.length) {
      throw new MalformedException("there is no frame of kind " + number);
    }
    return ALL[number - 1];
  }

  /** A frame whose payload is a copy of the writer's content. */
  public byte[] frame(long call, ByteWriter payload) {
    byte[] frame = CallFrames.withRoomFor(payload.size(), number, call);
    System.arraycopy(payload.array(), 0, frame, CallFrames.HEADER_BYTES, payload.size());
    return frame;
  }

  /** A frame without a payload. */
  public byte[] frame(long call) {
    return CallFrames.withRoomFor(0, number, call);
  }
}
