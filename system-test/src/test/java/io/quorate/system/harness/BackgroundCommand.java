package io.quorate.system.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** A command that runs until it is closed, with its output and errors in a file. */
public record BackgroundCommand(Process process, Path log) implements AutoCloseable {
  private static final Duration DEADLINE = Duration.ofMinutes(2);

  public static BackgroundCommand start(
      Path directory, Map<String, String> environment, List<String> command) throws IOException {
    Path log = Files.createTempFile(directory, "background", ".log");
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    builder.environment().putAll(environment);
    return new BackgroundCommand(builder.start(), log);
  }

  public String output() throws IOException {
    return Files.readString(log);
  }

  public void awaitOutput(String text) throws InterruptedException {
    Await.until("the output has " + text, DEADLINE, this::output, all -> all.contains(text));
  }

  public int awaitExit() {
    return process.onExit().orTimeout(DEADLINE.toSeconds(), TimeUnit.SECONDS).join().exitValue();
  }

  /** Sends SIGTERM and waits; then kills whatever is left. */
  @Override
  public void close() {
    List<ProcessHandle> descendants = process.descendants().toList();
    process.destroy();
    try {
      awaitExit();
    } finally {
      process.destroyForcibly();
      descendants.forEach(ProcessHandle::destroyForcibly);
    }
  }
}
