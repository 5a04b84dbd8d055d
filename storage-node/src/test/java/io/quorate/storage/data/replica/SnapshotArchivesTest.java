package io.quorate.storage.data.replica;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.storage.data.apply.saving.SavedReplica;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SnapshotArchivesTest {
  @TempDir Path directory;

  @Test
  void aDeletionLeavesOtherSnapshotsAndRaftsCopyIntact() throws IOException {
    SnapshotArchives archives = new SnapshotArchives(directory, "n1");
    try (SavedReplica replica = new SavedReplica(archives.home("g1"))) {
      replica.put("first", new byte[100_000]);
      replica.saveSnapshot();
      replica.put("second", new byte[10]);
      Path newest = replica.saveSnapshot();

      archives.deleteSnapshot("g1", "g1-1");
      archives.deleteSnapshot("g1", "../archive/g1-2");
      var remaining = archives.verify("g1", "g1-2");
      assertThat(archives.list("g1")).containsExactly(remaining);

      archives.deleteSnapshot("g1", "g1-2");
      assertThat(archives.list("g1")).isEmpty();
      assertThat(archives.add("g1", newest)).isEqualTo(remaining);
    }
  }

  @Test
  void aRequestLeavesAnArchivedSnapshotInPlaceUnlessItIsIncomplete() throws IOException {
    SnapshotArchives archives = new SnapshotArchives(directory, "n1");
    try (SavedReplica replica = new SavedReplica(archives.home("g1"))) {
      replica.put("first", new byte[100_000]);
      replica.saveSnapshot();
      replica.put("second", new byte[10]);
      Path newest = replica.saveSnapshot();
      Path archived = archives.of("g1").list().get(0).path();
      Path witness = Files.createFile(archived.resolve("witness"));

      archives.add("g1", newest);

      assertThat(witness).exists();

      Files.delete(archived.resolve("manifest"));
      assertThat(archives.add("g1", newest)).isEqualTo(archives.verify("g1", "g1-2"));
    }
  }

  @Test
  void theDownloadOfAnIncrementalSnapshotIsItsManifestAndThenItsParts() throws IOException {
    SnapshotArchives archives = new SnapshotArchives(directory, "n1");
    ByteString expected = ByteString.EMPTY;
    try (SavedReplica replica = new SavedReplica(archives.home("g1"))) {
      // The first part is larger than a chunk.
      for (int i = 0; i < 3; i++) {
        byte[] value = new byte[500_000];
        new Random(i).nextBytes(value);
        replica.put("key" + i, value);
      }
      replica.saveSnapshot();
      replica.put("last", new byte[10]);
      Path snapshot = replica.saveSnapshot();
      for (String name : List.of("manifest", "part-0-3.qsnap", "part-3-4.qsnap")) {
        expected = expected.concat(ByteString.copyFrom(Files.readAllBytes(snapshot.resolve(name))));
      }
    }
    var info = archives.verify("g1", "g1-4");

    ByteString download = ByteString.EMPTY;
    ByteString chunk;
    do {
      chunk = archives.read("g1", "g1-4", info.getCreatedAtMs(), download.size());
      download = download.concat(chunk);
    } while (!chunk.isEmpty());

    assertThat(download.toByteArray()).isEqualTo(expected.toByteArray());
    assertThat(info.getSizeBytes()).isEqualTo(download.size());
  }
}
