package io.quorate.system.bench.age;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;

/**
 * The CPU times of the threads of processes. The scheduler counts nanoseconds, while a process's
 * ticks of 10 ms are too coarse for a slice. JIT compilers are left out, because their work in the
 * first tenth would hide a later rise.
 */
record ThreadTimes(Map<Path, Long> nanos) {
  static ThreadTimes of(Collection<Long> pids) throws IOException {
    Map<Path, Long> nanos = new HashMap<>();
    for (long pid : pids) {
      try (var tasks = Files.newDirectoryStream(Path.of("/proc/" + pid + "/task"))) {
        for (Path task : tasks) {
          read(task).ifPresent(time -> nanos.put(task, time));
        }
      }
    }
    return new ThreadTimes(nanos);
  }

  /** Empty for a compiler, and for a thread that has just ended. */
  private static OptionalLong read(Path task) throws IOException {
    try {
      return Files.readString(task.resolve("comm")).contains("CompilerThre")
          ? OptionalLong.empty()
          : OptionalLong.of(
              Long.parseLong(Files.readString(task.resolve("schedstat")).split(" ", 2)[0]));
    } catch (IOException e) {
      if (Files.exists(task)) {
        throw e;
      }
      return OptionalLong.empty();
    }
  }

  /** Does not include the threads that have ended in between. */
  double microsSince(ThreadTimes earlier) {
    return nanos.entrySet().stream()
            .mapToLong(
                thread -> thread.getValue() - earlier.nanos.getOrDefault(thread.getKey(), 0L))
            .sum()
        / 1e3;
  }
}
