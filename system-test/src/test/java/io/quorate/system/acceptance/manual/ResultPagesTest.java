package io.quorate.system.acceptance.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.quorate.system.bench.Benchmarks;
import io.quorate.system.fault.FaultTests;
import io.quorate.system.harness.CommandGroup;
import io.quorate.system.harness.Distribution;
import io.quorate.system.harness.ResultPage;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** The pages that show measured figures, and the commands that they name. */
final class ResultPagesTest {
  private static final Pattern COMMAND = Pattern.compile("`system-test/(bench|fault) ([^`]+)`");

  private static String page(String name) throws IOException {
    return Files.readString(Distribution.find().root().resolve("docs").resolve(name));
  }

  @Test
  void captionHasTheCommandWithoutItsSeed() throws IOException {
    CommandLine line = new FaultTests().commandLine();
    var _ = line.parseArgs("--built", "soak", "--seed", "7", "--minutes", "5", "--write");
    CommandLine soak = Objects.requireNonNull(line.getSubcommands().get("soak"));
    ResultPage page = (ResultPage) Objects.requireNonNull(soak.getMixins().get("page"));
    assertThat(page.caption())
        .matches("Measured on \\S+ with `system-test/fault soak --minutes 5`, on \\d+ cores.*");
  }

  @Test
  void theReadmeRepeatsTheRatesOfTheBenchmarks() throws IOException {
    List<String> rows = page("../README.md").lines().filter(line -> line.contains("% |")).toList();
    assertThat(rows).isNotEmpty();
    assertThat(page("internals/BENCHMARKS.md")).contains(rows);
  }

  @ParameterizedTest
  @ValueSource(strings = {"internals/BENCHMARKS.md", "internals/RELIABILITY.md"})
  void pagesHaveNoTargetsVerdictsOrSeeds(String name) throws IOException {
    assertThat(page(name))
        .doesNotContainPattern("(?i)[ |](targets?|aim|met|verdicts?|seed \\d+)\\b");
  }

  @ParameterizedTest
  @ValueSource(strings = {"internals/BENCHMARKS.md", "internals/RELIABILITY.md"})
  void scriptsAcceptTheCommandsOnThePages(String name) throws IOException {
    List<MatchResult> commands = COMMAND.matcher(page(name)).results().toList();
    assertThat(commands).isNotEmpty();
    for (MatchResult command : commands) {
      CommandGroup script = command.group(1).equals("bench") ? new Benchmarks() : new FaultTests();
      assertThatCode(() -> script.commandLine().parseArgs(command.group(2).split(" ", -1)))
          .as(command.group())
          .doesNotThrowAnyException();
    }
  }
}
