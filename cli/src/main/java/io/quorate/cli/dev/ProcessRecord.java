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
  /** The clock that start times are computed from can be adjusted by so much. */
  private static final Duration TOLERANCE = Duration.ofSeconds(2);

  static ProcessRecord of(ProcessHandle process) {
    return new ProcessRecord(process.pid(), process.info().startInstant().orElseGet(Instant::now));
  }

  /** The process, while it runs. */
  Optional<ProcessHandle> process() {
    // An ended one that nobody has waited for still counts as alive, but has no executable.
    return ProcessHandle.of(pid)
        .filter(this::isTheSame)
        .filter(process -> process.isAlive() && process.info().command().isPresent());
  }

  boolean alive() {
    return process().isPresent();
  }

  /** Whether that is its working directory; true where the system does not tell. */
  boolean worksIn(Path directory) {
    Path present = Path.of("/proc", Long.toString(pid), "cwd");
    try {
      return !Files.exists(present) || Files.isSameFile(present, directory);
    } catch (IOException e) {
      // It has ended, or the directory is gone.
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
