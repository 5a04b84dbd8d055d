package io.quorate.storage.service.internal;

import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.frame.DataFrame;
import io.quorate.proto.frame.Reply;
import io.quorate.proto.frame.WorkReport;
import io.quorate.proto.frame.WriteFrames;
import io.quorate.proto.op.Outcome;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * The optional parts of a reply that a caller can decode.
 *
 * @param hasTimes whether replies include timings
 * @param hasDetails whether rejected writes include their messages
 * @param hasWork whether replies include the work of each operation
 * @param hasTrip whether they include the round trip to the leader's quorum
 */
record ReplyFormat(boolean hasTimes, boolean hasDetails, boolean hasWork, boolean hasTrip) {
  static ReplyFormat of(Predicate<String> hasHeader) {
    return new ReplyFormat(
        hasHeader.test(DataFrame.TIMES_HEADER),
        hasHeader.test(DataFrame.DETAILS_HEADER),
        hasHeader.test(DataFrame.WORK_HEADER),
        hasHeader.test(DataFrame.TRIP_HEADER));
  }

  /** A reply with as much of a {@link WorkReport} as the caller can decode. */
  <T> Reply<T> withReport(Reply<T> reply, long quorumTripNanos) {
    if (!hasWork) {
      return reply.withoutWork();
    }
    if (hasTrip && reply instanceof Reply.Results<T> done && done.work() != null) {
      WorkReport report =
          new WorkReport(done.work().isShared(), done.work().work(), quorumTripNanos / 1_000);
      return new Reply.Results<>(done.results(), done.times(), report);
    }
    return reply;
  }

  BiConsumer<Reply<Outcome>, ByteWriter> outcomeWriter() {
    return hasDetails ? WriteFrames::writeReplyWithDetails : WriteFrames::writeReply;
  }
}
