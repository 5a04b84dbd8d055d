package io.quorate.system.harness;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/**
 * Finds programs on the PATH. Tests may rely on a JDK, Maven and the base utilities of Linux, such
 * as {@code sh}, {@code cp} and {@code tar}; a test that needs more is skipped where it is missing.
 */
public final class Programs {
  private Programs() {}

  /** Returns the first program that has one of these names. */
  public static Optional<Path> find(String... names) {
    return Stream.of(System.getenv("PATH").split(":", -1))
        .flatMap(directory -> Stream.of(names).map(name -> Path.of(directory, name)))
        .filter(Files::isExecutable)
        .findFirst();
  }

  /** Skips the calling test unless all these programs are installed. */
  public static void assume(String... names) {
    for (String name : names) {
      if (find(name).isEmpty()) {
        Assumptions.abort(name + " is not on the PATH");
      }
    }
  }
}
