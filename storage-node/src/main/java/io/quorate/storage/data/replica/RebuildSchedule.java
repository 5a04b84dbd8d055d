package io.quorate.storage.data.replica;

/**
 * Exponential backoff for retries of a failed replica's rebuild: what failed twice will likely fail
 * a third time, and each attempt replays the log. Thread-safe; times are in milliseconds from any
 * origin.
 */
final class RebuildSchedule {
  static final long FIRST_MS = 1_000;
  static final long MAX_MS = 300_000;

  /** The backoff is reset after a replica has served for this long. */
  static final long RECOVERED_MS = 600_000;

  private long delayMs = FIRST_MS;
  private long openedMs;
  private long dueMs;

  synchronized void opened(long nowMs) {
    openedMs = nowMs;
  }

  /** Schedules the next attempt after a replica failed while serving or opening. */
  synchronized void failed(long nowMs, boolean served) {
    if (served && nowMs - openedMs >= RECOVERED_MS) {
      delayMs = FIRST_MS;
    }
    dueMs = nowMs + delayMs;
    delayMs = Math.min(MAX_MS, 2 * delayMs);
  }

  synchronized void recovered() {
    delayMs = FIRST_MS;
  }

  synchronized boolean isDue(long nowMs) {
    return nowMs >= dueMs;
  }
}
