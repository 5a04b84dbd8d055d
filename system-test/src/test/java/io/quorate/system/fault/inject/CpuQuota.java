package io.quorate.system.fault.inject;

import io.quorate.system.harness.ControlGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/** Limits a process to a twentieth of a core. */
final class CpuQuota implements Injection {
  private static final int PERIOD_MICROS = 100_000;
  private static final int QUOTA_MICROS = PERIOD_MICROS / 20;
  private static final Pattern THROTTLED = Pattern.compile("nr_throttled ([1-9]\\d*)");

  private final long pid;
  private final Path original;
  private final ControlGroup group;

  CpuQuota(long pid) throws IOException {
    this.pid = pid;
    this.group = new ControlGroup("cpu", Long.toString(pid));
    this.original = group.of(pid);
    if (group.isVersion1()) {
      group.write("cpu.cfs_period_us", PERIOD_MICROS);
      group.write("cpu.cfs_quota_us", QUOTA_MICROS);
    } else {
      group.write("cpu.max", QUOTA_MICROS + " " + PERIOD_MICROS);
    }
    group.add(pid);
  }

  @Override
  public Optional<String> effect() throws IOException {
    return THROTTLED
        .matcher(group.read("cpu.stat"))
        .results()
        .findFirst()
        .map(count -> "it was throttled in " + count.group(1) + " periods");
  }

  @Override
  public void heal() throws IOException {
    Files.writeString(original.resolve("cgroup.procs"), Long.toString(pid));
    group.delete();
  }
}
