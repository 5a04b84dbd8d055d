package io.quorate.system.acceptance.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.harness.Distribution;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class GuaranteesPageTest {
  private static final Pattern TEST = Pattern.compile("`(\\w+(?:Test|IT))`");

  @Test
  void eachGuaranteeNamesTestsThatExist() throws IOException {
    Path root = Distribution.find().root();
    Set<String> files = new HashSet<>();
    for (String module : List.of("gateway", "storage-node", "system-test")) {
      try (Stream<Path> paths = Files.walk(root.resolve(module + "/src/test/java"))) {
        paths.forEach(path -> files.add(path.getFileName().toString()));
      }
    }
    List<String> sections =
        List.of(Files.readString(root.resolve("docs/GUARANTEES.md")).split("\n## ", -1));

    assertThat(sections.subList(1, sections.size()))
        .isNotEmpty()
        .allSatisfy(section ->
            assertThat(TEST.matcher(section).results().map(name -> name.group(1) + ".java"))
                .isNotEmpty()
                .allMatch(files::contains));
  }
}
