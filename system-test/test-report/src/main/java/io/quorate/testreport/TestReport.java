package io.quorate.testreport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * A JUnit listener that keeps the build's output short. Whatever a test class prints, including the
 * logs of in-process servers, goes to a file. The console shows only failures, each with the end of
 * that file, the classes that took long, and the threads of a test that hangs. Skipped tests are
 * appended to a list that the build prints at its end.
 *
 * <p>Each JVM must run one test at a time. The system properties come from {@code pom.xml}; the
 * listener does nothing unless {@code test.quiet} is true.
 */
public final class TestReport implements TestExecutionListener {
  private static final int LOG_LINES = 120;
  private static final Duration SLOW = Duration.ofSeconds(10);

  /** Longer than the timeout in {@code pom.xml}, which ends a test that can be interrupted. */
  private static final Duration HUNG = Duration.ofMinutes(9);

  private final boolean isEnabled;
  private final Path logs;
  private final Path skipped;
  private final HangWatchdog watchdog;

  /** Null between classes, and when the listener is off. */
  private @Nullable RunningClass current;

  private record RunningClass(Path log, PrintStream out, PrintStream err, long startNanos) {}

  public TestReport() {
    this(
        Boolean.getBoolean("test.quiet"),
        Path.of(System.getProperty("test.logs", "")),
        Path.of(System.getProperty("test.skipped", "")),
        new HangWatchdog(HUNG, TestReport::endJvm));
  }

  TestReport(boolean isEnabled, Path logs, Path skipped, HangWatchdog watchdog) {
    this.isEnabled = isEnabled;
    this.logs = logs;
    this.skipped = skipped;
    this.watchdog = watchdog;
  }

  @SuppressWarnings("SystemExitOutsideMain") // nothing else ends a test that ignores interrupts
  private static void endJvm() {
    System.exit(1);
  }

  @Override
  public void executionStarted(TestIdentifier test) {
    if (isEnabled && isTopLevelClass(test)) {
      start(test);
    }
    if (current != null) {
      watchdog.watch(name(test), current.out());
    }
  }

  private void start(TestIdentifier test) {
    try {
      Path log = Files.createDirectories(logs).resolve(test.getLegacyReportingName() + ".log");
      PrintStream file = new PrintStream(Files.newOutputStream(log), true, UTF_8);
      current = new RunningClass(log, System.out, System.err, System.nanoTime());
      System.setOut(file);
      System.setErr(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void executionSkipped(TestIdentifier test, String reason) {
    if (!isEnabled) {
      return;
    }
    try {
      Files.createDirectories(skipped.resolveSibling(""));
      Files.writeString(skipped, "  " + name(test) + ": " + reason + "\n", CREATE, APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    RunningClass running = current;
    if (running == null) {
      return;
    }
    if (result.getStatus() == TestExecutionResult.Status.ABORTED) {
      executionSkipped(test, result.getThrowable().map(Throwable::getMessage).orElse("aborted"));
    } else {
      result.getThrowable().ifPresent(failure -> printFailure(test, failure, running));
    }
    if (isTopLevelClass(test)) {
      current = null;
      watchdog.stop();
      finish(test, running);
    }
  }

  private static void finish(TestIdentifier testClass, RunningClass ended) {
    PrintStream file = System.out;
    System.setOut(ended.out());
    System.setErr(ended.err());
    file.close();
    Duration taken = Duration.ofNanos(System.nanoTime() - ended.startNanos());
    if (taken.compareTo(SLOW) > 0) {
      ended.out().println(name(testClass) + " took " + taken.toSeconds() + " s");
    }
  }

  private static void printFailure(TestIdentifier test, Throwable failure, RunningClass current) {
    PrintStream console = current.out();
    console.println("FAILED " + name(test) + ": " + test.getDisplayName());
    failure.printStackTrace(console);
    console.println("The end of " + current.log() + ":");
    try {
      List<String> lines = new String(Files.readAllBytes(current.log()), UTF_8).lines().toList();
      lines.stream().skip(Math.max(0, lines.size() - LOG_LINES)).forEach(console::println);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The first segment of a unique id is the engine, and the second is the class. */
  private static boolean isTopLevelClass(TestIdentifier test) {
    return test.getUniqueIdObject().getSegments().size() == 2
        && test.getSource().filter(ClassSource.class::isInstance).isPresent();
  }

  /** Returns a name such as {@code ScanIT#pagesAreComplete}, without packages and parameters. */
  private static String name(TestIdentifier test) {
    Stream<UniqueId.Segment> segments = test.getUniqueIdObject().getSegments().stream().skip(1);
    return String.join(
        "#", segments.map(part -> part.getValue().replaceAll("\\(.*|^[a-z.]+\\.|^#", "")).toList());
  }
}
