package io.quorate.system.bench.fleet;

import io.quorate.system.bench.ProcessUsage;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * A cluster that serves planes with TLS and client certificates, and its faults. For one thread.
 */
interface FleetStore extends AutoCloseable {
  /** The common name of the planes' certificates, and the name of their files. */
  String CLIENT = "client";

  /** A server behind the load balancer. */
  record Backend(URI url, URI health) {}

  /** The first one runs from the start. */
  List<Backend> backends();

  /** The file of the authority that has issued the servers' certificates. */
  Path authority();

  /** The directory that has a directory with the certificate and key of each plane. */
  Path credentials();

  /** Lets the planes from 1 to this number sign in. */
  void admit(int planes) throws IOException, InterruptedException;

  /** The servers that should be running. */
  Map<String, Long> pids();

  /** Kills the leader of a Raft group. It stays down until {@link #restartLeader}. */
  void killLeader() throws IOException, InterruptedException;

  void restartLeader() throws IOException, InterruptedException;

  /** Kills all servers that have connections of clients, and starts them without waiting. */
  void crash() throws IOException, InterruptedException;

  /**
   * Makes sure that another server can take the connections, and returns the pid of one to stop.
   */
  long prepareStop() throws IOException, InterruptedException;

  /** Starts that server again, without waiting. */
  void startStopped() throws IOException, InterruptedException;

  /** Fails if a server has exited by itself. */
  default void checkAlive() throws IOException {
    for (Map.Entry<String, Long> server : pids().entrySet()) {
      if (ProcessUsage.hasEnded(server.getValue())) {
        throw new IOException(server.getKey() + " has exited");
      }
    }
  }

  @Override
  void close() throws IOException;
}
