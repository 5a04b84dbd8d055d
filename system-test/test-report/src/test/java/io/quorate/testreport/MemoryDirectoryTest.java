package io.quorate.testreport;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MemoryDirectoryTest {
  @Test
  void onlyTheDirectoriesOfEndedJvmsAreRemoved(@TempDir Path parent) throws IOException {
    Path inUse = MemoryDirectory.createIn(parent, "quorate-test-");
    Path foreign = Files.createDirectory(parent.resolve("other-999999999-1"));
    Files.createDirectories(parent.resolve("quorate-test-999999999-1/store"));

    Path created = MemoryDirectory.createIn(parent, "quorate-test-");

    assertThat(created).isEmptyDirectory();
    assertThat(parent.toFile().listFiles())
        .containsExactlyInAnyOrder(inUse.toFile(), foreign.toFile(), created.toFile());
  }
}
