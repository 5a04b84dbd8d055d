package io.quorate.model.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.quorate.internal.v1.ArchivedMove;
import io.quorate.internal.v1.MoveCommand;
import io.quorate.internal.v1.MoveDecision;
import io.quorate.internal.v1.MoveWork;
import io.quorate.internal.v1.ShardMove;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class MoveCodecTest {
  private static final VerifiedCopy COPY =
      new VerifiedCopy(MoveCodec.point(2, 6), MoveCodec.point(3, 7), 4, 5, 0);
  private static final String SOURCE_HISTORY = "310600000000000000";
  private static final String SIZE_AND_HISTORIES =
      "20042805" + SOURCE_HISTORY + "390700000000000000";

  private static String hex(Message message) {
    return HexFormat.of().formatHex(message.toByteArray());
  }

  private static void assertStoredAs(MoveOutcome outcome, String hex) {
    assertThat(hex(MoveCodec.encode(outcome))).isEqualTo(hex);
    assertThat(MoveCodec.outcome(MoveCodec.encode(outcome))).isEqualTo(outcome);
  }

  @Test
  void outcomesKeepTheirBytes() {
    assertStoredAs(MoveOutcome.ABORTED, "");
    assertStoredAs(new MoveOutcome.Aborted(8), "4008");
    assertStoredAs(new MoveOutcome.Committed(1, COPY), "080110021803" + SIZE_AND_HISTORIES);
    assertStoredAs(new MoveOutcome.Forced(1, MoveCodec.UNKNOWN_COPY), "0801");
  }

  @Test
  void aLostCopyIsStoredWithoutItsTargetRevision() {
    MoveDecision lost = MoveCodec.encode(new MoveOutcome.Forced(1, COPY));
    assertThat(hex(lost)).isEqualTo("08011002" + SIZE_AND_HISTORIES);
    assertThat(MoveCodec.outcome(lost)).isInstanceOf(MoveOutcome.Forced.class);
  }

  @Test
  void anAbortDiffersFromNoDecision() {
    MoveDecision abort = MoveCodec.encode(MoveOutcome.ABORTED);
    assertThat(MoveCodec.outcome(MoveWork.newBuilder())).isEmpty();
    assertThat(MoveCodec.outcome(MoveWork.newBuilder().setDecision(abort)))
        .contains(MoveOutcome.ABORTED);
    assertThat(MoveCodec.outcome(MoveCommand.newBuilder().setClean(true).build())).isEmpty();
    assertThat(MoveCodec.outcome(MoveCommand.newBuilder().setResolveSource(abort).build()))
        .contains(MoveOutcome.ABORTED);
    assertThat(MoveCodec.outcome(MoveCommand.newBuilder().setResolveTarget(abort).build()))
        .contains(MoveOutcome.ABORTED);
  }

  @Test
  void archivedEventsKeepTheirBytes() {
    ShardMove move = ShardMove.newBuilder().setSource("a").setTarget("b").build();
    assertArchivedAs(
        new ArchivedEvent.Moved(move, COPY, true),
        "0a062a0161320162121a10021803" + SIZE_AND_HISTORIES + "18092001");
    assertArchivedAs(
        new ArchivedEvent.GroupRemoved("a", COPY.frozenAt()),
        "0a032a0161120b1002" + SOURCE_HISTORY + "1809");
  }

  private static void assertArchivedAs(ArchivedEvent event, String hex) {
    ArchivedMove archived = MoveCodec.encode(event, 9);
    assertThat(hex(archived)).isEqualTo(hex);
    assertThat(MoveCodec.event(archived)).isEqualTo(event);
  }
}
