package io.quorate.system.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An upgrade of Vert.x must find all uses of its internals in two packages. */
final class VertxInternalsTest {

  @Test
  void onlyThePackagesNamedVertxUseItsInternals(@TempDir Path directory) throws Exception {
    String search =
        """
        . system-test/scripts/common.sh
        grep -rlE --include='*.java' --exclude-dir=target 'io[.]vertx[a-z0-9.]*[.](impl|internal)[.]' $(modules)
        """;

    assertThat(new ScriptRuns(directory).run(search).orFail().out().lines())
        .isNotEmpty()
        .allMatch(
            file -> file.matches(".*/main/java/io/quorate/(proto|gateway)/vertx/\\w+\\.java"));
  }
}
