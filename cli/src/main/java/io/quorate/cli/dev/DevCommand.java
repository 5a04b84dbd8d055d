package io.quorate.cli.dev;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.ShellCommand;
import io.quorate.cli.Signals;
import io.quorate.cli.UsageChecks;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code quorate dev}: runs a development cluster of local processes. */
@Command(
    name = "dev",
    header = "Run a cluster on this machine.",
    description = {
      "Starts storage nodes and a gateway on loopback, prints their URLs, and runs until Ctrl-C.",
      "The next start with the same --data reuses the data, and restarts exited processes.",
      "DIR/cluster.json lists the processes; DIR/admin.password holds the password of the user",
      "\"admin\" of the tenants \"default\" (data) and \"system\" (cluster)."
    },
    footer = {
      "  quorate dev",
      "  quorate dev --demo",
      "  quorate dev --data /tmp/q --nodes 5 --port 0 --detach",
      "  quorate dev --data /tmp/q2 --tls",
      "  quorate dev --etcd 2379",
      "  quorate dev stop --data /tmp/q"
    },
    subcommands = DevStopCommand.class)
public final class DevCommand extends ShellCommand implements Callable<Integer> {
  static final int DEFAULT_NODES = 3;
  private static final int MOST_DEFAULT_GROUPS = 4;
  static final int DEFAULT_PORT = 8080;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      defaultValue = "data",
      description = "The cluster's directory (default: ./${DEFAULT-VALUE}).")
  Path data;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description =
          "Storage nodes, 1 to 9 (default: 3, or as many as the cluster has). A higher number adds"
              + " nodes to an existing cluster.")
  @Nullable Integer nodes;

  @Option(
      names = "--groups",
      paramLabel = "N",
      description =
          "Raft groups for data of a new cluster, 1 to 64 (default: one per core, 4 at most).")
  @Nullable Integer groups;

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description =
          "The gateway's port; 0 picks a free one (default: 8080, or the port used last time).")
  @Nullable Integer port;

  @Option(
      names = "--etcd",
      paramLabel = "PORT",
      description =
          "Also serve the tenant \"etcd\" by etcd's API on this port, without sign-in; 0 picks a free one. Later starts keep it.")
  @Nullable Integer etcdPort;

  @Option(
      names = "--tls",
      description = {
        "Create the cluster with HTTPS, and mutual TLS between its processes. DIR/certs has the",
        "authority and all certificates."
      })
  boolean tls;

  @Option(
      names = "--demo",
      description =
          "Fill a new cluster with example tenants, keys, users, a lock and a backup. All users have the password of \"admin\".")
  boolean demo;

  @Option(
      names = "--detach",
      description = "Return when the cluster is ready; `quorate dev stop` stops it.")
  boolean detach;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      defaultValue = "60",
      description = "Fail if startup makes no progress for this time (default: ${DEFAULT-VALUE}).")
  int timeoutSeconds;

  @Override
  public Integer call() throws IOException, InterruptedException {
    UsageChecks.check("--nodes", nodes, 1, 9);
    UsageChecks.check("--groups", groups, 1, 64);
    UsageChecks.check("--port", port, 0, 65_535);
    UsageChecks.check("--etcd", etcdPort, 0, 65_535);
    DevLayout layout = new DevLayout(data);
    DevCluster cluster = new DevCluster(layout, shell::say);
    ProcessStarter starter =
        new ProcessStarter(
            layout, Path.of(property("quorate.launcher")), Path.of(property("quorate.lib")));
    Thread onSignal = new Thread(cluster::stopOnSignal, "stop");
    ProcessRecord self = detach ? null : ProcessRecord.of(ProcessHandle.current());
    // Register before the first process starts, so that Ctrl-C leaves no orphans.
    Runtime.getRuntime().addShutdownHook(onSignal);
    long begun = System.nanoTime();
    DevCluster.Wishes wishes = new DevCluster.Wishes(nodes, groups, port, tls, etcdPort, demo);
    DevCluster.Started started;
    try {
      started = cluster.start(wishes, starter, self, Duration.ofSeconds(timeoutSeconds));
    } catch (RuntimeException | IOException e) {
      Signals.release(onSignal);
      throw e;
    }
    if (started.started().isEmpty()) {
      Signals.release(onSignal);
      shell.out().println("Quorate runs already at " + started.topology().url());
      return ExitCode.OK;
    }
    double seconds = (System.nanoTime() - begun) / 1e9;
    shell
        .out()
        .print(
            StartupBanner.text(
                layout, started.topology(), cluster.etcdUrl(started.topology()), seconds, detach));
    shell.out().flush();
    if (detach || started.supervised()) {
      Signals.release(onSignal);
      return ExitCode.OK;
    }
    cluster.watch(StartupBanner.LAUNCHER + " dev --data " + layout.directory());
    Signals.release(onSignal);
    cluster.stop();
    throw CliException.error("all processes have ended; see their logs");
  }

  /** Returns a system property that the launcher sets. */
  static String property(String name) {
    String value = System.getProperty(name);
    if (value == null) {
      throw CliException.error("start this with the launcher `quorate`");
    }
    return value;
  }

  /**
   * One group per core, up to a limit: the processes share the cores, and more groups only split
   * batches.
   */
  public static int defaultGroups(int cores) {
    return Math.max(1, Math.min(MOST_DEFAULT_GROUPS, cores));
  }
}
