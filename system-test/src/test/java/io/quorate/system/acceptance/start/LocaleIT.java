package io.quorate.system.acceptance.start;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.harness.Cli;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Data and file names are the same in every locale, including one without UTF-8. */
@SlowTest
@Tag(Suite.START)
final class LocaleIT {
  private static final Duration DEADLINE = Duration.ofMinutes(2);
  // Digits of its own, and a locale without UTF-8.
  private static final Map<String, String> ARABIC =
      Map.of("JAVA_TOOL_OPTIONS", "-Duser.language=ar -Duser.country=EG", "LC_ALL", "C");
  // No native library can be unpacked there, as on a machine whose /tmp is mounted noexec.
  private static final String NO_TEMPORARY_FILES = "-Djava.io.tmpdir=/proc";

  @Test
  void aClusterIsWholeAfterAKillAndTakesArgumentsAsTyped() throws Exception {
    Map<String, String> environment = new HashMap<>(ARABIC);
    environment.put("QUORATE_NODE_OPTS", "-XX:TieredStopAtLevel=1 " + NO_TEMPORARY_FILES);
    DevCluster.Options options = new DevCluster.Options(1, 1, environment, false).forBusyMachine();
    try (DevCluster cluster = DevCluster.start("locale", options)) {
      quorate(cluster, "kv put ä 1; quorate kv put ö 'größer 🔑'");
      try (Stream<Path> files = Files.walk(cluster.data())) {
        assertThat(files)
            .allMatch(file -> StandardCharsets.US_ASCII.newEncoder().canEncode(file.toString()));
      }

      cluster.killAll();
      cluster.startAgain();

      assertThat(quorate(cluster, "kv get ä; echo; quorate kv get ö; echo"))
          .isEqualTo("1\ngrößer 🔑\n");
      assertThat(quorate(cluster, "lock deploy -- sh -c 'echo $LC_ALL ü'")).isEqualTo("C ü\n");
      assertThat(quorate(cluster, "kv put \"$(printf 'caf\\351')\" 1 2>&1 || echo $?"))
          .contains("is not UTF-8")
          .endsWith("2\n");
    }
  }

  /** What a command prints, run by a shell in the Arabic session. */
  private static String quorate(DevCluster cluster, String command)
      throws IOException, InterruptedException {
    Cli cli = new Cli(cluster, cluster.session());
    Path script = Files.writeString(cluster.data().resolve("commands.sh"), "quorate " + command);
    Map<String, String> environment = new HashMap<>(cli.environment());
    environment.putAll(ARABIC);
    environment.put(
        "PATH", cluster.distribution().root() + ":" + System.getenv().getOrDefault("PATH", ""));
    Command.Ended ended =
        Command.run(List.of("/bin/sh", script.toString()), environment, DEADLINE).orFail();
    return ended.out();
  }
}
