package io.quorate.cli.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * Kills a program's processes if the CLI is killed, so that none outlives a lock. It is a shell
 * that waits for the end of a pipe, and only then starts a JVM with {@link #main}.
 */
public final class Guardian implements AutoCloseable {
  private static final String SCRIPT =
      "trap '' HUP INT QUIT TERM USR1 USR2; read -r pid; read -r _ || exec \"$@\" \"${pid:-0}\"";

  final long pid;
  private final Libc libc;
  private final int output;

  Guardian(NativeLauncher launcher, String runId) throws IOException {
    libc = launcher.libc();
    int[] pipe = new int[2];
    if (libc.call("pipe", (Object) pipe) != 0) {
      throw new IOException("can't create a pipe: " + libc.describe(Libc.lastError()));
    }
    output = pipe[1];
    try {
      pid =
          launcher.spawnDetached(
              List.of(
                  "/bin/sh",
                  "-c",
                  SCRIPT,
                  "quorate-guardian",
                  System.getProperty("java.home") + "/bin/java",
                  "-Xmx32m",
                  "-XX:+UseSerialGC",
                  "-XX:-UsePerfData",
                  "-cp",
                  classPath(),
                  Guardian.class.getName(),
                  runId),
              pipe[0]);
    } catch (IOException e) {
      libc.call("close", output);
      throw e;
    } finally {
      libc.call("close", pipe[0]);
    }
  }

  /** An upgrade replaces the jar by one with another name. */
  private static String classPath() {
    return System.getProperty("java.class.path") + ":" + System.getProperty("quorate.lib") + "/*";
  }

  void guard(long programPid) {
    send(programPid + "\n");
  }

  /** Lets the guardian exit without killing anything. */
  @Override
  public void close() {
    send("\n\n");
    libc.call("close", output);
  }

  /** A write fails only if somebody has killed the guardian. */
  private void send(String text) {
    libc.call("write", output, text.getBytes(UTF_8), (long) text.length());
  }

  /** Takes the run's id and the program's pid. Guardians of earlier versions call it too. */
  public static void main(String[] args) throws InterruptedException {
    new ProcessTree(Long.parseLong(args[1]), args[0], (pid, status) -> false)
        .end(Duration.ZERO, () -> true);
  }
}
