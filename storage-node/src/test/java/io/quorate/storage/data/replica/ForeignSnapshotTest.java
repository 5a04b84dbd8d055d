package io.quorate.storage.data.replica;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.storage.data.apply.saving.SavedReplica;
import io.quorate.storage.data.snapshot.SnapshotArchive;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ForeignSnapshotTest {
  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({"another, g1", "cluster, g2"})
  void aSnapshotIsLoadedOnlyInItsClusterAndGroup(String clusterId, String groupId)
      throws IOException {
    Path snapshot;
    try (SavedReplica writer = new SavedReplica(Files.createDirectory(directory.resolve("a")))) {
      writer.put("key", new byte[1]);
      snapshot = writer.saveSnapshot();
    }
    Path home = Files.createDirectory(directory.resolve("b"));
    GroupSnapshots files =
        new GroupSnapshots(
            groupId,
            home,
            () -> clusterId,
            new SnapshotArchive(home, groupId, 1),
            bytes -> true,
            BackgroundThrottle.unlimited(),
            () -> false);

    String reason = "belongs to group g1 of cluster cluster";
    assertThatThrownBy(() -> files.open(snapshot)).hasMessageContaining(reason);
    assertThatThrownBy(() -> files.position(snapshot)).hasMessageContaining(reason);
    assertThatThrownBy(() -> files.scrub(snapshot)).hasMessageContaining(reason);
  }
}
