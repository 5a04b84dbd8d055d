package io.quorate.cli.bulk;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.Cli;
import io.quorate.cli.ExitCode;
import io.quorate.proto.error.ErrorCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** All tests of imports again, and those that need a gateway with bulk writes. */
class BulkImportTest extends ImportTest {
  @BeforeEach
  void serveBulk() {
    gateway.serveBulk(true);
  }

  @Test
  void aRequestOfALargeWindowCoversFewShards() throws IOException {
    assertThat(cli.run("kv", "import", numbered(32_000).toString()).code()).isZero();
    assertThat(gateway.requests()).doesNotContain("POST /v1/batch");
    assertThat(gateway.bulk().shardCounts().subList(16, 32)).allMatch(shards -> shards <= 6);
    assertWrittenOnce(32_000);
  }

  @Test
  void aRequestWhoseResponseIsLostIsAppliedOnce() throws IOException {
    gateway.loseResponses(number -> number == 2, ErrorCode.OUTCOME_UNKNOWN);
    assertThat(cli.run("kv", "import", numbered(3_000).toString()).code()).isZero();
    assertWrittenOnce(3_000);
  }

  @Test
  void recordsThatARetryRejectsAreNotSentAgainAsPuts() throws IOException {
    gateway.loseResponses(number -> number == 1, ErrorCode.OUTCOME_UNKNOWN);
    gateway.refuseKeys(key -> ErrorCode.KEY_QUOTA_EXCEEDED);
    assertThat(cli.run("kv", "import", numbered(1).toString()).code()).isEqualTo(ExitCode.TIMEOUT);
    assertThat(gateway.requests()).doesNotContain("POST /v1/batch");
  }

  @Test
  void aResumedImportDoesNotApplyTheRequestsInFlightAgain() throws IOException {
    Path file = numbered(4_000);
    stopInTheThirdWindow(file);
    assertThat(cli.run("kv", "import", file.toString()).code()).isZero();
    assertWrittenOnce(4_000);
  }

  @Test
  void linesThatWereChangedAfterTheCheckpointAreWritten() throws IOException {
    Path file = numbered(3_000);
    stopInTheThirdWindow(file);
    Files.writeString(file, Files.readString(file).replace("v2500", "w2500"));
    assertThat(cli.run("kv", "import", file.toString()).code()).isZero();
    assertThat(gateway.store().text("k00002500")).isEqualTo("w2500");
  }

  @Test
  void aRestartWritesEveryLineAgain() throws IOException {
    Path file = numbered(3_000);
    stopInTheThirdWindow(file);
    gateway.store().put("k00002500", "changed");
    assertThat(cli.run("kv", "import", file.toString(), "--restart").code()).isZero();
    assertThat(gateway.store().text("k00002500")).isEqualTo("v2500");
  }

  @Test
  void aRestartThatFailsEarlyLeavesNoOldCheckpoint() throws IOException {
    Path file = numbered(3_000);
    Files.writeString(file, Files.readString(file).replace("k00001500", "k00000005"));
    stopInTheThirdWindow(file);
    gateway.loseResponses(number -> true, ErrorCode.INTERNAL);
    assertThat(cli.run("kv", "import", file.toString(), "--restart").code()).isNotZero();
    assertThat(gateway.store().text("k00000005")).isEqualTo("v5");

    gateway.loseResponses(number -> false, ErrorCode.INTERNAL);
    assertThat(cli.run("kv", "import", file.toString()).code()).isZero();
    assertThat(gateway.store().text("k00000005")).isEqualTo("v1500");
  }

  @Test
  void theLastLineOfAKeyWinsAfterAResumption() throws IOException {
    Path file = numbered(2_500);
    Files.writeString(
        file, "{\"key\":\"k00002400\",\"value\":\"last\"}\n", StandardOpenOption.APPEND);
    stopInTheThirdWindow(file);
    gateway.bulk().expire();
    assertThat(cli.run("kv", "import", file.toString()).code()).isZero();
    assertThat(gateway.store().text("k00002400")).isEqualTo("last");
  }

  @Test
  void anOlderGatewayBehindTheSameAddressGetsBatches() throws IOException {
    gateway.beforeBatch(number -> gateway.serveBulk(false));
    assertThat(cli.run("kv", "import", numbered(3_000).toString()).code()).isZero();
    assertThat(gateway.requests()).contains("POST /v1/batch");
    assertWrittenOnce(3_000);
  }

  /** The requests for the lines after 2,000 are applied, but the import does not learn that. */
  private void stopInTheThirdWindow(Path file) {
    gateway.loseResponses(number -> number > 2, ErrorCode.INTERNAL);
    Cli.Result first = cli.run("kv", "import", file.toString());
    assertThat(first.code()).isEqualTo(ExitCode.ERROR);
    assertThat(first.err()).contains("written up to line 2000");
    gateway.loseResponses(number -> false, ErrorCode.INTERNAL);
  }
}
