package io.quorate.gateway.server;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/**
 * How many connections, streams and watches fit into a gateway at once.
 *
 * @param heapConnections the connections that the heap holds
 * @param fileConnections the connections that the process's limit on open files allows
 * @param watches the watches that the heap holds besides, and as many long-lived streams
 */
record ClientCapacity(int heapConnections, int fileConnections, int watches) {
  /** The young generation, the classes' objects, the catalog and the caches. */
  private static final long FIXED_BYTES = 96 << 20;

  /** On the heap, with tables of compressed headers that are in use. */
  private static final int CONNECTION_BYTES = 12 << 10;

  /** A watch and its stream, without the request's headers. */
  private static final int WATCH_BYTES = 6 << 10;

  /** For jars, the connections to nodes, and accepted connections that are about to be closed. */
  private static final int OTHER_FILES = 1_024;

  /** The capacity of this process. */
  static ClientCapacity of(int eventLoops, long bufferedBytes) {
    long files =
        ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
            ? unix.getMaxFileDescriptorCount()
            : Long.MAX_VALUE;
    return of(Runtime.getRuntime().maxMemory(), files, eventLoops, bufferedBytes);
  }

  /**
   * Divides the heap that the buffers leave evenly between connections and watches. A heap that is
   * too small for full buffers still gives them half of it.
   */
  static ClientCapacity of(long heapBytes, long files, int eventLoops, long bufferedBytes) {
    long clientBytes =
        Math.max(heapBytes / 2, heapBytes - FIXED_BYTES - 2 * bufferedBytes * eventLoops);
    return new ClientCapacity(
        atMostInt(clientBytes / 2 / CONNECTION_BYTES),
        atMostInt(files < 0 ? Long.MAX_VALUE : Math.max(files / 2, files - OTHER_FILES)),
        atMostInt(clientBytes / 2 / WATCH_BYTES));
  }

  private static int atMostInt(long count) {
    return (int) Math.min(count, Integer.MAX_VALUE / 2);
  }

  /**
   * The limit on connections.
   *
   * @param configured 0 for as many as fit
   */
  int connections(int configured) {
    int fitting = Math.min(heapConnections, fileConnections);
    return configured == 0 ? fitting : Math.min(configured, fitting);
  }

  /** Tells operators how to raise a limit that {@link #connections} has returned. */
  String remedy(int limit) {
    if (limit < connections(0)) {
      return "add gateways, or raise limits.max_connections";
    }
    return fileConnections < heapConnections
        ? "add gateways, or raise the limit on open files (LimitNOFILE, ulimit -n)"
        : "add gateways, or raise the heap with -Xmx in QUORATE_GATEWAY_OPTS";
  }
}
