package io.quorate.testreport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** Runs sample classes with the listener. Maven does not run these static classes by themselves. */
final class TestReportTest {
  private static final ByteArrayOutputStream console = new ByteArrayOutputStream();

  @TempDir Path directory;

  static final class Passing {
    @Test
    void logs() {
      System.err.println("a server's warning");
    }
  }

  static final class Failing {
    @Test
    void fails() {
      System.out.println("a server's warning");
      throw new AssertionError("wrong value");
    }
  }

  static final class Hanging {
    @Test
    void waitsUntilItIsReported() {
      while (!console.toString(UTF_8).contains("gave up")) {
        Thread.onSpinWait();
      }
    }
  }

  static final class WithoutBrowser {
    @BeforeAll
    static void findBrowser() {
      Assumptions.abort("chromium is missing");
    }

    @Test
    void opensAPage() {}
  }

  @Test
  void theOutputOfAPassingTestGoesOnlyToAFile() {
    assertThat(consoleOf(Passing.class)).doesNotContain("warning");
    assertThat(logOf(Passing.class)).hasContent("a server's warning");
  }

  @Test
  void aFailureIsPrintedWithItsLog() {
    assertThat(consoleOf(Failing.class))
        .containsSubsequence(
            "FAILED TestReportTest$Failing#fails",
            "wrong value",
            logOf(Failing.class).toString(),
            "a server's warning");
  }

  @Test
  void aSkippedClassIsListedWithItsReason() {
    assertThat(consoleOf(WithoutBrowser.class)).doesNotContain("FAILED");
    assertThat(directory.resolve("skipped"))
        .hasContent("  TestReportTest$WithoutBrowser: chromium is missing");
  }

  @Test
  void aHangingTestIsPrintedWithItsStackAndGivenUp() {
    assertThat(consoleOf(Hanging.class, Duration.ofMillis(100)))
        .containsSubsequence(
            "HANGS TestReportTest$Hanging#waitsUntilItIsReported",
            "TestReportTest$Hanging.waitsUntilItIsReported(",
            "gave up");
  }

  private Path logOf(Class<?> sample) {
    return directory.resolve(sample.getName() + ".log");
  }

  private String consoleOf(Class<?> sample) {
    return consoleOf(sample, Duration.ofMinutes(9));
  }

  private String consoleOf(Class<?> sample, Duration hung) {
    PrintStream out = System.out;
    console.reset();
    System.setOut(new PrintStream(console, true, UTF_8));
    try {
      LauncherFactory.create()
          .execute(
              LauncherDiscoveryRequestBuilder.request().selectors(selectClass(sample)).build(),
              new TestReport(
                  true,
                  directory,
                  directory.resolve("skipped"),
                  new HangWatchdog(hung, () -> console.writeBytes("gave up".getBytes(UTF_8)))));
    } finally {
      System.setOut(out);
    }
    return console.toString(UTF_8);
  }
}
