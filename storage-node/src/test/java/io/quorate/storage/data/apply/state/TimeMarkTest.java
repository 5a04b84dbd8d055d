package io.quorate.storage.data.apply.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.storage.data.apply.MachineFixture;
import io.quorate.storage.data.command.Command;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which entries get a time mark, and what it holds. */
class TimeMarkTest {
  private static final long START_MS = 1_700_000_000_000L;
  private static final Command NOTHING = new Command.CatalogUpdate(List.of(), List.of());
  private static final Command WRITE =
      new Command.CatalogUpdate(
          List.of(), List.of(new Command.Mutation(new byte[] {1}, false, new byte[] {2})));

  @TempDir Path directory;
  private MachineFixture fixture;

  @BeforeEach
  void open() {
    fixture = new MachineFixture(directory.resolve("original"));
  }

  private void applyAt(long offsetMs, Command... commands) {
    fixture.wallMs = START_MS + offsetMs;
    fixture.apply(commands);
  }

  private TimeMark last() {
    return Objects.requireNonNull(fixture.machine().lastTimeMark());
  }

  private long revision() {
    return fixture.machine().position().revision();
  }

  private long historyIdAt(long revision) {
    try (StateView view = fixture.machine().view()) {
      return TimeMark.historyIdAt(view, revision);
    }
  }

  @Test
  void theStoredBytesAndTheHistoryIdStayTheSame() {
    applyAt(0, WRITE);
    applyAt(300, WRITE, WRITE);
    String golden =
        "010000018bcfe5692c000000000000000100000000000000010000000000000001139fd212fb37b1d5";

    assertThat(HexFormat.of().formatHex(TimeMark.storeKey())).isEqualTo("00000000000674");
    assertThat(HexFormat.of().formatHex(last().value())).isEqualTo(golden);
    assertThat(TimeMark.read(HexFormat.of().parseHex(golden))).isEqualTo(last());
  }

  @Test
  void marksAreSpacedAndTakeNoRevisions() {
    applyAt(0, WRITE);
    applyAt(249, WRITE);
    applyAt(250, WRITE, WRITE);
    applyAt(9_000, NOTHING);

    assertThat(revision()).isEqualTo(4);
    assertThat(last().wallMs()).isEqualTo(START_MS + 250);
    assertThat(last().revisionBefore()).isEqualTo(2);
    assertThat(historyIdAt(3)).isEqualTo(historyIdAt(1)).isNotZero();
    assertThat(historyIdAt(4)).isEqualTo(last().historyId()).isNotEqualTo(historyIdAt(3));
  }

  @Test
  void theFirstMarkOfAnIdleGroupTakesOneRevision() {
    fixture.apply(WRITE);
    assertThat(fixture.machine().lastTimeMark()).isNull();

    applyAt(0, NOTHING);
    applyAt(500, NOTHING);

    assertThat(revision()).isEqualTo(2);
    assertThat(historyIdAt(1)).isZero();
    assertThat(historyIdAt(2)).isNotZero();
  }

  @Test
  void theFirstWriteOfATermIsMarkedAndTimesDoNotFall() {
    applyAt(0, WRITE);
    fixture.term = 2;
    applyAt(-1_000, WRITE);

    assertThat(last()).isEqualTo(new TimeMark(START_MS, 2, 1, 1, historyIdAt(2)));
  }

  @Test
  void aClockThatWentBackStartsTheMappingAgain() {
    applyAt(0, WRITE);
    applyAt(-1_001, NOTHING);

    assertThat(last()).isEqualTo(new TimeMark(START_MS - 1_001, 1, 1, 2, historyIdAt(2)));
  }

  @Test
  void aRestartedReplicaContinuesFromItsLastMark() {
    applyAt(0, WRITE);
    TimeMark first = last();
    fixture.restartTrusted();
    applyAt(100, WRITE);

    assertThat(last()).isEqualTo(first);
  }

  @Test
  void copiesThatDivergedKeepDifferentHistoryIds() {
    long original = historyIdAfterWriteAt(400);
    fixture = new MachineFixture(directory.resolve("follower"));
    long follower = historyIdAfterWriteAt(400);
    fixture = new MachineFixture(directory.resolve("clone"));
    long clone = historyIdAfterWriteAt(401);

    assertThat(original).isEqualTo(follower).isNotEqualTo(clone);
  }

  private long historyIdAfterWriteAt(long offsetMs) {
    applyAt(0, WRITE);
    applyAt(offsetMs, WRITE);
    applyAt(5_000, WRITE);
    return historyIdAt(3);
  }
}
