package io.quorate.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The compiler does not notice when a class moves that a file of services names. */
final class ServiceFilesTest {
  static List<Path> files() throws IOException {
    try (Stream<Path> files = Files.list(Path.of("src/main/resources/META-INF/services"))) {
      return files.toList();
    }
  }

  @ParameterizedTest
  @MethodSource("files")
  void eachNamesAnInterfaceAndItsImplementations(Path file) throws Exception {
    Class<?> service = Class.forName(file.getFileName().toString());
    for (String name : Files.readAllLines(file)) {
      assertThat(service).isAssignableFrom(Class.forName(name));
    }
  }
}
