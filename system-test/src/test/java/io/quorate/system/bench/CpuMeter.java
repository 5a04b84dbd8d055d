package io.quorate.system.bench;

import io.quorate.system.harness.Await;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;

/** The CPU time that named processes use between its making and a reading. */
public final class CpuMeter {
  private static final long IDLE_WINDOW_MS = 300;

  /** A third of a core, for all processes together. Heartbeats take less. */
  private static final long IDLE_MICROS = IDLE_WINDOW_MS * 1_000 / 3;

  private final Map<String, Long> pids;
  private final Map<String, Long> startMicros = new LinkedHashMap<>();

  public CpuMeter(Map<String, Long> pids) throws IOException {
    this.pids = pids;
    for (Map.Entry<String, Long> process : pids.entrySet()) {
      startMicros.put(process.getKey(), ProcessUsage.cpuMicros(process.getValue()));
    }
  }

  /** Waits until processes have finished their background work. */
  static void awaitIdle(Map<String, Long> pids) throws InterruptedException {
    var unused =
        Await.until(
            "the servers are idle",
            () -> {
              CpuMeter meter = new CpuMeter(pids);
              Thread.sleep(IDLE_WINDOW_MS);
              return meter.usedMicros();
            },
            used -> used.values().stream().mapToLong(Long::longValue).sum() <= IDLE_MICROS);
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
