package io.quorate.cli.dev;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;

/**
 * Starts one process of the cluster through the launcher, the only place that defines JVM flags.
 *
 * <p>Each process runs in its own session. Ctrl-C therefore reaches only the supervisor, which
 * stops the others in order, and detached processes outlive this command.
 */
record ProcessStarter(DevLayout layout, Path launcher, Path lib) {
  /** A larger log is rotated when its process restarts. */
  private static final long MAX_LOG_BYTES = 32L << 20;

  Process start(String service) throws IOException {
    Path log = layout.log(service);
    Files.createDirectories(log.getParent());
    if (Files.exists(log) && Files.size(log) > MAX_LOG_BYTES) {
      Files.move(log, log.resolveSibling("process.log.1"), StandardCopyOption.REPLACE_EXISTING);
    }
    ProcessBuilder builder =
        new ProcessBuilder(command(service))
            .directory(layout.home(service).toFile())
            .redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()))
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    // Use the same jars as this process, without a rebuild.
    builder.environment().put("QUORATE_LIB", lib.toString());
    return builder.start();
  }

  private List<String> command(String service) {
    List<String> command = new ArrayList<>();
    for (String setsid : List.of("/usr/bin/setsid", "/bin/setsid")) {
      if (command.isEmpty() && Files.isExecutable(Path.of(setsid))) {
        // The child is not a process group leader, so setsid does not fork and the pid is kept.
        command.add(setsid);
      }
    }
    command.add(launcher.toString());
    command.add(service.equals(Topology.GATEWAY) ? "gateway" : "node");
    command.add("--config");
    command.add(layout.config(service).toString());
    return command;
  }
}
