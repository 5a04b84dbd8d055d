package io.quorate.proto.frame;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.bytes.MalformedException;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Outcome;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Encoding of a batch of writes for one group, and of its reply. The operations stay encoded
 * ({@link io.quorate.proto.op.OperationCodec}), since they are appended to the log unchanged.
 *
 * <pre>
 * request  = [patience] [tag] [wait] version:u8=1 group:string count:varint (length:varint operation){count}
 * patience = 129 patienceMs:varint
 * tag      = 130 id:i64 term:varint index:varint
 * wait     = 128 waitMs:varint
 * response = [130 term:varint index:varint]
 *            version:u8=1 (0 count:varint outcome{count} | 255 count:varint outcome{count} times
 *            | 254 count:varint outcome{count} (0 | 1 times) state work:varint{count}
 *            | error:u8 detail:string leader:string)
 * state    = isShared:u8 | (2 + isShared):u8 quorumTripMicros:varint
 * outcome  = see {@link Outcomes}
 * times    = total:varint queued:varint logged:varint applied:varint, for callers that ask for them
 * </pre>
 */
public final class WriteFrames {
  private static final int VERSION = 1;

  /** Marks a request that may wait, in the place of the version. */
  private static final int WAIT = 128;

  private static final int MAX_WAIT_MS = 60_000;

  /** Marks a reply with timings, in the error byte. Error ids are lower. */
  private static final int TIMED = 255;

  /** Marks a reply with a {@link WorkReport}, in the error byte. */
  private static final int WORKED = 254;

  /** Marks a frame of one tenant that the node may queue behind other tenants' work. */
  private static final int PATIENT = 129;

  private WriteFrames() {}

  /** Begins such a frame of reads or writes. It needs the format level {@code LONG_RUNNING}. */
  public static ByteWriter writePatience(int patienceMs, ByteWriter out) {
    return out.u8(PATIENT).varint(Math.min(patienceMs, MAX_WAIT_MS));
  }

  /** Reads how long a frame may be queued, which precedes its request; 0 if it may not be. */
  public static int readPatience(ByteReader in) {
    if (in.remaining() == 0 || in.peek() != PATIENT) {
      return 0;
    }
    in.u8();
    return in.boundedVarint("patience", MAX_WAIT_MS);
  }

  /**
   * A parsed request whose operations are still encoded.
   *
   * @param waitMs how long it may wait for locks, or for the groups of a transaction; 0: it may not
   * @param tag without operations, it requests the outcomes of the frame that had this tag. None in
   *     the reply means that the frame was not applied, and never will be.
   */
  public record Request(
      String groupId, List<byte[]> operations, int waitMs, @Nullable FrameTag tag) {}

  /** Begins a request that may wait. It needs the format level {@code TRANSACTIONS}. */
  public static ByteWriter writeWait(int waitMs, ByteWriter out) {
    return waitMs == 0 ? out : out.u8(WAIT).varint(Math.min(waitMs, MAX_WAIT_MS));
  }

  /** Reads a request up to its version, and returns how long it may wait. */
  static int readWait(ByteReader in) {
    int first = in.u8();
    int waitMs = first == WAIT ? in.boundedVarint("wait", MAX_WAIT_MS) : 0;
    requireExtension(first != WAIT || waitMs != 0, "a wait");
    requireVersion(first == WAIT ? in.u8() : first);
    return waitMs;
  }

  /** Writes the request's header. The caller appends the operations, each length-prefixed. */
  public static void beginRequest(String groupId, int operations, ByteWriter out) {
    out.u8(VERSION).string(groupId).varint(operations);
  }

  public static Request readRequest(ByteReader in) {
    FrameTag tag = FrameTag.read(in);
    int waitMs = readWait(in);
    Request request =
        new Request(
            in.string("group", 64),
            in.list(
                "operations",
                Limits.MAX_FRAME_OPERATIONS,
                operation -> operation.bytes("operation", Limits.MAX_FRAME_BYTES)),
            waitMs,
            tag);
    in.end();
    return request;
  }

  public static void writeReply(Reply<Outcome> reply, ByteWriter out) {
    writeReply(reply, Outcomes::write, out);
  }

  /** For a caller that has sent {@link DataFrame#DETAILS_HEADER}. */
  public static void writeReplyWithDetails(Reply<Outcome> reply, ByteWriter out) {
    writeReply(reply, Outcomes::writeWithDetail, out);
  }

  public static Reply<Outcome> readReply(byte[] frame) {
    return readReply(new ByteReader(frame), "outcomes", Outcomes::read);
  }

  /** A value has one encoding, so a kind that adds a field to another must have that field. */
  static void requireExtension(boolean isPresent, String what) {
    if (!isPresent) {
      throw new MalformedException(what + " is announced, but empty");
    }
  }

  private static void requireVersion(int version) {
    if (version != VERSION) {
      throw new MalformedException("frame version " + version + " is not known");
    }
  }

  static <T> void writeReply(Reply<T> reply, BiConsumer<T, ByteWriter> result, ByteWriter out) {
    out.u8(VERSION);
    if (reply instanceof Reply.Results<T> results) {
      NodeTimes times = results.times();
      WorkReport work = results.work();
      out.u8(work != null ? WORKED : times != null ? TIMED : 0).list(results.results(), result);
      if (work != null) {
        out.u8(times == null ? 0 : 1);
      }
      if (times != null) {
        times.write(out);
      }
      if (work != null) {
        work.write(out);
      }
    } else if (reply instanceof Reply.Failed<T> failed) {
      out.u8(failed.code().id()).string(failed.detail()).string(failed.leaderId());
    }
  }

  static <T> Reply<T> readReply(ByteReader in, String what, Function<ByteReader, T> result) {
    var _ = FrameTag.Seen.read(in);
    requireVersion(in.u8());
    int error = in.u8();
    Reply<T> reply =
        error == 0 || error == TIMED || error == WORKED
            ? readResults(in.list(what, Limits.MAX_FRAME_OPERATIONS, result), error, in)
            : new Reply.Failed<>(
                ErrorCode.ofId(error), in.string("detail", 1 << 16), in.string("leader", 256));
    in.end();
    return reply;
  }

  private static <T> Reply<T> readResults(List<T> results, int mark, ByteReader in) {
    boolean hasTimes = mark == TIMED || (mark == WORKED && in.flag());
    return new Reply.Results<>(
        results,
        hasTimes ? NodeTimes.read(in) : null,
        mark == WORKED ? WorkReport.read(in, results.size()) : null);
  }
}
