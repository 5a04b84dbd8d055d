package io.quorate.storage.platform.throttle;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.DoubleSupplier;
import java.util.stream.Stream;

/**
 * The machine's CPU load since the last call, from 0 to 1. Steal time of a virtual machine counts
 * as load, although the JVM reports it as idle. Thread-safe.
 */
public final class CpuLoad implements DoubleSupplier {
  /** Linux only; elsewhere steal time counts as 0. */
  private static final Path TIMES = Path.of("/proc/stat");

  private static final int STEAL = 7;

  private final OperatingSystemMXBean system =
      ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);

  // Guarded by this.
  private List<Long> last = times();

  @Override
  public synchronized double getAsDouble() {
    List<Long> now = times();
    double stolen = stolen(last, now);
    last = now;
    return system.getCpuLoad() + stolen;
  }

  private static List<Long> times() {
    try (Stream<String> lines = Files.lines(TIMES)) {
      return parse(lines.findFirst().orElse(""));
    } catch (IOException e) {
      return List.of();
    }
  }

  /** Parses the CPU times of all cores: user, nice, system, idle, iowait, irq, softirq, steal. */
  static List<Long> parse(String line) {
    return Stream.of(line.split(" +")).skip(1).limit(STEAL + 1).map(Long::valueOf).toList();
  }

  static double stolen(List<Long> before, List<Long> after) {
    if (before.size() <= STEAL || after.size() <= STEAL) {
      return 0;
    }
    long all = sum(after) - sum(before);
    return all <= 0 ? 0 : (after.get(STEAL) - before.get(STEAL)) / (double) all;
  }

  private static long sum(List<Long> times) {
    return times.stream().mapToLong(Long::longValue).sum();
  }
}
