package io.quorate.system.fault.planted;

import com.sun.management.ThreadMXBean;
import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import io.quorate.system.bench.ProcessUsage;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

/**
 * Reads what a running JVM has allocated, and how many reads and writes it has called. Linux counts
 * neither syncs nor a socket's {@code send} and {@code recv} among these.
 */
final class CostMeter implements AutoCloseable {
  /** Counts since the process started, or the difference of two readings. */
  record Cost(double bytes, double systemCalls) {
    Cost minus(Cost other) {
      return new Cost(bytes - other.bytes, systemCalls - other.systemCalls);
    }

    Cost times(double factor) {
      return new Cost(bytes * factor, systemCalls * factor);
    }

    Cost min(Cost other) {
      return new Cost(Math.min(bytes, other.bytes), Math.min(systemCalls, other.systemCalls));
    }
  }

  /** The threads that serve this meter. */
  private static final String OWN_THREADS = "(RMI|JMX) .*";

  /**
   * The threads of a node's periodic work. On a slow machine they allocate more than the requests
   * do, at a rate that varies too much to be subtracted.
   */
  private static final String PERIODIC_THREADS = "(reconciler|housekeeping|status)-.*";

  private final long pid;
  private final JMXConnector connector;
  private final ThreadMXBean threads;
  private final Map<Long, Long> bytesByThread = new HashMap<>();

  @SuppressWarnings("BanJNDI") // The address is that of a JVM which the test has started.
  CostMeter(long pid) throws IOException, AttachNotSupportedException {
    this.pid = pid;
    VirtualMachine jvm = VirtualMachine.attach(Long.toString(pid));
    try {
      connector = JMXConnectorFactory.connect(new JMXServiceURL(jvm.startLocalManagementAgent()));
    } finally {
      jvm.detach();
    }
    threads =
        ManagementFactory.getPlatformMXBean(
            connector.getMBeanServerConnection(), ThreadMXBean.class);
  }

  /** A thread that ends keeps its last count. */
  Cost read() throws IOException {
    long[] ids =
        Arrays.stream(threads.getThreadInfo(threads.getAllThreadIds()))
            .filter(Objects::nonNull)
            .filter(thread -> !thread.getThreadName().matches(OWN_THREADS + "|" + PERIODIC_THREADS))
            .mapToLong(ThreadInfo::getThreadId)
            .toArray();
    long[] allocated = threads.getThreadAllocatedBytes(ids);
    for (int i = 0; i < ids.length; i++) {
      bytesByThread.merge(ids[i], Math.max(0, allocated[i]), Math::max);
    }
    long bytes = bytesByThread.values().stream().mapToLong(Long::longValue).sum();
    return new Cost((double) bytes, (double) ProcessUsage.readsAndWrites(pid));
  }

  @Override
  public void close() throws IOException {
    connector.close();
  }
}
