package io.quorate.system.bench.large;

import static io.quorate.system.harness.ResultTable.cell;

import io.quorate.system.bench.ProcessUsage;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.ControlGroup;
import io.quorate.system.harness.Distribution;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Keeps the servers of one round from exhausting the machine. Their memory, which includes their
 * page cache, is limited by a control group, and they are killed if the disk fills by too much.
 */
final class Confinement implements AutoCloseable {
  private static final int PRINTED_EVERY_SECONDS = 15;

  private final Round limits;
  private final ControlGroup group = new ControlGroup("memory", "large");
  private final FileStore disk = Files.getFileStore(Distribution.find().workDirectory(""));
  private final long freeBefore = disk.getUsableSpace();
  private final ScheduledExecutorService watcher = Executors.newSingleThreadScheduledExecutor();
  private int seconds;

  Confinement(Round limits) throws IOException {
    this.limits = limits;
    limitMemory(limits.memoryBytes());
    var _ = watcher.scheduleAtFixedRate(this::watch, 1, 1, TimeUnit.SECONDS);
  }

  /** Memory that a process already has may stay charged to its former group, so add it early. */
  void add(Collection<Long> pids) throws IOException {
    for (long pid : pids) {
      group.add(pid);
    }
  }

  void limitMemory(long bytes) throws IOException {
    group.write(group.isVersion1() ? "memory.limit_in_bytes" : "memory.max", bytes);
  }

  void restoreMemory() throws IOException {
    limitMemory(limits.memoryBytes());
  }

  /** By how much the disk has filled since the round began. */
  long diskBytes() throws IOException {
    return freeBefore - disk.getUsableSpace();
  }

  /** What the running servers have read from disk. */
  long readBytes() throws IOException {
    long bytes = 0;
    for (long pid : pids()) {
      bytes += ProcessUsage.readBytes(pid);
    }
    return bytes;
  }

  private List<Long> pids() throws IOException {
    return group.read("cgroup.procs").lines().map(Long::valueOf).toList();
  }

  private void watch() {
    try {
      long diskBytes = diskBytes();
      if (++seconds % PRINTED_EVERY_SECONDS == 0) {
        String used = group.read(group.isVersion1() ? "memory.usage_in_bytes" : "memory.current");
        System.out.println(
            cell("    memory %.1f GB, disk %.1f GB", Long.parseLong(used) / 1e9, diskBytes / 1e9));
      }
      if (diskBytes > limits.diskBytes()) {
        System.out.println(cell("    killing the servers at %.1f GB on disk", diskBytes / 1e9));
        killAll();
      }
    } catch (IOException e) {
      System.out.println("    memory and disk can't be measured: " + e);
    }
  }

  private void killAll() throws IOException {
    pids().forEach(pid -> ProcessHandle.of(pid).ifPresent(ProcessHandle::destroyForcibly));
  }

  @Override
  public void close() throws IOException {
    watcher.shutdown();
    killAll();
    try {
      Await.until(
          "the servers end",
          Await.PATIENCE,
          () -> pids().stream().findAny().map(pid -> pid + " runs"));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("the servers were not awaited", e);
    }
    group.delete();
  }
}
