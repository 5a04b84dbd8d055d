package io.quorate.storage.service.internal;

import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.frame.DataFrame;
import io.quorate.proto.frame.Reply;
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
 */
record ReplyFormat(boolean hasTimes, boolean hasDetails, boolean hasWork) {
  static ReplyFormat of(Predicate<String> hasHeader) {
    return new ReplyFormat(
        hasHeader.test(DataFrame.TIMES_HEADER),
        hasHeader.test(DataFrame.DETAILS_HEADER),
        hasHeader.test(DataFrame.WORK_HEADER));
  }

  BiConsumer<Reply<Outcome>, ByteWriter> outcomeWriter() {
    return hasDetails ? WriteFrames::writeReplyWithDetails : WriteFrames::writeReply;
  }
}
