package io.quorate.system.acceptance.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.JavaProgram;
import io.quorate.system.harness.SharedCluster;
import java.nio.file.Files;
import java.time.Duration;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** What the package docs of the Java client show compiles, runs, and prints what they say. */
@Order(17)
@ExtendWith(SharedCluster.class)
final class TutorialIT {
  private static final String DOCS = "client/src/main/java/io/quorate/client/package-info.java";
  private static final String PROGRAM = "TutorialOfThePackageDocs";
  private static final int FEWEST_LINES = 20;

  private final DevCluster cluster;

  TutorialIT(DevCluster cluster) {
    this.cluster = cluster;
  }

  @Test
  void theTutorialDoesWhatItSays() throws Exception {
    Tutorial tutorial = Tutorial.of(Files.readString(cluster.distribution().root().resolve(DOCS)));
    assertThat(tutorial.prints()).as("the pieces were found").hasSizeGreaterThan(FEWEST_LINES);
    Command.Ended ended =
        JavaProgram.compile(PROGRAM, tutorial.program(PROGRAM, "http://127.0.0.1:8080"))
            .run(Duration.ofMinutes(5), cluster.url().toString(), cluster.password())
            .orFail();
    assertThat(ended.out().lines()).containsExactlyElementsOf(tutorial.prints());
  }
}
