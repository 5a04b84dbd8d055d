package io.quorate.storage.control.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.model.job.Conflicts;
import io.quorate.model.job.Use;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.control.job.JobCluster.Start;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Which jobs on one tenant exclude or wait for which, and that none waits for ever. */
final class JobPairsTest {
  private static final long HOUR_MS = TimeUnit.HOURS.toMillis(1);

  /**
   * What happens to the job of a row while that of a column is stuck: it is Rejected, Waits, or
   * runs to its end. The columns are in the order of the rows.
   */
  private static final String TABLE =
      """
      BACKUP          R R . R . . . . . .
      CLUSTER_BACKUP  . R R R . . . . . .
      RESTORE         . . . . . . . . . .
      IN_PLACE        R R . R R . . . . .
      REVERT          . . . R R . . . . .
      MOVE            W W . W . R R . . .
      REMOVAL         W W . W W R R W . .
      MEMBERS         . . . . . . . R . .
      RESTART         . . . . . . . . R .
      RAISE           . . . . . . . . . .
      """;

  static Stream<Arguments> pairs() {
    List<String> rows = TABLE.lines().toList();
    List<Start> starts = List.of(Start.values());
    return Stream.of(Start.values())
        .flatMap(second -> {
          List<String> cells = List.of(rows.get(starts.indexOf(second)).split(" +"));
          assertThat(cells).hasSize(Start.values().length + 1).startsWith(second.name());
          return Stream.of(Start.values())
              .map(first -> Arguments.of(first, second, cells.get(starts.indexOf(first) + 1)));
        });
  }

  @ParameterizedTest
  @MethodSource("pairs")
  void theSecondJobDoesWhatTheTableSays(Start first, Start second, String cell) {
    JobCluster cluster = new JobCluster();
    cluster.stuck.add(cluster.begin(first));
    if (cell.equals("R")) {
      assertThatThrownBy(() -> cluster.begin(second))
          .isInstanceOfSatisfying(
              QuorateException.class,
              error -> assertThat(error.code()).isEqualTo(ErrorCode.CHANGE_IN_PROGRESS));
      return;
    }
    long jobId = cluster.begin(second);
    cluster.run(60_000, 1);
    assertThat(cluster.job(jobId).getResult()).isEqualTo(cell.equals("W") ? "" : "ok");

    cluster.stuck.clear();
    cluster.run(60_000, 1);
    assertThat(cluster.job(jobId).getResult()).isEqualTo("ok");
    assertThat(cluster.catalog.view().getJobsList()).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("pairs")
  void aJobEndsAlthoughTheOtherStaysStuck(Start first, Start second, String cell) {
    JobCluster cluster = new JobCluster();
    long firstId = cluster.begin(first);
    cluster.stuck.add(firstId);
    long last = cell.equals("R") ? firstId : cluster.begin(second);
    cluster.run(HOUR_MS, 26);
    // A raise of revisions ends all moves, and also reaches the floor of an earlier raise.
    List<String> ends =
        second == Start.RAISE
            ? List.of("deadline_exceeded", "outcome_unknown", "ok")
            : List.of("deadline_exceeded");
    assertThat(cluster.job(firstId).getResult()).isIn(ends);
    assertThat(last == firstId || cluster.job(last).getEndedAtMs() > 0).isTrue();
  }

  /** The later jobs begin at each point of the progress of the earlier ones. No time passes. */
  @SlowTest
  @Tag(Suite.CONTROL)
  @ParameterizedTest
  @EnumSource(Start.class)
  void anyThreeJobsEndWithoutADeadline(Start first) {
    for (Start second : Start.values()) {
      for (Start third : Start.values()) {
        for (int steps = 0; steps < 4; steps++) {
          JobCluster cluster = new JobCluster();
          for (Start start : List.of(first, second, third)) {
            beginUnlessRejected(start, cluster);
            IntStream.range(0, steps).forEach(step -> cluster.step());
          }
          cluster.run(0, 0);
          assertThat(cluster.catalog.view().getJobsList())
              .as("%s, %s and %s, %s steps apart", first, second, third, steps)
              .isEmpty();
        }
      }
    }
  }

  private static void beginUnlessRejected(Start start, JobCluster cluster) {
    try {
      cluster.begin(start);
    } catch (QuorateException rejected) {
      // The group may be gone, or may have other members than the request expects.
      assertThat(rejected.code())
          .isIn(ErrorCode.CHANGE_IN_PROGRESS, ErrorCode.NOT_FOUND, ErrorCode.CONFLICT);
    }
  }

  @ParameterizedTest
  @EnumSource(Use.class)
  void noUseWaitsForItself(Use use) {
    Set<Use> awaited = new HashSet<>(Conflicts.waitsFor(use));
    for (int round = 0; round < Use.values().length; round++) {
      Set.copyOf(awaited).forEach(next -> awaited.addAll(Conflicts.waitsFor(next)));
    }
    assertThat(awaited).doesNotContain(use);
  }

  @Test
  void aMoveWaitsForARevertThatWrites() {
    JobCluster cluster = new JobCluster();
    long revert = cluster.begin(Start.REVERT);
    cluster.step();
    cluster.stuck.add(revert);
    long move = cluster.begin(Start.MOVE);
    cluster.run(60_000, 1);
    assertThat(cluster.job(revert).getRevert().getWriting()).isTrue();
    assertThat(cluster.job(move).getMove().hasDecision()).isFalse();
  }
}
