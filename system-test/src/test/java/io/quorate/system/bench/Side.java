package io.quorate.system.bench;

import io.quorate.cli.bench.load.Protocol;
import io.quorate.cli.bench.workload.Workload;
import io.quorate.system.workload.LoadSpec;
import java.io.IOException;
import java.net.URI;
import java.util.Map;

/** A cluster to measure, of either make, on a fresh directory. For one thread. */
public interface Side extends AutoCloseable {
  String name();

  /** Of all server processes, by name. */
  Map<String, Long> pids();

  /** The resident memory of all server processes, including their mapped files. */
  default double residentMib() throws IOException {
    long bytes = 0;
    for (long pid : pids().values()) {
      bytes += ProcessUsage.residentBytes(pid);
    }
    return bytes / (double) (1 << 20);
  }

  /** The address of its etcd API. */
  URI etcdUrl();

  Protocol protocol(LoadSpec load);

  /** Stores all keys. */
  void fill(Workload workload) throws IOException, InterruptedException;

  /** Ends the processes and removes what they stored. */
  @Override
  void close() throws IOException;
}
