package io.quorate.storage.service.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.frame.DataFrame;
import io.quorate.proto.frame.Outcomes;
import io.quorate.proto.frame.Reply;
import io.quorate.proto.frame.WorkReport;
import io.quorate.proto.frame.WriteFrames;
import io.quorate.proto.op.Outcome;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class ReplyFormatTest {
  private static final Outcome FULL =
      new Outcome.Refused(ErrorCode.KEY_QUOTA_EXCEEDED, "9 of 9 keys");

  private static byte[] replyTo(String... headers) {
    ByteWriter out = new ByteWriter(64);
    ReplyFormat.of(Set.of(headers)::contains).outcomeWriter().accept(Reply.of(FULL), out);
    return out.toByteArray();
  }

  @Test
  void aCallerThatRequestsDetailsGetsThem() {
    assertThat(WriteFrames.readReply(replyTo(DataFrame.DETAILS_HEADER))).isEqualTo(Reply.of(FULL));
  }

  @Test
  void olderCallersAndNodesGetTheBytesThatTheyKnow() {
    assertThat(replyTo(DataFrame.TIMES_HEADER)).containsExactly(1, 0, 1, 3, 42);
    assertThat(Outcomes.reply(FULL).getOutcomes(0).toByteArray()).containsExactly(3, 42);
  }

  @Test
  void onlyACallerThatRequestsTheRoundTripGetsIt() {
    Reply<Outcome> reply = new Reply.Results<>(List.of(), null, new WorkReport(true, new long[0]));
    ReplyFormat older = ReplyFormat.of(DataFrame.WORK_HEADER::equals);
    assertThat(older.withReport(reply, 90_000)).isEqualTo(reply);

    Reply<Outcome> withTrip = ReplyFormat.of(header -> true).withReport(reply, 90_000);
    ByteWriter out = new ByteWriter(64);
    WriteFrames.writeReply(withTrip, out);
    assertThat(out.toByteArray()).containsExactly(1, 254, 0, 0, 3, 90);
    assertThat(WriteFrames.readReply(out.toByteArray())).isEqualTo(withTrip);
  }

  @Test
  void workFollowsTheResultsInFixedBytes() {
    Reply<Outcome> reply =
        new Reply.Results<>(
            List.of(new Outcome.Refused(ErrorCode.KEY_QUOTA_EXCEEDED)),
            null,
            new WorkReport(true, new long[] {100}));
    ByteWriter out = new ByteWriter(64);
    WriteFrames.writeReply(reply, out);
    assertThat(out.toByteArray()).containsExactly(1, 254, 1, 3, 42, 0, 1, 100);
    assertThat(WriteFrames.readReply(out.toByteArray())).isEqualTo(reply);
    assertThat(WriteFrames.writePatience(100, new ByteWriter(8)).toByteArray())
        .containsExactly(129, 100);
  }
}
