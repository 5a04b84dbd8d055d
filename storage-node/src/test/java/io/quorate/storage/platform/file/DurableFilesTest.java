package io.quorate.storage.platform.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DurableFilesTest {
  @TempDir Path directory;

  @Test
  void aLongFileIsSyncedInStepsBeforeItsCommit() throws IOException {
    byte[] half = new byte[DurableFiles.BYTES_PER_SYNC / 2];
    Path events = directory.resolve("events.jfr");
    try (Recording recording = new Recording();
        NewFile file = DurableFiles.create(directory.resolve("long"))) {
      recording.enable("jdk.FileForce").withoutThreshold();
      recording.start();
      for (int i = 0; i < 7; i++) {
        file.write(half);
      }
      recording.dump(events);
      assertThat(directory.resolve("long")).doesNotExist();
    }
    assertThat(RecordingFile.readAllEvents(events))
        .filteredOn(sync -> directory.resolve("long.tmp").toString().equals(sync.getString("path")))
        .hasSize(3);
  }
}
