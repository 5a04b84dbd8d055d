package io.quorate.cli.delivery;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.process.ShortCommand;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Checks an instance's program. Each method returns the problem, or an empty text on success. */
record HealthProbe(StageOptions options, DeliveryTarget target) {
  private static final long INTERVAL_MS = 250;

  /** Empty if the check is a command. */
  static Optional<URI> url(String check) {
    if (!check.matches("(?is)https?://.*")) {
      UsageChecks.check(
          !check.matches("[\\w.-]*:\\d+(/\\S*)?"),
          "the URL of --staged must begin with http:// or https://");
      return Optional.empty();
    }
    try {
      URI url = new URI(check);
      UsageChecks.check(
          url.getHost() != null && url.getPort() <= 65_535,
          "the URL of --staged has an invalid host or port");
      return Optional.of(url);
    } catch (URISyntaxException e) {
      throw new CliException(ExitCode.USAGE, "the URL of --staged is invalid: " + e.getReason(), e);
    }
  }

  /**
   * Waits until the check has passed for the minimum time, the program exits, or the timeout ends.
   */
  String awaitHealthy() throws InterruptedException {
    long startNanos = System.nanoTime();
    Optional<Duration> healthySince = Optional.empty();
    while (true) {
      String problem = once();
      Duration elapsed = Duration.ofNanos(System.nanoTime() - startNanos);
      OptionalInt exit = target.exitCode();
      if (exit.isPresent()) {
        return "the command has exited with code " + exit.getAsInt();
      } else if (problem.isEmpty()) {
        healthySince = healthySince.or(() -> Optional.of(elapsed));
        if (elapsed.minus(healthySince.orElseThrow()).compareTo(options.minHealthy) >= 0) {
          return "";
        }
      } else if (elapsed.compareTo(options.timeout) >= 0) {
        return problem;
      } else {
        healthySince = Optional.empty();
      }
      TimeUnit.MILLISECONDS.sleep(INTERVAL_MS);
    }
  }

  String once() throws InterruptedException {
    String check = Objects.requireNonNull(options.check);
    try {
      Optional<URI> url = url(check);
      if (url.isPresent()) {
        return get(url.get());
      }
      OptionalInt code =
          ShortCommand.run(List.of("sh", "-c", check), target.checkVariables(), options.timeout);
      return code.isEmpty()
          ? "the health check did not end in time"
          : code.getAsInt() == 0 ? "" : "the health check failed with exit code " + code.getAsInt();
    } catch (IOException e) {
      return "the health check failed: "
          + Objects.requireNonNullElse(e.getMessage(), e.getClass().getSimpleName());
    }
  }

  /**
   * Each request has a new connection, since an old one can reach a worker with the old state. The
   * socket ignores interrupts, so another thread waits for it.
   */
  private String get(URI url) throws IOException, InterruptedException {
    HttpURLConnection http = (HttpURLConnection) url.toURL().openConnection(Proxy.NO_PROXY);
    int timeoutMs = (int) Math.min(Integer.MAX_VALUE, options.timeout.toMillis());
    http.setConnectTimeout(timeoutMs);
    http.setReadTimeout(timeoutMs);
    http.setInstanceFollowRedirects(false);
    http.setRequestProperty("Connection", "close");
    http.setRequestProperty("Accept", "*/*");
    FutureTask<Integer> response = new FutureTask<>(http::getResponseCode);
    Thread thread = new Thread(response, "quorate-health-check");
    thread.setDaemon(true);
    thread.start();
    try {
      int status = response.get(timeoutMs, TimeUnit.MILLISECONDS);
      return status / 100 == 2 ? "" : "the health check got HTTP " + status;
    } catch (ExecutionException e) {
      throw new IOException(Objects.requireNonNullElse(e.getCause(), e).getMessage(), e);
    } catch (TimeoutException e) {
      return "the health check got no response in time";
    } finally {
      http.disconnect();
    }
  }
}
