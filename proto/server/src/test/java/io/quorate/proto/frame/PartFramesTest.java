package io.quorate.proto.frame;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.TransactionPart;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The parts of transactions in the frames of watches. */
final class PartFramesTest {
  @Test
  void onlyAPageWithPartsHasAKindThatReleasesDoNotKnow() {
    assertThat(encoded(new ReadResult.Changed(9, List.of()))).endsWith("040900");
    assertThat(encoded(new ReadResult.Changed(9, List.of(), List.of(new TransactionPart(8, 7, 2)))))
        .endsWith("0f090001080702");
  }

  private static String encoded(ReadResult page) {
    ByteWriter out = new ByteWriter(32);
    ReadFrames.writeReply(Reply.of(page), out);
    byte[] bytes = out.toByteArray();
    assertThat(ReadFrames.readReply(new ByteReader(bytes))).isEqualTo(Reply.of(page));
    return HexFormat.of().formatHex(bytes);
  }
}
