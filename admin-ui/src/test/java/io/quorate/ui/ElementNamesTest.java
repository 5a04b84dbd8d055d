package io.quorate.ui;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ElementNamesTest {
  private static final Pattern DEFINITION =
      Pattern.compile("customElements\\.define\\(\\s*'([^']+)'");

  /** A second definition throws in the browser, but only on a page that loads both modules. */
  @Test
  void eachElementIsDefinedOnce() throws IOException {
    List<String> names = new ArrayList<>();
    try (Stream<Path> files = Files.walk(Path.of("src/main/resources/ui"))) {
      for (Path module : files.filter(file -> file.toString().endsWith(".js")).toList()) {
        DEFINITION
            .matcher(Files.readString(module))
            .results()
            .forEach(found -> names.add(found.group(1)));
      }
    }

    assertThat(names).isNotEmpty().doesNotHaveDuplicates();
  }
}
