package io.quorate.system.harness;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.cli.Shell;
import io.quorate.cli.main.QuorateCli;
import io.quorate.system.harness.http.Session;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** {@code quorate} for a cluster, as the user of a session. */
public record Cli(DevCluster cluster, Session session) {

  /** Runs a command to its end. */
  public Command.Ended run(Duration deadline, String... arguments)
      throws IOException, InterruptedException {
    return Command.run(command(arguments), environment(), deadline);
  }

  /** Runs a command in this JVM: a process of its own costs a second of CPU time. */
  public static Command.Ended runInProcess(
      Map<String, String> environment, byte[] in, List<String> arguments) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Shell shell =
        new Shell(
            environment,
            new ByteArrayInputStream(in),
            new PrintStream(out, false, UTF_8),
            new PrintStream(err, true, UTF_8),
            "");
    long start = System.nanoTime();
    int exitCode = QuorateCli.run(shell, arguments.toArray(String[]::new));
    long millis = (System.nanoTime() - start) / 1_000_000;
    return new Command.Ended(arguments, exitCode, out.toString(UTF_8), err.toString(UTF_8), millis);
  }

  public Command.Ended runInProcess(String... arguments) throws IOException {
    return runInProcess(environment(), new byte[0], List.of(arguments));
  }

  /** The command line, for a caller that starts it with {@link #environment()}. */
  public List<String> command(String... arguments) {
    return cluster.distribution().command(arguments);
  }

  public Map<String, String> environment() throws IOException {
    Map<String, String> environment = new HashMap<>(cluster.distribution().environment());
    environment.put("QUORATE_URL", cluster.url().toString());
    environment.put("QUORATE_TOKEN", session.authorization().substring("Bearer ".length()));
    return environment;
  }
}
