package io.quorate.storage.data.snapshot;

import java.io.IOException;
import java.nio.file.Path;

/** Checks the files of full snapshots in tests. */
final class FullSnapshots {
  private FullSnapshots() {}

  /** Runs {@link SnapshotReader#verify()} on a file. */
  static SnapshotMetadata verify(Path file) throws IOException {
    try (SnapshotReader reader = SnapshotReader.open(file)) {
      return reader.verify();
    }
  }
}
