package io.quorate.storage.data.snapshot;

import static io.quorate.storage.data.mvcc.Mutator.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.mvcc.Version;
import io.quorate.storage.data.snapshot.SnapshotArchive.Archived;
import io.quorate.storage.platform.file.DurableFiles;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SnapshotArchiveTest {
  @TempDir Path group;

  private SnapshotArchive archive() {
    return new SnapshotArchive(group, "g1", 3);
  }

  private Path snapshot(String groupId, long index) throws IOException {
    Path file = group.resolve("raft-" + index);
    Position at = new Position(index, 1, index, 0, 0, 1, 0);
    try (SnapshotWriter writer =
        SnapshotWriter.create(
            DurableFiles.create(file),
            new SnapshotMetadata("c", groupId, 1_000 + index, at),
            true,
            BackgroundThrottle.unlimited(),
            () -> false)) {
      writer.add(bytes("k"), List.of(new Version(1, 1, 1, 0, 0, bytes("v"))));
      writer.finish();
    }
    return file;
  }

  private static List<String> names(List<Archived> listing) {
    return listing.stream().map(one -> one.path().getFileName().toString()).toList();
  }

  @Test
  void theNewestAreKeptAndListedAfterARestart() throws IOException {
    SnapshotArchive archive = archive();
    for (long index : new long[] {5, 90, 100, 1_000}) {
      Path raft = snapshot("g1", index);
      archive.add(raft);
      Files.delete(raft);
    }
    List<Archived> listing = archive().list();
    assertThat(names(listing)).containsExactly("g1-1000.qsnap", "g1-100.qsnap", "g1-90.qsnap");
    Archived newest = listing.get(0);
    assertThat(newest.info().createdAtMs()).isEqualTo(2_000);
    assertThat(FullSnapshots.verify(newest.path())).isEqualTo(newest.info());
    assertThat(newest.bytes()).isEqualTo(Files.size(newest.path()));
  }

  @Test
  void anAutomaticSnapshotReplacesTheLastOneUnlessThatWasRequested() throws IOException {
    archive().addAutomatic(snapshot("g1", 1));
    Path requested = snapshot("g1", 2);
    archive().addAutomatic(requested);
    archive().add(requested);
    for (long index = 3; index < 9; index++) {
      archive().addAutomatic(snapshot("g1", index));
    }

    assertThat(names(archive().list())).containsExactly("g1-8.qsnap", "g1-2.qsnap");
    assertThat(DurableFiles.list(group.resolve("archive"))).hasSize(3);
  }

  @Test
  void theSameStateTwiceIsOneSnapshot() throws IOException {
    SnapshotArchive archive = archive();
    archive.add(snapshot("g1", 7));
    archive.add(snapshot("g1", 7));
    assertThat(names(archive.list())).containsExactly("g1-7.qsnap");
  }

  @Test
  void foreignAndDamagedFilesAreLeftAlone() throws IOException {
    SnapshotArchive archive = archive();
    archive.add(snapshot("g1", 7));
    Path in = group.resolve("archive");
    Files.writeString(in.resolve("notes.txt"), "mine");
    Files.writeString(in.resolve("g1-8.qsnap"), "garbage");
    Files.copy(snapshot("g2", 9), in.resolve("g1-9.qsnap"));
    Files.copy(snapshot("g1", 10), in.resolve("g1-11.qsnap"));

    assertThat(names(archive.list())).containsExactly("g1-7.qsnap");
    for (long index : new long[] {20, 21, 22}) {
      archive.add(snapshot("g1", index));
    }
    assertThat(in.resolve("notes.txt")).exists();
    assertThat(in.resolve("g1-8.qsnap")).exists();
  }

  @Test
  void anAbsentArchiveIsEmpty() throws IOException {
    assertThat(archive().list()).isEmpty();
  }
}
