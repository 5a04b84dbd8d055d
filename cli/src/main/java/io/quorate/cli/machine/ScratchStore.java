package io.quorate.cli.machine;

import io.quorate.internal.v1.SharedConfiguration;
import java.io.IOException;

/**
 * A backup store in the node's data directory, through which a cluster without a store restores a
 * downloaded backup. The service's user creates and deletes it, since root must not follow that
 * user's links.
 */
record ScratchStore(MachineFiles files) {
  private String directory() {
    return files.dataDirectory().resolve("rebuild-store").toString();
  }

  /** The configuration for the time of the restore. */
  SharedConfiguration addTo(SharedConfiguration shared) {
    return shared.toBuilder()
        .putSettings("backup.directory", directory())
        .putSettings("backup.archive_interval_ms", "0")
        .putSettings("backup.default_schedule", "false")
        .putSettings("backup.required", "false")
        .removeSettings(Rebuild.READ_ONLY)
        .build();
  }

  void create() throws IOException, InterruptedException {
    ProgramRun.of("runuser", "-u", Preflight.USER, "--", "mkdir", "-p", directory())
        .orFail("can't create " + directory());
  }

  void delete() throws IOException, InterruptedException {
    ProgramRun.of("runuser", "-u", Preflight.USER, "--", "rm", "-rf", directory())
        .orFail("can't delete " + directory());
  }
}
