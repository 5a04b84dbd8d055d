package io.quorate.system.acceptance.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.harness.Distribution;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Alert rules and the dashboard ask for metrics that exist. */
final class MonitoringTest {
  private static final Path ROOT = Distribution.find().root();
  private static final Pattern METRIC = Pattern.compile("quorate_\\w+");

  @Test
  void metricsExist() throws IOException {
    Set<String> known = found(METRIC, "docs/reference/METRICS.md");
    for (String file : List.of("deploy/prometheus/alerts.yaml", "deploy/grafana/quorate.json")) {
      assertThat(found(METRIC, file))
          .as(file)
          .isNotEmpty()
          .allMatch(name -> known.contains(name.replaceFirst("_bucket$", "")));
    }
  }

  private static Set<String> found(Pattern pattern, String file) throws IOException {
    return pattern
        .matcher(Files.readString(ROOT.resolve(file)))
        .results()
        .map(MatchResult::group)
        .collect(Collectors.toSet());
  }
}
