package io.quorate.system.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.harness.Command;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code system-test/certify} certifies only what has passed, and forgets no failure. */
@SlowTest
@Tag(Suite.BASE)
final class CertificationTest {

  /** Takes the place of JUnit and of the supervisor. A word of the command chooses the result. */
  private static final String FAKE =
      """
      #!/bin/sh
      case $* in
        *passes* | *'-Dpart=1 -Dparts=2'*) echo '[  2 tests successful ]' ;;
        *aborts*) echo '[  1 tests successful ]'; echo '[  1 tests aborted ]' ;;
        *hangs* | *-Dpart=2*) exit 124 ;;
        *maven*) echo 'These tests were skipped:'; echo "  $3: a reason" ;;
        *pytest*) echo '9 passed, 1 skipped in 2.50s' ;;
      esac
      """;

  private static final String PASSES = "A long junit module passes";
  private static final String HANGS = "A long junit module hangs";

  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({
    "junit module passes, passed",
    "junit module aborts, skipped",
    "junit module hangs, failed",
    "junit module exits, failed",
    "maven SimulationTest#replay, passed",
    "maven CurlIT, skipped",
    "pytest, skipped"
  })
  void onlyAWholeSuccessCertifies(String command, String result) throws Exception {
    Command.Ended ended = certify("", "A tag " + command);

    assertThat(ended.out()).contains("1 " + result + " on first");
    assertThat(ended.exitCode()).isEqualTo(result.equals("passed") ? 0 : 1);
  }

  @Test
  void aSecondCallSkipsWhatHasPassed() throws Exception {
    certify("", PASSES).orFail();

    assertThat(certify("", HANGS).orFail().out())
        .doesNotContain("running")
        .contains("is certified");
  }

  @Test
  void aFailureIsRepeatedOnlyOnRequestAndStaysInTheSummary() throws Exception {
    certify("", HANGS);

    assertThat(certify("", PASSES).exitCode()).isOne();
    assertThat(certify("retry=yes", PASSES).orFail().out()).contains("attempt failed: A on first");
  }

  @Test
  void anEarlierCommitCountsOnlyIfAcceptedAndNeverForTheBuild() throws Exception {
    // The columns of checks.txt are aligned with spaces.
    String[] checks = {PASSES, "lint    build    passes"};
    certify("", checks).orFail();

    assertThat(certify("commit=second minutes=0", checks).out()).contains("2 pending");
    assertThat(certify("commit=second accepted=(first)", checks).orFail().out())
        .contains("1 passed on first", "1 passed on second");
  }

  @Test
  void anotherMachineNeedsOnlyTheResultsToContinue() throws Exception {
    certify("", PASSES).orFail();

    assertThat(
            certify("commit=second accepted=(first); rm -r \"$results/first\"", PASSES)
                .orFail()
                .out())
        .contains("1 passed on first");
  }

  @Test
  void anAcceptedPassDoesNotHideALaterFailure() throws Exception {
    certify("", PASSES);
    certify("commit=second", HANGS);

    assertThat(certify("commit=third accepted=(first) minutes=0", PASSES).out())
        .contains("1 pending: A");
  }

  @Test
  void anAcceptedPassDoesNotHideAnUnfinishedAttempt() throws Exception {
    certify("", PASSES).orFail();
    certify("commit=second; is_unchanged() { false; }", PASSES);

    assertThat(certify("commit=second accepted=(first) minutes=0", PASSES).out())
        .contains("1 pending: A");
  }

  @Test
  void aPassOfAnotherCommandIsNotAccepted() throws Exception {
    certify("", PASSES + " -Dparts=2").orFail();

    assertThat(certify("commit=second accepted=(first) minutes=0", PASSES + " -Dparts=3").out())
        .contains("1 pending: A");
  }

  @Test
  void aCheckDoesNotCountIfTheBuildChangesMeanwhile() throws Exception {
    assertThat(certify("is_unchanged() { false; }", PASSES).exitCode()).isOne();

    assertThat(certify("minutes=0", PASSES).out())
        .contains("1 pending", "attempt not finished: A on first");
  }

  @Test
  void aShardCertifiesNothingByItself() throws Exception {
    assertThat(certify("shard=2/2", HANGS, "B build passes").orFail().out())
        .contains("B: passed", "A certification needs all 2");
  }

  @Test
  void aDividedClassNeedsAllItsParts() throws Exception {
    assertThat(certify("names=(Divided)", "Divided long junit module class").out())
        .contains("Divided-1: passed", "1 failed on first: Divided-2", "is not certified");
  }

  @Test
  void theTimeCountsOverlapsOnceAndPausesNever() throws Exception {
    Files.writeString(
        directory.resolve("results.txt"),
        """
        first B started 0
        first B passed 600 1 10900
        first C failed 3600 1 13600
        first D passed 600 1 13900
        first C passed 120 1 90000
        """);

    assertThat(certify("minutes=0", PASSES).out()).contains("together took 1 h 7 min.");
  }

  @Test
  void anUnknownNameIsRejected() throws Exception {
    assertThat(certify("names=(long lon)", PASSES).exitCode()).isEqualTo(2);
  }

  private Command.Ended certify(String settings, String... checks) throws Exception {
    Files.writeString(directory.resolve("fake"), FAKE);
    Files.writeString(directory.resolve("checks"), String.join("\n", checks) + "\n");
    return new ScriptRuns(directory)
        .run(
            """
            . system-test/scripts/common.sh; . system-test/scripts/batch.sh; . system-test/certification/results.sh
            results='%s'; work=$results junit=$results/fake supervise=$results/fake; chmod +x "$junit"
            commit=first accepted=() names=() junit_options=() retry= minutes= jobs=1 deadline=1 shard=1/1
            is_unchanged() { true; }
            %s
            logs=$results/$commit; mkdir -p "$logs"
            split_checks <(echo 'Divided 2') <"$results/checks" >"$logs/checks.txt"
            checks=$(select_checks "$logs/checks.txt" $shard "${names[@]}")
            run_checks <<<"$checks"
            summarize %s <<<"$checks"
            """
                .formatted(directory, settings, checks.length));
  }
}
