package io.quorate.storage.data.mvcc.mapdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.storage.data.mvcc.Mutator;
import io.quorate.storage.data.mvcc.MvccStores.Row;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.mvcc.StoreFailedException;
import io.quorate.storage.data.mvcc.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * An interrupt stands for a full disk: both fail the write that grows a file with an IOException.
 */
final class FailedLoadTest {
  private final MapDbStores stores = new MapDbStores(BackgroundRateLimit.UNLIMITED);
  @TempDir Path directory;

  @AfterEach
  void clearInterrupt() {
    var _ = Thread.interrupted();
  }

  @Test
  void aTreeThatCannotGrowIsAFailureOfTheStore() {
    assertThatThrownBy(
            () -> stores.load(directory, new Position(1, 1, 1, 1, 0, 0, 0), interruptingRows(8)))
        .isInstanceOf(StoreFailedException.class)
        .hasRootCauseInstanceOf(IOException.class);
  }

  /** A file that stays mapped keeps its disk space after its deletion. */
  @Test
  @EnabledOnOs(OS.LINUX)
  void aHistoryThatCannotBeFinishedReleasesTheTree() throws IOException {
    assertThatThrownBy(
            () -> stores.load(directory, new Position(1, 1, 1, 0, 0, 0, 0), interruptingRows(1)))
        .isInstanceOf(StoreFailedException.class);
    clearInterrupt();

    assertThat(
            Files.readAllLines(Path.of("/proc/self/maps")).stream()
                .filter(line -> line.contains(directory.toString())))
        .isEmpty();
  }

  private static Iterator<Row> interruptingRows(int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> {
          Thread.currentThread().interrupt();
          return new Row(
              Mutator.bytes("key" + i), List.of(new Version(1, 1, 1, 0, 0, new byte[1 << 20])));
        })
        .iterator();
  }
}
