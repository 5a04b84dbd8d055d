package io.quorate.cli.main;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Packages depend on each other in one direction. Imports tell it, since commands name their
 * subcommands in annotations, which jdeps does not read.
 */
class PackagesTest {
  private static final Path SOURCES = Path.of("src/main/java");
  private static final Pattern IMPORT =
      Pattern.compile(
          "^import (?:static )?(io\\.quorate\\.cli[a-z0-9.]*)\\.[A-Z]", Pattern.MULTILINE);

  @Test
  void packagesHaveNoCycles() throws IOException {
    Map<String, Set<String>> imports = imports();
    assertThat(imports).containsKeys("io.quorate.cli.main", "io.quorate.cli.kv");
    // Packages that import none of the rest are fine; what is left in the end are cycles.
    List<String> free = new ArrayList<>();
    do {
      imports.keySet().removeAll(free);
      free.clear();
      imports.forEach((name, imported) -> {
        imported.retainAll(imports.keySet());
        if (imported.isEmpty()) {
          free.add(name);
        }
      });
    } while (!free.isEmpty());
    assertThat(imports).isEmpty();
  }

  private static Map<String, Set<String>> imports() throws IOException {
    Map<String, Set<String>> all = new TreeMap<>();
    try (Stream<Path> files = Files.walk(SOURCES)) {
      for (Path file : files.filter(path -> path.toString().endsWith(".java")).toList()) {
        String name = SOURCES.relativize(file.getParent()).toString().replace('/', '.');
        Set<String> imported = all.computeIfAbsent(name, _ -> new TreeSet<>());
        IMPORT.matcher(Files.readString(file)).results().forEach(i -> imported.add(i.group(1)));
        imported.remove(name);
      }
    }
    return all;
  }
}
