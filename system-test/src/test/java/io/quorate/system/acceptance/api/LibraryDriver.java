package io.quorate.system.acceptance.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.system.harness.Await;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.Distribution;
import io.quorate.system.harness.Python;
import io.quorate.system.harness.Supervisor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * A process that uses a client library. It reads one command a line, and replies with one line: the
 * result, or the code of an error. Thread-safe.
 *
 * <pre>
 * open URLS TOKEN PREFIX  creates a client, and a live map of the prefix
 * transfer                moves 1 from an account to the key "count", and returns the count
 * state                   the map's entries, as name=value in order
 * wrong                   the number of the map's states whose total was not 0
 * failure                 the code of the map's failure, or "none"
 * lock TTL                acquires the lock that is named as the prefix, and returns its token
 * lost, notified          whether the lock is lost, and whether its callback has run
 * guarded                 increments guarded/PREFIX if it holds the lock, and returns whether it did
 * close                   closes what it has opened
 * </pre>
 */
final class LibraryDriver implements AutoCloseable {
  final String language;
  private final Process process;
  private final ExecutorService reader = Executors.newSingleThreadExecutor();

  private LibraryDriver(String language, Path logs, String... command) throws IOException {
    this.language = language;
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectError(logs.resolve(language + ".log").toFile());
    builder.environment().putAll(Supervisor.marks());
    process = builder.start();
  }

  static LibraryDriver java(Path logs) throws IOException {
    return new LibraryDriver(
        "java",
        logs,
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-XX:TieredStopAtLevel=1",
        "-XX:-UsePerfData",
        "-cp",
        System.getProperty("java.class.path"),
        JavaScenarioDriver.class.getName());
  }

  /** Starts Python's client {@code blocking} or {@code asyncio}. */
  static LibraryDriver python(Path logs, String client) throws IOException, InterruptedException {
    Path script = Distribution.find().root().resolve("client/python/tests/scenario_driver.py");
    return new LibraryDriver(
        "python-" + client, logs, Python.interpreter(), script.toString(), client);
  }

  /** Returns when the command is in the process's input. */
  synchronized CompletableFuture<String> send(String command) throws IOException {
    process.outputWriter(UTF_8).append(command).append('\n').flush();
    return CompletableFuture.supplyAsync(this::readReply, reader)
        .orTimeout(Await.PATIENCE.toSeconds(), TimeUnit.SECONDS);
  }

  String call(String command) throws IOException {
    return send(command).join();
  }

  void signal(String name) throws IOException, InterruptedException {
    Command.run(
            List.of("sh", "-c", "kill -" + name + " " + process.pid()), Map.of(), Await.PATIENCE)
        .orFail();
  }

  private String readReply() {
    try {
      return Objects.requireNonNull(
          process.inputReader(UTF_8).readLine(), "the driver has ended; see " + language + ".log");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    process.destroyForcibly();
    reader.shutdownNow();
  }
}
