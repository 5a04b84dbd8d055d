package io.quorate.storage.data.raft.transport;

import io.quorate.internal.v1.DuplicateProcess;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Processes that were proven to run at the same time as the process that is their node, such as one
 * started on a copy of its data directory. They are remembered, so that they can't take over with
 * an outdated log when the node pauses or restarts. Thread-safe.
 */
final class DuplicateProcesses {
  private static final int MAX_ENTRIES = 1_000;

  /** A rejected process retries every three seconds for as long as it runs. */
  private static final long RUNNING_NANOS = TimeUnit.SECONDS.toNanos(15);

  private record Seen(DuplicateProcess process, long atNanos) {}

  // By process id, the least recently seen first. Guarded by this.
  private final Map<String, Seen> seen = new LinkedHashMap<>();

  synchronized void add(String processId, DuplicateProcess process) {
    seen.remove(processId);
    seen.put(processId, new Seen(process, System.nanoTime()));
    if (seen.size() > MAX_ENTRIES) {
      seen.remove(seen.keySet().iterator().next());
    }
  }

  synchronized boolean contains(String processId) {
    return seen.containsKey(processId);
  }

  synchronized void remove(String processId) {
    seen.remove(processId);
  }

  /** Those that have called lately. */
  synchronized List<DuplicateProcess> running() {
    long now = System.nanoTime();
    return seen.values().stream()
        .filter(known -> now - known.atNanos() < RUNNING_NANOS)
        .map(Seen::process)
        .distinct()
        .toList();
  }
}
