package io.quorate.cli.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ProcessTreeTest {
  @Test
  void theProgramOfANestedCommandKeepsTheOuterMarker() {
    Map<String, String> outer = ProcessTree.marked(Map.of(), "a-1");

    assertThat(ProcessTree.marked(outer, "b-2"))
        .isEqualTo(Map.of("QUORATE_RUN_a1", "1", "QUORATE_RUN_b2", "1", "QUORATE_RUN_ID", "b-2"));
  }

  @Test
  void aCommandFinishesItsCleanUp(@TempDir Path directory) throws Exception {
    String script =
        """
        exec >/dev/null 2>&1 </dev/null
        trap 'sleep 0.5 && : >"$DIR/cleaned"; exit' TERM
        : >"$DIR/ready"
        while :; do sleep 0.1; done
        """;
    ProgramOptions options = new ProgramOptions();
    options.grace = Duration.ofMinutes(1);
    SupervisedProgram program =
        new SupervisedProgram(
            List.of("sh", "-c", script), Map.of("DIR", directory.toString()), options);
    while (!program.onExit().isDone() && !Files.exists(directory.resolve("ready"))) {
      Thread.sleep(10);
    }

    program.end(() -> false);

    assertThat(directory.resolve("cleaned")).exists();
  }
}
