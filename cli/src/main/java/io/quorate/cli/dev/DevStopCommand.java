package io.quorate.cli.dev;

import io.quorate.cli.ExitCode;
import io.quorate.cli.ShellCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** {@code quorate dev stop}: stops a dev cluster, detached or not. */
@Command(
    name = "stop",
    header = "Stop the cluster of a directory, or some of its processes.",
    description = {
      "Stops the gateway, then the nodes, and kills processes that still run after 10 seconds.",
      "It only stops processes that `quorate dev` started. The data stays."
    },
    footer = {
      "  quorate dev stop",
      "  quorate dev stop --data /tmp/q",
      "  quorate dev stop n2 && quorate dev --detach"
    })
public final class DevStopCommand extends ShellCommand implements Callable<Integer> {
  /** Longer than the supervisor itself waits for its processes. */
  private static final Duration SUPERVISOR_PATIENCE = Duration.ofSeconds(30);

  @SuppressWarnings("NullAway.Init") // picocli injects it
  @ParentCommand
  DevCommand parent;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "The cluster's directory (default: ./data).")
  @Nullable Path data;

  @Parameters(
      paramLabel = "PROCESS",
      arity = "0..*",
      description = "Only these processes, such as n2 or gateway.")
  List<String> processes = List.of();

  @Override
  public Integer call() throws IOException, InterruptedException {
    DevLayout layout = new DevLayout(data == null ? parent.data : data);
    DevCluster cluster = new DevCluster(layout, shell::say);
    if (!processes.isEmpty()) {
      cluster.stop(processes);
      return ExitCode.OK;
    }
    ProcessRecord supervisor = cluster.running().supervisor();
    boolean stopped = false;
    if (supervisor != null && supervisor.alive()) {
      supervisor.process().ifPresent(ProcessHandle::destroy);
      stopped = ProcessStopper.await(List.of(supervisor), SUPERVISOR_PATIENCE);
    }
    boolean any = cluster.stop();
    shell.say(stopped || any ? "stopped" : "nothing was running");
    return ExitCode.OK;
  }
}
