package io.quorate.system.bench;

import io.quorate.cli.bench.load.Protocol;
import io.quorate.cli.bench.wire.Server;
import io.quorate.cli.bench.workload.Workload;
import io.quorate.system.workload.LoadSpec;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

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

  /** The file of the authority that has issued the servers' certificates; empty without TLS. */
  Optional<Path> authority();

  default Server http1(URI url) {
    return Server.http1(url).trusting(authority().map(Path::toString).orElse(null));
  }

  default Server http2(URI url) {
    return Server.http2(url).trusting(authority().map(Path::toString).orElse(null));
  }

  Protocol protocol(LoadSpec load);

  /** Stores all keys. */
  void fill(Workload workload) throws IOException, InterruptedException;

  /** Ends the processes and removes what they stored. */
  @Override
  void close() throws IOException;
}
