package io.quorate.cli.dev;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Stops processes: SIGTERM first, SIGKILL after a timeout. */
final class ProcessStopper {
  private static final long CHECK_INTERVAL_MS = 20;

  private ProcessStopper() {}

  /** Stops the gateway first, so that no request reaches a stopped node, then all nodes at once. */
  static void stop(RunningCluster cluster, Duration patience) throws InterruptedException {
    ProcessRecord gateway = cluster.processes().get(Topology.GATEWAY);
    if (gateway != null) {
      stop(List.of(gateway), patience);
    }
    stop(cluster.processes().values(), patience);
  }

  private static void stop(Collection<ProcessRecord> processes, Duration patience)
      throws InterruptedException {
    processes.forEach(record -> record.process().ifPresent(ProcessHandle::destroy));
    await(processes, patience);
    processes.forEach(record -> record.process().ifPresent(ProcessHandle::destroyForcibly));
    await(processes, Duration.ofSeconds(5));
  }

  static boolean await(Collection<ProcessRecord> processes, Duration patience)
      throws InterruptedException {
    long deadline = System.nanoTime() + patience.toNanos();
    while (processes.stream().anyMatch(ProcessRecord::alive)) {
      if (System.nanoTime() > deadline) {
        return false;
      }
      TimeUnit.MILLISECONDS.sleep(CHECK_INTERVAL_MS);
    }
    return true;
  }
}
