package io.quorate.proto.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LiveFileTest {
  @Test
  void aFailedReadIsRetriedAlthoughTheModificationTimeStays(@TempDir Path directory)
      throws IOException {
    Path file = Files.writeString(directory.resolve("key"), "old");
    LiveFile<String> live = LiveFile.open(file, bytes -> new String(bytes, UTF_8));
    FileTime changedAt = FileTime.fromMillis(1_000);

    // Unlike a file without permissions, a directory is unreadable for root too.
    Files.delete(file);
    Files.setLastModifiedTime(Files.createDirectory(file), changedAt);
    assertThat(live.get()).isEqualTo("old");

    Files.delete(file);
    Files.setLastModifiedTime(Files.writeString(file, "new"), changedAt);
    assertThat(live.get()).isEqualTo("new");
  }
}
