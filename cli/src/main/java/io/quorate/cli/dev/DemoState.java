package io.quorate.cli.dev;

import io.quorate.cli.UsageChecks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/**
 * Marker files that say whether a cluster was created with {@code --demo}, and whether it has all
 * its example data. They keep the examples out of a cluster that has real data, and keep a later
 * start from bringing back an example that the user has deleted.
 */
record DemoState(DevLayout layout) {
  /** Marks a new cluster as a demo, and rejects an existing cluster that is not one. */
  void request(boolean isNewCluster) throws IOException {
    if (isNewCluster) {
      Files.write(pending(), new byte[0]);
    }
    UsageChecks.check(
        isPending() || Files.exists(filled()),
        "the cluster in %s was created without --demo; for a cluster with example data, use another --data directory"
            .formatted(layout.directory()));
  }

  boolean isPending() {
    return Files.exists(pending());
  }

  void markFilled() throws IOException {
    Files.move(pending(), filled(), StandardCopyOption.REPLACE_EXISTING);
  }

  private Path pending() {
    return layout.directory().resolve("demo.pending");
  }

  private Path filled() {
    return layout.directory().resolve("demo.filled");
  }
}
