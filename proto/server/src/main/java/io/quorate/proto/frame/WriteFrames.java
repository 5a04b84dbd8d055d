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

/**
 * Encoding of a batch of writes for one group, and of its reply. The operations stay encoded
 * ({@link io.quorate.proto.op.OperationCodec}), since they are appended to the log unchanged.
 *
 * <pre>
 * request  = version:u8=1 group:string count:varint (length:varint operation){count}
 * response = version:u8=1 (0 count:varint outcome{count} | 255 count:varint outcome{count} times
 *            | error:u8 detail:string leader:string)
 * outcome  = see {@link Outcomes}
 * times    = total:varint queued:varint logged:varint applied:varint, for callers that ask for them
 * </pre>
 */
public final class WriteFrames {
  private static final int VERSION = 1;

  /** Marks a reply with timings, in the error byte. Error ids are lower. */
  private static final int TIMED = 255;

  private WriteFrames() {}

  /** A parsed request whose operations are still encoded. */
  public record Request(String groupId, List<byte[]> operations) {}

  /** Writes the request's header. The caller appends the operations, each length-prefixed. */
  public static void beginRequest(String groupId, int operations, ByteWriter out) {
    out.u8(VERSION).string(groupId).varint(operations);
  }

  public static Request readRequest(ByteReader in) {
    version(in);
    Request request =
        new Request(
            in.string("group", 64),
            in.list(
                "operations",
                Limits.MAX_FRAME_OPERATIONS,
                operation -> operation.bytes("operation", Limits.MAX_FRAME_BYTES)));
    in.end();
    return request;
  }

  public static void writeReply(Reply<Outcome> reply, ByteWriter out) {
    writeReply(reply, Outcomes::write, out);
  }

  public static Reply<Outcome> readReply(byte[] frame) {
    return readReply(new ByteReader(frame), "outcomes", Outcomes::read);
  }

  static void version(ByteReader in) {
    int version = in.u8();
    if (version != VERSION) {
      throw new MalformedException("frame version " + version + " is not known");
    }
  }

  static <T> void writeReply(Reply<T> reply, BiConsumer<T, ByteWriter> result, ByteWriter out) {
    out.u8(VERSION);
    if (reply instanceof Reply.Results<T> results) {
      out.u8(results.times() == null ? 0 : TIMED).list(results.results(), result);
      if (results.times() != null) {
        results.times().write(out);
      }
    } else if (reply instanceof Reply.Failed<T> failed) {
      out.u8(failed.code().id()).string(failed.detail()).string(failed.leaderId());
    }
  }

  static <T> Reply<T> readReply(ByteReader in, String what, Function<ByteReader, T> result) {
    version(in);
    int error = in.u8();
    Reply<T> reply =
        error == 0 || error == TIMED
            ? new Reply.Results<>(
                in.list(what, Limits.MAX_FRAME_OPERATIONS, result),
                error == 0 ? null : NodeTimes.read(in))
            : new Reply.Failed<>(
                ErrorCode.ofId(error), in.string("detail", 1 << 16), in.string("leader", 256));
    in.end();
    return reply;
  }
}
