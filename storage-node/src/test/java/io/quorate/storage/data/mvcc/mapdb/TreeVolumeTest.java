package io.quorate.storage.data.mvcc.mapdb;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class TreeVolumeTest {
  private static final long MIB = 1 << 20;

  @TempDir Path directory;

  @Test
  void aLoadedTreeUsesLargerMappingsAsItGrows() throws IOException {
    Path file = directory.resolve("tree");
    CurrentTree tree = TreeFiles.load(file, Collections.emptyIterator(), row -> {});
    try {
      extendSparsely(file, 1_028 * MIB);
      tree.volume.ensureAvailable(1_092 * MIB);

      assertThat(mappings(file)).isBetween(1L, 18L);
      for (long at = 1_020 * MIB; at < 1_092 * MIB; at += MIB) {
        tree.volume.putLong(at, at);
        try (RandomAccessFile in = new RandomAccessFile(file.toFile(), "r")) {
          in.seek(at);
          assertThat(in.readLong()).isEqualTo(at);
        }
      }
    } finally {
      tree.discard();
    }
    assertThat(mappings(file)).isZero();
  }

  @Test
  void openingAFileOfAnOddSizeNeedsFewMappingsAndNoDiskSpace() throws IOException {
    Path file = directory.resolve("tree");
    extendSparsely(file, 1_028 * MIB);

    try (var volume =
        new TreeVolume.Factory().makeVolume(file.toString(), false, 0, 22, 0, false)) {
      assertThat(mappings(file)).isBetween(1L, 17L);
      assertThat(volume.length()).isEqualTo(1_028 * MIB);
    }
  }

  private static void extendSparsely(Path file, long bytes) throws IOException {
    try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
      out.setLength(bytes);
    }
  }

  private static long mappings(Path file) throws IOException {
    return Files.readAllLines(Path.of("/proc/self/maps")).stream()
        .filter(line -> line.contains(file.toString()))
        .count();
  }
}
