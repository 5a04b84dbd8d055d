package io.quorate.system.bench;

import io.quorate.storage.data.replica.CheckpointSchedule;
import io.quorate.system.harness.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/** The CPU time that named processes use between its making and a reading. */
public final class CpuMeter {
  /** Quorate writes a checkpoint once its writes have paused for nearly this long. */
  static final Duration CHECKPOINT_DELAY =
      Duration.ofMillis(CheckpointSchedule.IDLE_MS).plusSeconds(1);

  private static final long IDLE_WINDOW_MS = 300;

  /** A third of a core, for all processes together. Heartbeats take less. */
  private static final long IDLE_MICROS = IDLE_WINDOW_MS * 1_000 / 3;

  /** A snapshot that waits for a slow disk takes little CPU time, but writes more than this. */
  private static final long IDLE_WRITTEN_BYTES = 1 << 20;

  private final Map<String, Long> pids;
  private final Map<String, Long> startMicros = new LinkedHashMap<>();

  public CpuMeter(Map<String, Long> pids) throws IOException {
    this.pids = pids;
    restart();
  }

  /** Forgets the time that was used so far. */
  void restart() throws IOException {
    for (Map.Entry<String, Long> process : pids.entrySet()) {
      startMicros.put(process.getKey(), ProcessUsage.cpuMicros(process.getValue()));
    }
  }

  /** Waits until nodes whose writes have just ended have saved them, and are idle. */
  public static void awaitCheckpoints(Map<String, Long> pids) throws InterruptedException {
    Thread.sleep(CHECKPOINT_DELAY.toMillis());
    awaitIdle(pids);
  }

  /** Waits until processes have finished their background work. */
  static void awaitIdle(Map<String, Long> pids) throws InterruptedException {
    var _ =
        Await.until(
            "the servers are idle",
            () -> {
              CpuMeter meter = new CpuMeter(pids);
              long bytes = writtenBytes(pids);
              Thread.sleep(IDLE_WINDOW_MS);
              return new Activity(meter.usedMicros(), writtenBytes(pids) - bytes);
            },
            Activity::isIdle);
  }

  private record Activity(Map<String, Long> micros, long writtenBytes) {
    boolean isIdle() {
      return micros.values().stream().mapToLong(Long::longValue).sum() <= IDLE_MICROS
          && writtenBytes <= IDLE_WRITTEN_BYTES;
    }
  }

  private static long writtenBytes(Map<String, Long> pids) throws IOException {
    long bytes = 0;
    for (long pid : pids.values()) {
      bytes += ProcessUsage.writtenBytes(pid);
    }
    return bytes;
  }

  /** The CPU time that processes have used since they started. */
  public static Map<String, Long> sinceStart(Map<String, Long> pids) throws IOException {
    return new CpuMeter(pids).startMicros;
  }

  public Map<String, Long> usedMicros() throws IOException {
    Map<String, Long> used = new LinkedHashMap<>();
    for (Map.Entry<String, Long> process : pids.entrySet()) {
      long now = ProcessUsage.cpuMicros(process.getValue());
      used.put(process.getKey(), now - startMicros.get(process.getKey()));
    }
    return used;
  }
}
