package io.quorate.storage.data.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.frame.FrameTag;
import io.quorate.proto.frame.FrameTag.Seen;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.command.CommandResult;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class RecentFramesTest {
  private static final Outcome WRITTEN = new Outcome.Written(1, 1, 1);
  private static final long BUSY_SENDER = 2;

  private final RecentFrames frames = new RecentFrames(10);
  private long index = 10;

  /** Applies a frame of which only the second operation was logged. */
  private void apply(long id, long term) {
    Command mark = new Command.Frame(id, BitSet.valueOf(new byte[] {2}));
    Command write = new Command.Data(new Operation.Delete(2, 0, 1, Condition.ALWAYS, new byte[1]));
    frames.add(
        List.of(mark, write),
        List.of(CommandResult.DONE, new CommandResult.Data(WRITTEN)),
        ++index,
        term);
  }

  private void applyMany(long term) {
    for (long i = 0; i < 1_000; i++) {
      apply(BUSY_SENDER + (i << FrameTag.SENDER_BITS), term);
    }
  }

  private Optional<List<Outcome>> lookUp(long id, long seenIndex, long leaderTerm) {
    return frames.outcomesOf(new FrameTag(id, new Seen(1, seenIndex)), new Seen(leaderTerm, index));
  }

  @Test
  void anAppliedFrameOutlastsTheNextTermsLoad() {
    apply(1, 1);
    applyMany(2);
    assertThat(lookUp(1, 10, 2))
        .contains(List.of(new Outcome.Refused(ErrorCode.OVERLOADED), WRITTEN));
  }

  @Test
  void anOutcomeIsWithheldUntilReadersSeeIt() {
    apply(1, 1);
    assertThat(frames.outcomesOf(new FrameTag(1, new Seen(1, 10)), new Seen(2, 10))).isEmpty();
  }

  @Test
  void aMissingFrameCanStillBeAppliedInItsOwnTerm() {
    applyMany(1);
    assertThat(lookUp(1, 10, 1)).isEmpty();
    assertThat(lookUp(1, 10, 2)).contains(List.of());
  }

  @Test
  void aFrameThatWasEvictedOrPrecedesTheStartIsUnknown() {
    apply(1, 1);
    applyMany(1);
    assertThat(lookUp(1, 10, 2)).isEmpty();
    assertThat(lookUp(3, 9, 2)).isEmpty();
  }
}
