package io.quorate.system.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/** An estimate of the disk space and the memory that a benchmark's servers need. */
record Requirements(long diskGib, long memoryGib) {
  private static final Pattern AVAILABLE = Pattern.compile("MemAvailable: +(\\d+) kB");

  /** For clusters with few, small keys that run at the same time. */
  static Requirements ofClusters(int count) {
    return new Requirements(3L * count, 1 + 2L * count);
  }

  Requirements plusDisk(long gib) {
    return new Requirements(diskGib + gib, memoryGib);
  }

  /** A key takes about 400 bytes on each of three nodes, with logs, snapshots and copies on top. */
  Requirements plusKeys(long keys) {
    return plusDisk((keys * 4_500) >> 30);
  }

  /** Says what this machine lacks for data in that directory; empty if it lacks nothing. */
  Optional<String> shortage(Path directory) throws IOException {
    var store = Files.getFileStore(Files.createDirectories(directory));
    String kib =
        AVAILABLE
            .matcher(Files.readString(Path.of("/proc/meminfo")))
            .results()
            .findFirst()
            .orElseThrow()
            .group(1);
    return shortage(
        directory,
        store.type().equals("tmpfs"),
        store.getUsableSpace() >> 30,
        Long.parseLong(kib) >> 20);
  }

  Optional<String> shortage(
      Path directory, boolean isInMemory, long freeDiskGib, long freeMemoryGib) {
    if (freeDiskGib < diskGib) {
      return Optional.of(
          "it needs %s GiB in %s, but %s GiB are free".formatted(diskGib, directory, freeDiskGib));
    }
    long neededGib = memoryGib + (isInMemory ? diskGib : 0);
    return freeMemoryGib < neededGib
        ? Optional.of(
            "it needs %s GiB of memory, but %s GiB are available"
                .formatted(neededGib, freeMemoryGib))
        : Optional.empty();
  }
}
