package io.quorate.storage.data.group;

import static io.quorate.storage.data.group.GroupFixture.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.storage.data.apply.state.TimeMark;
import io.quorate.storage.data.command.Command;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The revision of a past time. */
class TimelineTest {
  @TempDir Path directory;
  private GroupFixture fixture;
  private long startMs;

  @BeforeEach
  void open() {
    fixture = new GroupFixture(directory, GroupLimits.DEFAULT);
    fixture.markTime();
    startMs = fixture.clockMs.get();
  }

  @AfterEach
  void close() {
    fixture.close();
  }

  private long writeAt(long offsetMs) {
    fixture.clockMs.set(startMs + offsetMs);
    fixture.write(put(0, "a", "1"), put(0, "b", "1"));
    return fixture.machine.position().revision();
  }

  private ReadResult at(long offsetMs) {
    ReadOperation read =
        new ReadOperation.RevisionAt(GroupFixture.TENANT, GroupFixture.EPOCH, startMs + offsetMs);
    return fixture.read(false, read).results().get(0);
  }

  private long revisionAt(long offsetMs) {
    return ((ReadResult.PastRevision) at(offsetMs)).revision();
  }

  @Test
  void everyTimeGetsTheRevisionThatTheGroupHadAtTheReachedTime() {
    Random random = new Random(7);
    NavigableMap<Long, Long> revisions = new TreeMap<>();
    revisions.put(0L, fixture.machine.position().revision());
    long nowMs = 0;
    for (int i = 0; i < 300; i++) {
      nowMs += 1 + random.nextInt(random.nextInt(10) == 0 ? 3_000 : 120);
      if (random.nextInt(30) == 0) {
        fixture.replica.electAgain(() -> {});
      }
      revisions.put(nowMs, writeAt(nowMs));
    }

    for (long timeMs = 250; timeMs < nowMs + 500; timeMs += 1 + random.nextInt(60)) {
      ReadResult.PastRevision past = (ReadResult.PastRevision) at(timeMs);
      long reachedMs = past.reachedMs() - startMs;
      assertThat(reachedMs).isBetween(timeMs - 249, timeMs);
      assertThat(past.reachedMs())
          .as("the time, or one that all groups can reach")
          .isIn(startMs + timeMs, TimeMark.endOfSlot(past.reachedMs()));
      assertThat(past.revision()).isEqualTo(revisions.floorEntry(reachedMs).getValue());
    }
  }

  @Test
  void timesBeforeTheFirstRetainedMarkAreRefused() {
    writeAt(1_000);
    long kept = writeAt(2_000);
    writeAt(3_000);
    assertThat(at(-1)).isInstanceOf(ReadResult.Refused.class);

    fixture.propose(new Command.Compact(kept));

    assertThat(at(1_999)).isInstanceOf(ReadResult.Refused.class);
    assertThat(revisionAt(2_999)).isEqualTo(kept);
  }

  @Test
  void timesBeforeAClockWentBackAreRefused() {
    writeAt(1_000);
    writeAt(60_000);
    fixture.clockMs.set(startMs + 30_000);
    assertThat(at(20_000)).isInstanceOf(ReadResult.Refused.class);

    fixture.markTime();
    long resumed = fixture.machine.position().revision();
    writeAt(70_000);

    assertThat(at(20_000)).isInstanceOf(ReadResult.Refused.class);
    assertThat(revisionAt(40_000)).isEqualTo(resumed);
  }

  private ReadResult.VersionPage versions(long revision, int limit) {
    ReadOperation read =
        new ReadOperation.Versions(
            GroupFixture.TENANT, 0, GroupFixture.EPOCH, revision, limit, GroupFixture.utf8("a"));
    return (ReadResult.VersionPage) fixture.read(false, read).results().get(0);
  }

  /**
   * Each write of the key is followed by another in its log entry, which has the mark's revision.
   */
  @Test
  void theVersionsOfAKeyHaveTheirTimesAndIncludeItsDeletions() {
    assertThat(versions(0, 10).versions()).isEmpty();
    for (long offsetMs : new long[] {1_000, 5_000}) {
      writeAt(offsetMs);
      fixture.clockMs.addAndGet(1_000);
      fixture.write(GroupFixture.delete(0, "a"), put(0, "b", "2"));
    }

    List<String> found = new ArrayList<>();
    ReadResult.VersionPage page;
    long upTo = 0;
    do {
      page = versions(upTo, 3);
      for (ReadResult.TimedVersion version : page.versions()) {
        found.add((version.isDeletion() ? "delete " : "put ") + (version.timeMs() - startMs));
        upTo = version.entry().modRevision() - 1;
      }
    } while (page.more());

    assertThat(found).containsExactly("delete 6000", "put 5000", "delete 2000", "put 1000");
  }

  @Test
  void theVersionsOfAKeyEndAtACompactionAndOutlastALeader() {
    writeAt(1_000);
    long kept = writeAt(2_000);
    long last = writeAt(3_000);
    fixture.propose(new Command.Compact(kept));
    fixture.replica.electAgain(() -> {});

    ReadResult.VersionPage page = versions(0, 10);

    assertThat(page.versions())
        .extracting(version -> version.entry().modRevision())
        .containsExactly(last - 1, kept - 1);
    assertThat(page.versions().get(0).timeMs()).isEqualTo(startMs + 3_000);
    assertThat(page.more()).isFalse();
  }
}
