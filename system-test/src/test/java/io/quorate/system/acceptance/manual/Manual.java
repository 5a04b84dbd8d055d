package io.quorate.system.acceptance.manual;

import io.quorate.system.harness.Distribution;
import java.nio.file.Path;

/** The manual that the tests of the guides follow, which is normally that of the checkout. */
final class Manual {
  private static final ScopedValue<Path> ROOT = ScopedValue.newInstance();

  private Manual() {}

  /** Returns a file of the manual by its path in the repository. */
  static Path file(String path) {
    return ROOT.orElse(Distribution.find().root()).resolve(path);
  }

  /** Runs tests in this thread with the manual of another directory. */
  static void follow(Path root, Runnable tests) {
    ScopedValue.where(ROOT, root).run(tests);
  }
}
