package io.quorate.runtime.jvm;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lowers the priority of the JVM's optimizing compiler (C2) on Linux, so that requests don't wait
 * for it in the first minutes. The JVM's own flag would lower the first compiler (C1) too, and a
 * server that starts on a busy machine would then interpret its code for up to a minute.
 *
 * <p>The launcher enables this, and makes the JVM start all compiler threads at once.
 */
public final class CompilerPriority {
  private static final Logger LOG = LoggerFactory.getLogger(CompilerPriority.class);

  private static final String ENABLED = "quorate.renice";
  private static final Path THREADS = Path.of("/proc/self/task");
  private static final int NICE_INCREMENT = 10;
  private static final int MAX_NICE = 19;
  private static final int TIMEOUT_SECONDS = 5;

  /** The index of the nice value among the fields of a stat file that follow the name. */
  private static final int NICE_FIELD = 16;

  private CompilerPriority() {}

  /** Blocks briefly. A failure is only logged, because the server works at any priority. */
  public static void lower() {
    if (!Boolean.getBoolean(ENABLED) || !Files.isDirectory(THREADS)) {
      return;
    }
    try {
      List<String> threadIds = compilerThreadIds();
      if (!threadIds.isEmpty()) {
        renice(threadIds, Math.min(MAX_NICE, niceOfProcess() + NICE_INCREMENT));
      }
    } catch (IOException | DirectoryIteratorException e) {
      LOG.warn(
          "the optimizing compiler keeps its priority, so requests can be slower during the warm-up error={}",
          e.toString());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static List<String> compilerThreadIds() throws IOException {
    List<String> ids = new ArrayList<>();
    try (DirectoryStream<Path> threads = Files.newDirectoryStream(THREADS)) {
      for (Path thread : threads) {
        if (isCompiler(thread)) {
          ids.add(thread.getFileName().toString());
        }
      }
    }
    return ids;
  }

  private static boolean isCompiler(Path thread) {
    try {
      return read(thread.resolve("comm")).startsWith("C2 Compiler");
    } catch (IOException e) {
      LOG.debug("skipping a thread that has probably ended path={}", thread, e);
      return false;
    }
  }

  private static int niceOfProcess() throws IOException {
    String stat = read(THREADS.resolveSibling("stat"));
    return Integer.parseInt(stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1)[NICE_FIELD]);
  }

  /** The kernel truncates names, so they need not be valid UTF-8. */
  private static String read(Path file) throws IOException {
    return Files.readString(file, StandardCharsets.ISO_8859_1);
  }

  private static void renice(List<String> threadIds, int nice)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("renice", Integer.toString(nice), "-p"));
    command.addAll(threadIds);
    Process process =
        new ProcessBuilder(command).redirectOutput(ProcessBuilder.Redirect.DISCARD).start();
    try (InputStream errors = process.getErrorStream()) {
      if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        throw new IOException("renice did not end within " + TIMEOUT_SECONDS + " seconds");
      }
      if (process.exitValue() != 0) {
        throw new IOException(
            "renice failed: " + new String(errors.readAllBytes(), StandardCharsets.UTF_8).strip());
      }
    } finally {
      process.destroyForcibly();
    }
  }
}
