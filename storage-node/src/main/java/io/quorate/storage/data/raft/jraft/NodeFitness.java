package io.quorate.storage.data.raft.jraft;

import io.quorate.storage.data.raft.Impairment;
import io.quorate.storage.data.raft.Impairment.Resource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The fitness of the resources that a node's replicas share: its disk, its CPU time and its links.
 * It does no I/O, so it works while the disk hangs.
 *
 * <p>One thread adds samples, and any may read.
 */
final class NodeFitness {
  private static final Logger LOG = LoggerFactory.getLogger(NodeFitness.class);

  /** Below TCP's least retransmission timeout, so that every check with losses counts. */
  private static final long TOLERATED_LOSS_MS = 100;

  /** A link with little traffic loses a packet in only a few checks. */
  private static final int LINK_SAMPLES = 4 * DelayWindow.SAMPLES;

  /** A process that gets more than one part of a core in so many is busy, and not starved. */
  private static final int STARVED_PARTS = 4;

  /** A process with such a limit is punctual only while it idles, so it must not get leaders. */
  private static final double STARVED_LIMIT = 0.1;

  /** The kernel's default period, for most of which such a process is throttled. */
  private static final long THROTTLED_MS = 100;

  /**
   * What was measured since the last check.
   *
   * @param lateMs how late this check runs
   * @param cpuNanos the process's CPU time since its start
   * @param cpuLimit in cores
   * @param syncMs the longest sync that has ended or is in flight
   * @param lossMs by peer, what a lost packet costs if the link has lost many, and else 0
   */
  record Sample(
      long nowNanos,
      long lateMs,
      long cpuNanos,
      double cpuLimit,
      long syncMs,
      Map<String, Long> lossMs) {}

  private final DelayWindow disk;
  private final DelayWindow cpu;
  private final Map<String, DelayWindow> links = new HashMap<>();
  private final Set<Resource> logged = EnumSet.noneOf(Resource.class);
  private long checkedNanos;
  private long usedNanos;

  /** Those that count, the worst first. */
  private volatile List<DelayWindow> windows = List.of();

  private volatile Fitness fitness = Fitness.SOUND;

  NodeFitness(ReplicaOptions options) {
    this.disk = new DelayWindow(Resource.DISK, options.toleratedDelayMs(), DelayWindow.SAMPLES);
    this.cpu = new DelayWindow(Resource.CPU, options.toleratedLatenessMs(), DelayWindow.SAMPLES);
  }

  void add(Sample sample) {
    long now = sample.nowNanos();
    boolean isBusy = STARVED_PARTS * (sample.cpuNanos() - usedNanos) > now - checkedNanos;
    checkedNanos = now;
    usedNanos = sample.cpuNanos();
    long throttledMs = sample.cpuLimit() <= STARVED_LIMIT ? THROTTLED_MS : 0;
    cpu.add(Math.max(throttledMs, isBusy ? 0 : sample.lateMs()), now);
    // A pause of the process lengthens the sync that it interrupts.
    disk.add(Math.max(0, sample.syncMs() - sample.lateMs()), now);
    List<DelayWindow> counted = new ArrayList<>(List.of(disk, cpu));
    List<DelayWindow> peers = addLosses(sample.lossMs(), now);
    // One bad link may be the fault of its other end.
    if (peers.size() > 1) {
      counted.add(peers.get(peers.size() / 2));
    }
    windows = worstFirst(counted);
    fitness = counted.stream().map(DelayWindow::fitness).reduce(Fitness.SOUND, Fitness::worst);
    logChanges(impairments(now));
  }

  private List<DelayWindow> addLosses(Map<String, Long> lossMs, long nowNanos) {
    links.keySet().retainAll(lossMs.keySet());
    lossMs.forEach((peer, delayMs) ->
        links
            .computeIfAbsent(
                peer, id -> new DelayWindow(Resource.NETWORK, TOLERATED_LOSS_MS, LINK_SAMPLES))
            .add(delayMs, nowNanos));
    return worstFirst(List.copyOf(links.values()));
  }

  private static List<DelayWindow> worstFirst(List<DelayWindow> unordered) {
    return unordered.stream()
        .sorted(
            Comparator.comparingInt((DelayWindow window) -> window.fitness().lasting())
                .thenComparingInt(window -> window.fitness().recent())
                .reversed())
        .toList();
  }

  private void logChanges(List<Impairment> current) {
    Set<Resource> ended = EnumSet.copyOf(logged);
    for (Impairment impairment : current) {
      ended.remove(impairment.resource());
      if (logged.add(impairment.resource())) {
        LOG.warn(
            "node is impaired resource={} delay_ms={}",
            impairment.resource().label(),
            impairment.delayMs());
      }
    }
    logged.removeAll(ended);
    ended.forEach(resource -> LOG.info("node has recovered resource={}", resource.label()));
  }

  Fitness fitness() {
    return fitness;
  }

  /** The worst first. */
  List<Impairment> impairments(long nowNanos) {
    return windows.stream().flatMap(window -> window.impairment(nowNanos).stream()).toList();
  }
}
