package io.quorate.storage.platform.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.storage.platform.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A data directory is used only as a whole. */
final class ClusterMarkersTest {
  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"log", "groups/meta", "groups/g1", "groups"})
  void aPartOfAnotherClusterStopsTheStart(String part) throws IOException {
    Path own = create("c-1");
    DurableFiles.deleteTree(own.resolve(part));
    Files.move(create("c-2").resolve(part), own.resolve(part));

    assertThatThrownBy(() -> DataDirectory.open(own, "n1", "dev"))
        .isInstanceOf(IdentityException.class)
        .hasMessageContainingAll(part, "belongs to cluster c-2", "names cluster c-1");
  }

  @Test
  void dataWithoutAnIdentityIsNotTakenForAnEmptyDirectory() throws IOException {
    Files.createDirectories(directory.resolve("groups/meta"));

    assertThatThrownBy(() -> DataDirectory.open(directory, "n1", "dev"))
        .hasMessageContaining("node.json is missing");
    assertThat(directory.resolve("node.json")).doesNotExist();
  }

  @Test
  void aDirectoryOfAnEarlierReleaseIsMarkedAtItsStart() throws IOException {
    Path own = create("c-1");
    Files.delete(own.resolve("log/cluster-c-1"));
    Files.delete(own.resolve("groups/g1/cluster-c-1"));

    DataDirectory.open(own, "n1", "dev").close();

    assertThat(own.resolve("log/cluster-c-1")).isEmptyFile();
    assertThat(own.resolve("groups/g1/cluster-c-1")).isEmptyFile();
  }

  /** As at a first start, {@code meta} exists before the cluster has an id. */
  private Path create(String clusterId) throws IOException {
    Path path = directory.resolve(clusterId);
    try (DataDirectory data = DataDirectory.open(path, "n1", "dev")) {
      Files.createDirectories(path.resolve("log"));
      data.recordReplica("meta", List.of("n1"), 0);
      Files.createDirectories(path.resolve("groups/meta"));
      data.recordCatalog(clusterId, new TreeMap<>(), new TreeMap<>());
      data.recordReplica("g1", List.of("n1"), 0);
    }
    return path;
  }
}
