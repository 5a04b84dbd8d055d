package io.quorate.proto.frame;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.StepResult;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The bytes of what transactions over several groups add to frames. */
class TransactionFramesTest {
  private static byte[] hex(String text) {
    return HexFormat.of().parseHex(text.replace(" ", ""));
  }

  @Test
  void aRequestThatMayWaitHasAPrefix() {
    ReadFrames.Request request =
        new ReadFrames.Request(
            "g1", false, List.of(new ReadOperation.Commits(7, 3, 2, 41, 40)), 300);
    byte[] golden = hex("80 ac02 01 026731 00 01 0d 07 03 02 29 28");
    ByteWriter out = new ByteWriter(16);
    ReadFrames.writeRequest(request, out);

    assertThat(out.toByteArray()).isEqualTo(golden);
    assertThat(ReadFrames.readRequest(new ByteReader(golden))).isEqualTo(request);
    assertThat(WriteFrames.readRequest(new ByteReader(hex("80 ac02 01 026731 00"))))
        .isEqualTo(new WriteFrames.Request("g1", List.of(), 300, null));
    assertThat(
            WriteFrames.readRequest(new ByteReader(hex("82 0000000000000007 03 ac02 01 026731 00")))
                .tag())
        .isEqualTo(new FrameTag(7, new FrameTag.Seen(3, 300)));
    assertThat(FrameTag.Seen.read(new ByteReader(hex("82 03 ac02"))))
        .isEqualTo(new FrameTag.Seen(3, 300));
  }

  @Test
  void readsReportCommitNumbers() {
    Reply<ReadResult> reply =
        new Reply.Results<>(
            List.of(
                new ReadResult.CommitPoint(41, 9, 11, 5),
                new ReadResult.Page(41, true, List.of(), 9)));
    byte[] golden = hex("01 00 02 0d 29 09 0b 05 0e 29 01 00 09");
    ByteWriter out = new ByteWriter(16);
    ReadFrames.writeReply(reply, out);

    assertThat(out.toByteArray()).isEqualTo(golden);
    assertThat(ReadFrames.readReply(new ByteReader(golden))).isEqualTo(reply);
  }

  @Test
  void anOutcomeHasTheRevisionOfEachStep() {
    Outcome outcome =
        new Outcome.Committed(
            true,
            41,
            List.of(new StepResult.Written(5, 2), new StepResult.Deleted(1)),
            9,
            List.of(41L, 0L));
    ByteString golden = ByteString.copyFrom(hex("09 01 29 02 020502 0301 09 02 29 00"));

    assertThat(Outcomes.encode(outcome)).isEqualTo(golden);
    assertThat(Outcomes.decode(golden)).isEqualTo(outcome);
  }
}
