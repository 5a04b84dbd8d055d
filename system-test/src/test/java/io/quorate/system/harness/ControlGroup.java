package io.quorate.system.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A new control group of version 1 or 2. It has the name of the supervised run, so {@code
 * system-test/clean} removes it after a kill. It needs root.
 */
public final class ControlGroup {
  private static final Path VERSION_2 = Path.of("/sys/fs/cgroup");

  private final String controller;
  private final Path root;
  private final Path group;

  public ControlGroup(String controller, String name) throws IOException {
    this.controller = controller;
    Path version1 = VERSION_2.resolve(controller);
    this.root = Files.exists(version1.resolve("tasks")) ? version1 : VERSION_2;
    // Below this process's group, the machine's limits stay in force. Version 2 forbids that place.
    Path parent = isVersion1() ? of(ProcessHandle.current().pid()) : root;
    this.group =
        Files.createDirectory(parent.resolve("quorate-" + Supervisor.runId() + "-" + name));
  }

  public boolean isVersion1() {
    return !root.equals(VERSION_2);
  }

  /** The directory of the group that a process is in. */
  public Path of(long pid) throws IOException {
    String groups = Files.readString(Path.of("/proc", Long.toString(pid), "cgroup"));
    String controllers = isVersion1() ? "[^:]*\\b" + controller + "\\b[^:]*" : "";
    Matcher line = Pattern.compile("(?m)^\\d+:" + controllers + ":/(.*)$").matcher(groups);
    if (!line.find()) {
      throw new IOException(
          "process %s has no group for %s: %s".formatted(pid, controller, groups));
    }
    return root.resolve(line.group(1));
  }

  public void add(long pid) throws IOException {
    write("cgroup.procs", pid);
  }

  public String read(String file) throws IOException {
    return Files.readString(group.resolve(file)).strip();
  }

  public void write(String file, Object value) throws IOException {
    Files.writeString(group.resolve(file), value.toString());
  }

  /** Fails while it has a process. */
  public void delete() throws IOException {
    Files.delete(group);
  }
}
