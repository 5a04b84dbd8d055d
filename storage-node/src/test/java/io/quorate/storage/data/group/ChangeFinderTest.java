package io.quorate.storage.data.group;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.kv.NewestChanges;
import io.quorate.proto.op.Author;
import io.quorate.proto.op.ChangeCursor;
import io.quorate.proto.op.ChangeMark;
import io.quorate.proto.op.ChangeQuery;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.VersionRules;
import io.quorate.proto.op.WriteContext;
import io.quorate.runtime.fair.Work;
import io.quorate.storage.data.apply.MachineFixture;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.command.Command;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The search for changes takes bounded steps, and finds the newest first. */
class ChangeFinderTest {
  private static final int TENANT = 7;
  private static final int KEYS = 2_500;
  private static final long START_MS = 1_700_000_000_000L;

  @TempDir static Path directory;
  private static MachineFixture group;

  @BeforeAll
  static void write() {
    group = new MachineFixture(directory);
    group.wallMs = START_MS;
    group.apply(new Command.AssignShards(TENANT, 0, 0, 1, true));
    WriteContext context = WriteContext.change(new Author("ada", "", 0), VersionRules.NONE);
    for (int i = 0; i < KEYS; i++) {
      group.wallMs += 10;
      group.apply(
          new Command.Data(
              new Operation.Put(
                  TENANT, 0, 1, Condition.ALWAYS, ("a/" + i).getBytes(UTF_8), new byte[1]),
              context));
    }
  }

  private static List<ReadResult.FoundChanges> steps(
      ChangeCursor first, long sinceMs, ChangeMark after) {
    ChangeQuery query = new ChangeQuery("a/".getBytes(UTF_8), false, sinceMs, after, 1_000);
    List<ReadResult.FoundChanges> steps = new ArrayList<>();
    try (StateView view = group.machine().view()) {
      for (ChangeCursor cursor = first; !(cursor instanceof ChangeCursor.AtEnd); ) {
        ReadResult.FoundChanges step =
            new ChangeFinder(
                    view, new ReadOperation.FindChanges(TENANT, new int[] {0}, 1, query, cursor), 0)
                .step();
        assertThat(step.work()).isLessThan(Work.TURN + 1_000);
        steps.add(step);
        cursor = step.next();
      }
    }
    return steps;
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void pagesHaveEachChangeOnceAndInOrder(boolean inWindow) {
    List<String> keys = new ArrayList<>();
    ChangeMark after = ChangeMark.START;
    long upTo = Long.MAX_VALUE;
    for (int page = 0; page < 3; page++) {
      var steps =
          steps(
              inWindow
                  ? new ChangeCursor.InWindow(upTo, Long.MAX_VALUE)
                  : new ChangeCursor.InRows(new byte[0]),
              0,
              after);
      NewestChanges found = new NewestChanges(1_000);
      steps.forEach(step -> step.entries().forEach(found::add));
      upTo = steps.stream().mapToLong(ReadResult.FoundChanges::resumeAt).max().orElseThrow();
      for (Entry entry : found.entries()) {
        keys.add(new String(entry.key(), UTF_8));
        after = ChangeMark.of(entry);
      }
    }

    assertThat(keys)
        .isEqualTo(IntStream.rangeClosed(1, KEYS).mapToObj(i -> "a/" + (KEYS - i)).toList());
  }

  @Test
  void theSearchOfTheWindowEndsAtItsEarliestTime() {
    var steps =
        steps(
            new ChangeCursor.InWindow(Long.MAX_VALUE, Long.MAX_VALUE),
            group.wallMs - 40,
            ChangeMark.START);

    assertThat(steps).hasSizeLessThan(6).flatMap(ReadResult.FoundChanges::entries).hasSize(5);
  }
}
