package io.quorate.cli.dev;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Identifies a process by its id and start time. Process ids are reused, so a process is only
 * signalled when both match.
 */
record ProcessRecord(long pid, Instant startedAt) {
  /** Tolerated adjustment of the clock that start times are computed from. */
  private static final Duration TOLERANCE = Duration.ofSeconds(2);

  static ProcessRecord of(ProcessHandle process) {
    return new ProcessRecord(process.pid(), process.info().startInstant().orElseGet(Instant::now));
  }

  /** Returns the process, if it is still running. */
  Optional<ProcessHandle> process() {
    // A zombie still counts as alive, but has no executable.
    return ProcessHandle.of(pid)
        .filter(this::isTheSame)
        .filter(process -> process.isAlive() && process.info().command().isPresent());
  }

  boolean alive() {
    return process().isPresent();
  }

  /** Whether the process has this working directory; true if /proc does not show it. */
  boolean worksIn(Path directory) {
    Path present = Path.of("/proc", Long.toString(pid), "cwd");
    try {
      return !Files.exists(present) || Files.isSameFile(present, directory);
    } catch (IOException e) {
      // The process has exited, or the directory no longer exists.
      return false;
    }
  }

  private boolean isTheSame(ProcessHandle process) {
    return process
        .info()
        .startInstant()
        .map(start -> Duration.between(start, startedAt).abs().compareTo(TOLERANCE) <= 0)
        .orElse(false);
  }
}
