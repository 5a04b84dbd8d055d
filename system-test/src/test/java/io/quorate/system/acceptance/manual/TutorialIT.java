package io.quorate.system.acceptance.manual;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.partitioningBy;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.JavaProgram;
import io.quorate.system.harness.SharedCluster;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The examples of the Java tutorial form one program, which prints what its comments say. */
@Order(17)
@ExtendWith(SharedCluster.class)
@SlowTest
@Tag(Suite.MANUAL)
final class TutorialIT {
  private static final String PRINTS = "// prints ";
  private static final int FEWEST_LINES = 20;

  private final DevCluster cluster;

  TutorialIT(DevCluster cluster) {
    this.cluster = cluster;
  }

  @Test
  void theTutorialDoesWhatItSays() throws Exception {
    List<String> code =
        ManualPage.read("docs/using/JAVA.md")
            .section("Tutorial")
            .withUrl(cluster.url())
            .code("java");
    List<String> prints =
        code.stream()
            .filter(line -> line.contains(PRINTS))
            .map(line -> line.split(PRINTS, 2)[1])
            .toList();
    assertThat(prints).hasSizeGreaterThan(FEWEST_LINES);
    Map<Boolean, String> byIsImport =
        code.stream().collect(partitioningBy(line -> line.startsWith("import "), joining("\n")));
    String program =
        """
        %s
        public class Tutorial {
          public static void main(String[] arguments) throws Exception {
            String password = arguments[0];
            %s
          }
        }
        """
            .formatted(byIsImport.get(true), byIsImport.get(false));
    Command.Ended ended =
        JavaProgram.compile("Tutorial", program)
            .run(Duration.ofMinutes(5), cluster.password())
            .orFail();
    assertThat(ended.out().lines()).containsExactlyElementsOf(prints);
  }
}
