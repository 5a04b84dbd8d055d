package io.quorate.system.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** What the kernel has counted for a process. */
public final class ProcessUsage {
  /** USER_HZ, which Linux fixes at 100 for what it shows in /proc. */
  private static final long MICROS_PER_TICK = 10_000;

  private ProcessUsage() {}

  /** CPU time so far, user and system, of all its threads, ended ones too. */
  static long cpuMicros(long pid) throws IOException {
    // utime and stime
    return sumOfTwo(pid, 14);
  }

  /** The CPU time of the processes that this one has started, and that have ended. */
  public static long endedChildrenCpuMicros() throws IOException {
    // cutime and cstime
    return sumOfTwo(ProcessHandle.current().pid(), 16);
  }

  private static long sumOfTwo(long pid, int firstField) throws IOException {
    String[] stat = stat(pid);
    return (Long.parseLong(stat[firstField]) + Long.parseLong(stat[firstField + 1]))
        * MICROS_PER_TICK;
  }

  /** Whether all threads of a process have ended, so that its locks and ports are free. */
  public static boolean hasEnded(long pid) throws IOException {
    try {
      String[] stat = stat(pid);
      // state and num_threads
      return stat[3].equals("Z") && stat[20].equals("1");
    } catch (IOException e) {
      if (Files.exists(Path.of("/proc", Long.toString(pid)))) {
        throw e;
      }
      return true;
    }
  }

  /** The fields from the third on, at the indexes by which proc(5) numbers them. */
  private static String[] stat(long pid) throws IOException {
    String stat = Files.readString(Path.of("/proc", Long.toString(pid), "stat"));
    // The second field is a name in parentheses, which may hold spaces.
    return ("- - -" + stat.substring(stat.lastIndexOf(')') + 1)).split(" ", -1);
  }

  public static long residentBytes(long pid) throws IOException {
    return field(pid, "status", "VmRSS:") * 1024;
  }

  /** The resident bytes without mapped files, whose pages the kernel can reclaim. */
  public static long anonymousBytes(long pid) throws IOException {
    return field(pid, "status", "RssAnon:") * 1024;
  }

  /** The bytes that a process has read from disks so far. */
  public static long readBytes(long pid) throws IOException {
    return field(pid, "io", "read_bytes:");
  }

  /** The bytes that a process has written to files so far. */
  static long writtenBytes(long pid) throws IOException {
    return field(pid, "io", "write_bytes:");
  }

  /** The system calls by which a process has read and written so far. */
  public static long readsAndWrites(long pid) throws IOException {
    return field(pid, "io", "syscr:") + field(pid, "io", "syscw:");
  }

  private static long field(long pid, String file, String name) throws IOException {
    List<String> lines = Files.readAllLines(Path.of("/proc", Long.toString(pid), file));
    for (String line : lines) {
      if (line.startsWith(name)) {
        return Long.parseLong(line.replaceAll("[^0-9]", ""));
      }
    }
    throw new IOException("no " + name + " for process " + pid);
  }

  /** Whether a JIT compiler thread of a JVM runs, or waits for a core. */
  static boolean isCompiling(long pid) throws IOException {
    try (var tasks = Files.newDirectoryStream(Path.of("/proc", Long.toString(pid), "task"))) {
      for (Path task : tasks) {
        // The kernel keeps 15 characters of a thread's name; its state follows.
        if (Files.readString(task.resolve("stat")).contains("CompilerThre) R")) {
          return true;
        }
      }
      return false;
    }
  }

  /** Whether a process has a handler for SIGQUIT. */
  public static boolean catchesQuit(long pid) throws IOException {
    // sigcatch, in which signal 3 has the third bit
    return (Long.parseLong(stat(pid)[34]) & 4) != 0;
  }
}
