package io.quorate.system.acceptance.start;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.harness.Await;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.Distribution;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The JVM silently ignores a class archive that does not fit the launcher's flags. */
@SlowTest
@Tag(Suite.START)
final class ClassArchivesIT {
  @Test
  void theServersAndTheCliStartFromTheirRecordedClasses(@TempDir Path home) throws Exception {
    Distribution build = Distribution.find();
    Map<String, String> environment = new HashMap<>(build.environment());
    String lib = home.resolve("lib").toString();
    Command.run(List.of("cp", "-R", environment.get("QUORATE_LIB"), lib), Map.of(), Await.PATIENCE)
        .orFail();
    environment.put("QUORATE_LIB", lib);

    String recorder = build.root().resolve("deploy/record-classes").toString();
    Command.run(List.of(recorder, home.toString()), environment, Duration.ofMinutes(8)).orFail();

    try (Stream<Path> archives = Files.list(home.resolve("classes"))) {
      assertThat(archives).hasSize(3).allMatch(file -> file.toString().endsWith(".aot"));
    }
    // In this mode, a JVM that can't use its archive does not start.
    for (String process : List.of("NODE", "GATEWAY", "CLI")) {
      environment.put("QUORATE_" + process + "_OPTS", "-XX:AOTMode=on");
    }
    try (DevCluster cluster =
        DevCluster.start("class-archives", new DevCluster.Options(1, 1, environment, false))) {
      assertThat(cluster.admin().dataGroups()).hasSize(1);
    }
  }
}
