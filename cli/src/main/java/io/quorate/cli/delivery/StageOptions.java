package io.quorate.cli.delivery;

import io.quorate.cli.TimeSpanArgument;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.prefix.FollowOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options with which an instance takes changes in stages. */
public final class StageOptions {
  private static final int MAX_NAME_LENGTH = 200;

  @Option(
      names = "--staged",
      paramLabel = "CHECK",
      description =
          "With --watch: take each change in turn with the prefix's other instances, and return to the last good state if CHECK fails. CHECK is a URL that responds with 2xx, or a shell command.")
  @Nullable String check;

  @Option(
      names = "--max-parallel",
      paramLabel = "N",
      description =
          "With --staged: how many instances change at a time, once one has passed (default: 1).")
  int maxParallel = 1;

  @Option(
      names = "--health-timeout",
      paramLabel = "TIME",
      converter = TimeSpanArgument.class,
      description = "With --staged: the time in which the check must begin to pass (default: 30s).")
  Duration timeout = Duration.ofSeconds(30);

  @Option(
      names = "--min-healthy",
      paramLabel = "TIME",
      converter = TimeSpanArgument.class,
      description = "With --staged: how long the check must keep passing (default: 5s).")
  Duration minHealthy = Duration.ofSeconds(5);

  @Option(
      names = "--instance",
      paramLabel = "NAME",
      description =
          "With --staged: this instance's name in reports (default: the host's name and the pid).")
  @Nullable String name;

  @Spec(Spec.Target.MIXEE)
  CommandSpec command;

  public boolean isStaged() {
    return check != null;
  }

  public void check(FollowOptions follow) {
    if (check == null) {
      Stream.of("--max-parallel", "--health-timeout", "--min-healthy", "--instance")
          .forEach(option ->
              UsageChecks.check(
                  !command.commandLine().getParseResult().hasMatchedOption(option),
                  option + " needs --staged"));
      return;
    }
    UsageChecks.check(follow.watch, "--staged needs --watch");
    UsageChecks.check(!check.isBlank(), "--staged needs a URL or a shell command");
    UsageChecks.check("--max-parallel", maxParallel, 1, 100);
    UsageChecks.check(!timeout.isZero(), "--health-timeout must be positive");
    UsageChecks.check(
        name == null || (!name.isBlank() && name.length() <= MAX_NAME_LENGTH),
        "--instance must have 1 to " + MAX_NAME_LENGTH + " characters");
    var _ = HealthProbe.url(check);
    var _ = new DeliveryKeys(follow.folder());
  }

  String name() throws IOException {
    if (name != null) {
      return name;
    }
    // Java's own way needs DNS.
    Path host = Path.of("/proc/sys/kernel/hostname");
    return (Files.exists(host)
            ? Files.readAllLines(host).get(0)
            : InetAddress.getLocalHost().getHostName())
        + ":"
        + ProcessHandle.current().pid();
  }
}
