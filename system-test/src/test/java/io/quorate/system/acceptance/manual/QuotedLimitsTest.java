package io.quorate.system.acceptance.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.harness.Distribution;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A number in the text of a link to docs/reference/LIMITS.md stands in the linked section. */
final class QuotedLimitsTest {
  private static final Pattern LINK =
      Pattern.compile("\\[([^]]+)]\\([\\w./]*LIMITS\\.md#([\\w-]+)\\)");
  private static final Pattern QUANTITY =
      Pattern.compile("\\d+(?:[,.]\\d+)*(?: (?:[KMGT]iB|seconds|minutes|hours|days))?");

  @Test
  void areThoseOfTheReference() throws IOException {
    List<MatchResult> links = new ArrayList<>();
    try (Stream<Path> files = Files.walk(Distribution.find().root().resolve("docs"))) {
      for (Path page : files.filter(file -> file.toString().endsWith(".md")).toList()) {
        LINK.matcher(Files.readString(page)).results().forEach(links::add);
      }
    }
    assertThat(links).isNotEmpty();
    ManualPage limits = ManualPage.read("docs/reference/LIMITS.md");
    for (MatchResult link : links) {
      assertThat(quantities(link.group(1)))
          .as(link.group())
          .isSubsetOf(quantities(limits.section(limits.heading(link.group(2))).text()));
    }
  }

  private static List<String> quantities(String text) {
    return QUANTITY.matcher(text).results().map(MatchResult::group).toList();
  }
}
