package io.quorate.junit;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Starts {@code quorate test-server}, reads its address, and copies its other output to {@link
 * System#err}.
 */
final class ServerLauncher {
  /** In a checkout, the first start includes a build. */
  private static final long START_MINUTES = 10;

  private static final int REPORTED_LINES = 20;

  private ServerLauncher() {}

  static String program() {
    String program = System.getProperty("quorate.command", System.getenv("QUORATE_COMMAND"));
    return program == null || program.isEmpty() ? "quorate" : program;
  }

  /**
   * Returns the line of JSON that the server prints. The server ends by itself when this JVM has
   * ended.
   */
  static JsonNode start(String program) throws InterruptedException {
    Process process = spawn(program);
    CompletableFuture<JsonNode> address = new CompletableFuture<>();
    Thread reader = new Thread(() -> read(process, address), "quorate-test-server");
    reader.setDaemon(true);
    reader.start();
    boolean serves = false;
    try {
      JsonNode printed = address.get(START_MINUTES, TimeUnit.MINUTES);
      serves = true;
      return printed;
    } catch (ExecutionException e) {
      throw new IllegalStateException(program + " test-server did not start: " + e.getMessage(), e);
    } catch (TimeoutException e) {
      throw new IllegalStateException(
          program + " test-server did not start within " + START_MINUTES + " minutes", e);
    } finally {
      if (!serves) {
        process.destroy();
      }
    }
  }

  private static Process spawn(String program) {
    try {
      return new ProcessBuilder(program, "test-server").redirectErrorStream(true).start();
    } catch (IOException e) {
      throw new IllegalStateException(
          "can't run " + program + ": put quorate on the PATH, or set QUORATE_COMMAND to its path",
          e);
    }
  }

  private static void read(Process process, CompletableFuture<JsonNode> address) {
    Deque<String> last = new ArrayDeque<>();
    try (BufferedReader output = process.inputReader(UTF_8)) {
      for (String line = output.readLine(); line != null; line = output.readLine()) {
        if (line.startsWith("{\"url\":")) {
          address.complete(new ObjectMapper().readTree(line));
        } else {
          System.err.println("quorate test-server: " + line);
          last.add(line);
          if (last.size() > REPORTED_LINES) {
            last.remove();
          }
        }
      }
      address.completeExceptionally(
          new IOException("it ended with this output:\n" + String.join("\n", last)));
    } catch (IOException e) {
      address.completeExceptionally(e);
    }
  }
}
