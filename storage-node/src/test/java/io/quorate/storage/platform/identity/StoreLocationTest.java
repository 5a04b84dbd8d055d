package io.quorate.storage.platform.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.proto.config.ConfigException;
import io.quorate.storage.platform.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class StoreLocationTest {
  @TempDir Path directory;
  private DataDirectory data;
  private Path first;
  private Path second;

  @BeforeEach
  void create() throws IOException {
    data = DataDirectory.open(directory.resolve("data"), "n1", "dev");
    data.recordReplica("g1", List.of("n1"), 0);
    first = Files.createDirectory(directory.resolve("first"));
    second = Files.createDirectory(directory.resolve("second"));
  }

  @AfterEach
  void close() {
    data.close();
  }

  private StoreLocation open(@Nullable Path storeDir) {
    return StoreLocation.open(data, Optional.ofNullable(storeDir));
  }

  /** Starts, writes a store and stops. Returns whether the start found a store. */
  private boolean run(@Nullable Path storeDir) throws IOException {
    try (StoreLocation location = open(storeDir)) {
      boolean found = Files.exists(location.of("g1").resolve("tree"));
      writeStore(location.of("g1"));
      return found;
    }
  }

  private static void writeStore(Path parent) throws IOException {
    Files.writeString(Files.createDirectories(parent).resolve("tree"), "keys");
  }

  private List<Path> allStores() throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.filter(file -> file.endsWith("tree")).toList();
    }
  }

  private Path locationFile() {
    return data.path().resolve("store-location");
  }

  @Test
  void withoutTheSettingTheLayoutIsTheReleasedOne() throws IOException {
    writeStore(data.path().resolve("groups/g1/state"));
    assertThat(run(null)).isTrue();
    assertThat(locationFile()).doesNotExist();
  }

  @Test
  void onlyAnUnchangedSettingReusesStoresAndNoneIsLeftBehind() throws IOException {
    for (Path storeDir : Arrays.asList(null, first, second, first, null, first)) {
      assertThat(run(storeDir)).isFalse();
      assertThat(run(storeDir)).isTrue();
      assertThat(allStores()).hasSize(1);
      assertThat(allStores().get(0)).startsWith(storeDir == null ? data.path() : storeDir);
    }
  }

  @Test
  void aDirectoryMayBeEmptyAfterAReboot() throws IOException {
    run(first);
    DurableFiles.deleteTree(first);
    Files.createDirectory(first);
    assertThat(run(first)).isFalse();
    assertThat(run(first)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aDiskThatMissedAStartIsDiscarded(boolean usedTheMountPoint) throws IOException {
    run(first);
    Path unmounted = Files.move(first, directory.resolve("unmounted"));
    run(usedTheMountPoint ? Files.createDirectory(first) : null);
    DurableFiles.deleteTree(first);
    Files.move(unmounted, first);

    assertThat(run(first)).isFalse();
    assertThat(allStores()).hasSize(1);
  }

  @Test
  void anOlderCopyOfTheDataDirectoryDiscardsTheStores() throws IOException {
    run(first);
    byte[] older = Files.readAllBytes(locationFile());
    run(first);
    Files.write(locationFile(), older);

    assertThat(run(first)).isFalse();
    assertThat(allStores()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "quorate-stores 1 /a\0b\n"})
  void aDamagedRecordDiscardsTheStores(String content) throws IOException {
    run(first);
    Files.writeString(locationFile(), content);
    assertThat(run(first)).isFalse();
    assertThat(allStores()).hasSize(1);
  }

  @Test
  void aRunOfAnEarlierReleaseDiscardsTheStores() throws IOException {
    run(first);
    writeStore(data.path().resolve("groups/g1/state"));
    assertThat(run(first)).isFalse();
    assertThat(allStores()).hasSize(1);
  }

  @Test
  void aDeletedReplicaLeavesNoStore() throws IOException {
    run(first);
    try (StoreLocation location = open(first)) {
      location.deleteExternal("g1");
      location.deleteExternal("g1");
    }
    assertThat(allStores()).isEmpty();
  }

  @Test
  void theStoreOfAnUnknownReplicaIsDeleted() throws IOException {
    run(first);
    data.forgetReplica("g1");
    open(first).close();
    assertThat(allStores()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"n2, dev", "n1, prod", "n1, dev"})
  void storesOfAnotherDataDirectoryAreRejectedAndKept(String node, String cluster)
      throws IOException {
    run(first);
    try (DataDirectory other = DataDirectory.open(directory.resolve("other"), node, cluster)) {
      assertThatThrownBy(() -> StoreLocation.open(other, Optional.of(first)))
          .isInstanceOf(IdentityException.class)
          .hasMessageContaining("belongs to another data directory");
    }
    assertThat(run(first)).isTrue();
  }

  @Test
  void aLockedDirectoryIsNeitherUsedNorCleared() throws IOException {
    try (StoreLocation running = open(first)) {
      writeStore(running.of("g1"));
      assertThatThrownBy(() -> open(first)).hasMessageContaining("in use");
      open(second).close();
      assertThat(running.of("g1").resolve("tree")).exists();
    }
  }

  @Test
  void foreignFilesStay() throws IOException {
    writeStore(first.resolve("g1/state"));
    writeStore(first.resolve("quorate-stores-" + data.identity().incarnation() + ".copy"));
    run(first);
    open(null).close();
    assertThat(allStores()).hasSize(2);
  }

  @Test
  void aMissingMountStopsTheStartAndDeletesNothing() throws IOException {
    run(null);
    Path missing = first.resolve("missing");
    assertThatThrownBy(() -> open(missing))
        .isInstanceOfSatisfying(ConfigException.class, e -> assertThat(e.isTransient()).isTrue());
    assertThat(missing).doesNotExist();
    assertThat(run(null)).isTrue();
  }

  @Test
  void theDirectoriesMustNotOverlap() throws IOException {
    Path inside = Files.createDirectory(data.path().resolve("stores"));
    Path link = Files.createSymbolicLink(directory.resolve("link"), inside);
    for (Path path : List.of(data.path(), inside, link, directory)) {
      assertThatThrownBy(() -> open(path)).hasMessageContaining("neither may contain the other");
    }
  }

  @Test
  void aRestartNeedsNoNewFileInTheDataDirectory() throws IOException {
    run(first);
    String before = Files.readString(locationFile());
    // As on a full disk, the record's replacement can't be written.
    Files.createDirectory(data.path().resolve("store-location.tmp"));

    assertThat(run(first)).isTrue();
    assertThat(run(first)).isTrue();
    assertThat(Files.readString(locationFile())).isNotEqualTo(before);
  }

  @Test
  void aFormerMountPointIsNotWrittenTo() throws IOException {
    run(first);
    DurableFiles.deleteTree(first);
    Path placeholder = Files.createFile(Files.createDirectory(first).resolve("not-mounted"));

    run(null);

    assertThat(DurableFiles.list(first)).containsExactly(placeholder);
  }
}
