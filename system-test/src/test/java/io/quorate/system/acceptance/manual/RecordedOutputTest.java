package io.quorate.system.acceptance.manual;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

// These tests expect a mismatch to fail, and with that property it rewrites the page.
@DisabledIfSystemProperty(named = "docs.write", matches = "true")
final class RecordedOutputTest {
  private static final String PAGE =
      """
      ```console
      $ status
      healthy  3 voters, 1.5 GiB free, 12s ago
      $ other
      ```
      """;

  private RecordedOutput output;

  @BeforeEach
  void writePage(@TempDir Path directory) throws IOException {
    output = new RecordedOutput(Files.writeString(directory.resolve("page.md"), PAGE), "status");
  }

  @Test
  void ignoresSizesAndTimes() {
    assertThatCode(() -> output.assertIs("healthy 3 voters, 900.0 MiB free, 1m3s ago"))
        .doesNotThrowAnyException();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "degraded  3 voters, 1.5 GiB free, 12s ago",
        "healthy  2 voters, 1.5 GiB free, 12s ago",
        "healthy  3 voters, 1.5 GiB free, 12s ago\nwarning"
      })
  void noticesOtherWordsCountsAndLines(String printed) {
    assertThatThrownBy(() -> output.assertIs(printed)).isInstanceOf(AssertionError.class);
  }
}
