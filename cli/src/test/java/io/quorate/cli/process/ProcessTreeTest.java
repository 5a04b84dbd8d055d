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
  void aCommandFinishesItsCleanUp(@TempDir Path directory) throws Exception {
    String script =
        """
        exec >/dev/null 2>&1 </dev/null
        trap 'sleep 0.5 && : >"$DIR/cleaned"; exit' TERM
        : >"$DIR/ready"
        while :; do sleep 0.1; done
        """;
    ProcessTree tree =
        ProcessTree.start(List.of("sh", "-c", script), Map.of("DIR", directory.toString()));
    while (tree.root().isAlive() && !Files.exists(directory.resolve("ready"))) {
      Thread.sleep(10);
    }

    tree.end(Duration.ofMinutes(1));

    assertThat(directory.resolve("cleaned")).exists();
  }
}
