package io.quorate.storage.platform.identity;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CopyOriginTest {
  private static final String ADDRESS = "10.0.0.1:7101";

  @TempDir Path home;

  private static long start(Path path, String address, long nowMs) {
    try (DataDirectory directory = DataDirectory.open(path, "n1", "dev")) {
      return CopyOrigin.open(directory, address, nowMs).beganAtMs();
    }
  }

  @Test
  void aRestartKeepsTheTime() throws IOException {
    assertThat(start(home, ADDRESS, 100)).isEqualTo(100);
    assertThat(start(home, ADDRESS, 200)).isEqualTo(100);
    assertThat(Files.readString(home.resolve("origin")))
        .matches("quorate-origin 1 [0-9a-f]{16} 100\n");
  }

  @Test
  void anImageAtAnotherAddressIsACopy() {
    var _ = start(home, ADDRESS, 100);
    assertThat(start(home, "10.0.1.1:7101", 200)).isEqualTo(200);
  }

  @Test
  void anOperatorsStatementKeepsTheTimeThroughOneMove() throws IOException {
    var _ = start(home, ADDRESS, 100);
    Files.writeString(home.resolve("moved-from"), "quorate-moved-from 1 10.0.0.1:7101\n");

    assertThat(start(home, "10.0.1.1:7101", 200)).isEqualTo(100);
    assertThat(start(home, ADDRESS, 300)).isEqualTo(300);
    assertThat(start(home, "10.0.1.1:7101", 400)).isEqualTo(400);
  }

  @Test
  void theStatementOfAnAbandonedMoveDoesNotHoldForALaterImage() throws IOException {
    var _ = start(home, ADDRESS, 100);
    Files.writeString(home.resolve("moved-from"), "quorate-moved-from 1 10.0.0.1:7101\n");

    assertThat(start(home, ADDRESS, 200)).isEqualTo(100);
    assertThat(start(home, "10.0.1.1:7101", 300)).isEqualTo(300);
  }

  @Test
  void copiedFilesAtTheSameAddressAreACopy(@TempDir Path copy) throws IOException {
    var _ = start(home, ADDRESS, 100);
    try (Stream<Path> files = Files.list(home)) {
      for (Path file : files.toList()) {
        Files.copy(file, copy.resolve(file.getFileName()));
      }
    }
    assertThat(start(copy, ADDRESS, 200)).isEqualTo(200);
  }

  @Test
  void aDamagedRecordCountsAsACopy() throws IOException {
    var _ = start(home, ADDRESS, 100);
    Files.write(home.resolve("origin"), new byte[] {-1, 0});
    assertThat(start(home, ADDRESS, 200)).isEqualTo(200);
  }

  @Test
  void theDirectoryOfAnEarlierVersionIsTheOriginal() {
    try (DataDirectory directory = DataDirectory.open(home, "n1", "dev")) {
      directory.recordCatalog("cluster", new TreeMap<>(), new TreeMap<>());
    }
    assertThat(start(home, ADDRESS, 100)).isZero();
  }

  @Test
  void theEarliestTimeOfThePeersIsKept() throws IOException {
    try (DataDirectory directory = DataDirectory.open(home, "n1", "dev")) {
      CopyOrigin origin = CopyOrigin.open(directory, ADDRESS, 100);
      origin.merge(50);
      origin.merge(70);
    }
    assertThat(start(home, ADDRESS, 200)).isEqualTo(50);
  }
}
