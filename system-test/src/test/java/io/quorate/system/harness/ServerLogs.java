package io.quorate.system.harness;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * When a test fails, prints the path and the end of each log that a {@link ServerProcess} has
 * written to since the test's class began. JUnit applies this extension to every test of the
 * module.
 */
public final class ServerLogs implements BeforeAllCallback, AfterEachCallback, AfterAllCallback {
  private static final int LINES = 20;
  private static final int MAX_BYTES = 16 << 10;

  private long classStartMs;

  @Override
  public void beforeAll(ExtensionContext context) {
    classStartMs = System.currentTimeMillis();
  }

  @Override
  public void afterEach(ExtensionContext context) throws IOException {
    printIfFailed(context);
  }

  /** Covers the failures of a class's set-up. */
  @Override
  public void afterAll(ExtensionContext context) throws IOException {
    printIfFailed(context);
  }

  private void printIfFailed(ExtensionContext context) throws IOException {
    if (context.getExecutionException().isEmpty()) {
      return;
    }
    for (Path log : ServerProcess.LOGS) {
      // The time of a deleted file is 0.
      if (log.toFile().lastModified() >= classStartMs) {
        System.out.println("The end of " + log + ":");
        tail(log).forEach(line -> System.out.println("  " + line));
      }
    }
  }

  private static List<String> tail(Path log) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "r")) {
      long length = file.length();
      byte[] end = new byte[(int) Math.min(length, MAX_BYTES)];
      file.seek(length - end.length);
      file.readFully(end);
      List<String> lines = new String(end, UTF_8).lines().toList();
      return lines.subList(Math.max(0, lines.size() - LINES), lines.size());
    }
  }
}
