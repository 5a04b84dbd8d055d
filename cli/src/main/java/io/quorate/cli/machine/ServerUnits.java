package io.quorate.cli.machine;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.PrivateFiles;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Starts and stops a machine's servers through systemd, and waits until they serve. Not
 * thread-safe.
 */
final class ServerUnits {
  private static final String TIMER = "quorate-renew.timer";
  private static final Duration START_WAIT = Duration.ofMinutes(5);
  private static final Duration USUAL_INTERVAL = Duration.ofHours(1);

  private final MachineFiles files;
  private final Machine machine;
  private @Nullable HttpClient http;
  private String lastReadiness = "";

  ServerUnits(MachineFiles files, Machine machine) {
    this.files = files;
    this.machine = machine;
  }

  static void systemctl(String... arguments) throws IOException, InterruptedException {
    String[] command =
        Stream.concat(Stream.of("systemctl"), Stream.of(arguments)).toArray(String[]::new);
    ProgramRun.of(command).orFail(String.join(" ", command) + " has failed");
  }

  static boolean isActive(ServerKind server) throws IOException, InterruptedException {
    return ProgramRun.of("systemctl", "is-active", server.unit()).succeeded();
  }

  static void stopAll() throws IOException, InterruptedException {
    systemctl("stop", ServerKind.GATEWAY.unit(), ServerKind.NODE.unit());
  }

  /** Starts the servers that don't run, now and at each boot. */
  void start() throws IOException, InterruptedException {
    for (ServerKind server : machine.servers().keySet()) {
      systemctl("enable", "--now", server.unit());
    }
  }

  void awaitAll() throws IOException, InterruptedException {
    for (ServerKind server : machine.servers().keySet()) {
      await(server, () -> false);
    }
  }

  /**
   * Waits until a server is ready, or until another condition holds. Fails at once if the server
   * stops.
   */
  void await(ServerKind server, Poll.Condition alternative)
      throws IOException, InterruptedException {
    boolean hasEnded =
        Poll.until(
            START_WAIT,
            () -> {
              if (!isActive(server)) {
                throw failure(server, "has stopped");
              }
              return isReady(server) || alternative.holds();
            });
    if (!hasEnded) {
      throw failure(
          server,
          "is not ready after " + START_WAIT.toMinutes() + " minutes: " + lastReadiness.strip());
    }
  }

  /** A server's report of its readiness, or why there is none. */
  String readiness(ServerKind server) throws IOException, InterruptedException {
    var _ = isReady(server);
    return lastReadiness;
  }

  boolean isReady(ServerKind server) throws IOException, InterruptedException {
    if (http == null) {
      http = ClusterTrust.of(files.authorities()).newClient();
    }
    try {
      HttpResponse<String> response =
          http.send(
              HttpRequest.newBuilder(machine.at(server).readiness())
                  .timeout(Duration.ofSeconds(10))
                  .build(),
              HttpResponse.BodyHandlers.ofString());
      lastReadiness = response.body().strip();
      return response.statusCode() == 200;
    } catch (IOException e) {
      lastReadiness = machine.at(server).readiness() + ": " + e;
      return false;
    }
  }

  private static CliException failure(ServerKind server, String predicate)
      throws IOException, InterruptedException {
    String log =
        ProgramRun.of(
                "journalctl",
                "--unit",
                server.unit(),
                "--lines",
                "8",
                "--output",
                "cat",
                "--no-pager")
            .output();
    return new CliException(
            ExitCode.UNAVAILABLE,
            List.of("the " + server + " " + predicate, "Its log ends with:"),
            null)
        .followedBy(log.lines().toList())
        .followedBy(List.of("Remove the cause, and repeat this command."));
  }

  void enableRenewals() throws IOException, InterruptedException {
    adjustTimer();
    systemctl("enable", "--now", TIMER);
  }

  /** Brings the next renewal forward, since the timer runs soon after its start. */
  static void restartTimer() throws IOException, InterruptedException {
    systemctl("restart", TIMER);
  }

  /** Lets the timer run at least six times in a certificate's lifetime. */
  void adjustTimer() throws IOException, InterruptedException {
    Duration interval = new ServerCertificates(files, machine).lifetime().dividedBy(6);
    Path file = files.units().resolve(TIMER + ".d/lifetime.conf");
    String text =
        "# Written by quorate machine renew, because the certificates are short-lived.\n[Timer]\nOnActiveSec=%s\nOnUnitInactiveSec=%1$s\nRandomizedDelaySec=0\n"
            .formatted(interval.toSeconds());
    if (interval.compareTo(USUAL_INTERVAL) >= 0) {
      if (Files.deleteIfExists(file)) {
        systemctl("daemon-reload");
      }
    } else if (!Files.exists(file) || !Files.readString(file).equals(text)) {
      Files.createDirectories(file.resolveSibling(""));
      PrivateFiles.publish(file, text);
      systemctl("daemon-reload");
    }
  }
}
