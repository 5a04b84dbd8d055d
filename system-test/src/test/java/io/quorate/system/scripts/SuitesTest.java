package io.quorate.system.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.harness.Command;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The scripts find every slow test, and report success only for tests that passed. */
final class SuitesTest {
  /** Takes the place of {@code scripts/junit}. The name of the test chooses the result. */
  private static final String FAKE_JUNIT =
      """
      #!/bin/sh
      case $4 in
        *passes) echo '[  2 tests successful ]' ;;
        skips) echo '[  0 tests successful ]'; echo '[  1 tests aborted ]' ;;
        hangs) echo '[  1 tests successful ]'; exit 124 ;;
      esac
      """;

  @TempDir Path directory;

  @Test
  void eachSlowTestHasOneSuite() throws Exception {
    List<String> lines =
        run("grep -rh --include='*.java' -E '^ *@(SlowTest|Tag.Suite)' $(test_sources)")
            .orFail()
            .out()
            .lines()
            .map(line -> line.strip().replaceAll("\\(.*", ""))
            .toList();

    assertThat(lines).hasSizeGreaterThan(200);
    assertThat(String.join("", lines).replace("@SlowTest@Tag", ""))
        .as("what remains without the pairs of @SlowTest and @Tag(Suite.NAME)")
        .isEmpty();
  }

  @Test
  void theSuitesHaveAllClassesWithSlowTests() throws Exception {
    String listed = run("system-test/suite --list $(system-test/suite --list)").orFail().out();

    assertThat(listed)
        .isEqualTo(run("sources_with '^ *@SlowTest' | classes_of | cut -d' ' -f2").orFail().out())
        .contains(".MembershipTest\n");
  }

  @Test
  void aTestThatReachesItsDeadlineFailsTheBatchAndTheOthersStillRun() throws Exception {
    Command.Ended ended = batch("hangs", "passes");

    assertThat(ended.exitCode()).isEqualTo(1);
    assertThat(ended.out()).contains("hangs: FAILED", "passes: 2 passed");
  }

  @Test
  void aJvmThatExitsWithoutAResultFailsTheBatch() throws Exception {
    assertThat(batch("exits", "passes").out()).contains("exits: FAILED");
  }

  @Test
  void aBatchOfSkippedTestsFails() throws Exception {
    assertThat(batch("skips").exitCode()).isEqualTo(1);
  }

  @Test
  void aBatchThatPassesNamesWhatItSkipped() throws Exception {
    assertThat(batch("skips", "passes").orFail().out())
        .contains("These have skipped tests: skips", "2 tests passed");
  }

  @Test
  void aBrowserTestRunsOnlyBesideOtherBrowserTests() throws Exception {
    String out =
        batch(3, "a.passes", "a.acceptance.ui.passes", "b.acceptance.ui.passes", "b.passes")
            .orFail()
            .out();

    assertThat(startsAndEnds(out)).isEqualTo("()(())()");
  }

  @Test
  void aTestThatMeasuresRunsAlone() throws Exception {
    String out =
        batch(3, "a.passes", "a.OperationCostIT#passes", "b.passes", "c.passes").orFail().out();

    assertThat(startsAndEnds(out)).isEqualTo("()()(())");
  }

  /** Returns an opening bracket for each start of a test, and a closing one for each pass. */
  private static String startsAndEnds(String out) {
    return out.lines()
        .filter(line -> line.contains("passes: "))
        .map(line -> line.contains(": running") ? "(" : ")")
        .collect(Collectors.joining());
  }

  private Command.Ended batch(String... tests) throws Exception {
    return batch(1, tests);
  }

  private Command.Ended batch(int jobs, String... tests) throws Exception {
    Path junit = Files.writeString(directory.resolve("junit"), FAKE_JUNIT);
    return run(
        "junit='%s' logs='%s'; chmod +x \"$junit\"; printf 'module %%s\\n' %s | run_batch %s 1"
            .formatted(junit, directory, String.join(" ", tests), jobs));
  }

  private Command.Ended run(String code) throws Exception {
    return new ScriptRuns(directory)
        .run(". system-test/scripts/common.sh; . system-test/scripts/batch.sh; " + code);
  }
}
