package io.quorate.system.acceptance.ui;

import io.quorate.system.harness.Programs;
import java.nio.file.Path;
import org.junit.jupiter.api.Assumptions;

/**
 * Finds Chromium and Node.js for the browser tests. Without them the tests are skipped and say why,
 * unless QUORATE_UI_TESTS=required.
 */
final class BrowserTools {
  private BrowserTools() {}

  /** What a run needs. */
  record Tools(Path chromium, Path node) {}

  static Tools require() {
    return new Tools(
        Programs.find("chromium", "chromium-browser").orElseGet(() -> absent("chromium")),
        Programs.find("node").orElseGet(() -> absent("node")));
  }

  private static Path absent(String tool) {
    String words = "the UI's tests need " + tool + " on the PATH";
    if ("required".equals(System.getenv("QUORATE_UI_TESTS"))) {
      throw new IllegalStateException(words);
    }
    return Assumptions.abort(words);
  }
}
