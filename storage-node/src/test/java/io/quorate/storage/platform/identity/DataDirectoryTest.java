package io.quorate.storage.platform.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataDirectoryTest {
  @TempDir Path directory;

  @Test
  void keepsItsIncarnationAndWhatItLearned() {
    String incarnation;
    try (DataDirectory data = DataDirectory.open(directory, "n1", "dev")) {
      incarnation = data.identity().incarnation();
      data.recordReplica("g1", List.of("n1", "n2"), 0);
      data.recordCatalog(
          "c-1", new TreeMap<>(Map.of("n2", "i-2")), new TreeMap<>(Map.of("n2", "host:7101")));
    }
    try (DataDirectory data = DataDirectory.open(directory, "n1", "dev")) {
      assertThat(data.identity().incarnation()).isEqualTo(incarnation);
      assertThat(data.identity().replicas()).containsOnly(Map.entry("g1", List.of("n1", "n2")));
      assertThat(data.identity().clusterId()).isEqualTo("c-1");
      assertThat(data.identity().peers()).containsEntry("n2", "i-2");
    }
  }

  /** An old catalog must not bring back a voter that has nothing of what it acknowledged. */
  @Test
  void knowsWhenItLeftAGroup() {
    try (DataDirectory data = DataDirectory.open(directory, "n1", "dev")) {
      data.recordReplica("g1", List.of("n1"), 0);
      data.recordReplica("g2", List.of("n1"), 0);
      data.recordLeaving(7);
      data.forgetReplica("g1");
      data.recordLeaving(6);
    }
    try (DataDirectory data = DataDirectory.open(directory, "n1", "dev")) {
      assertThat(data.identity().mayOpen("g1", 6)).isFalse();
      assertThat(data.identity().mayOpen("g1", 7)).isTrue();
      assertThat(data.identity().mayOpen("g2", 6)).isTrue();
    }
  }

  @Test
  void refusesAnotherNodeOrCluster() {
    DataDirectory.open(directory, "n1", "dev").close();

    assertThatThrownBy(() -> DataDirectory.open(directory, "n2", "dev"))
        .isInstanceOf(IdentityException.class)
        .hasMessageContaining("belongs to node \"n1\"")
        .hasMessageContaining("configuration says \"n2\"");
    assertThatThrownBy(() -> DataDirectory.open(directory, "n1", "prod"))
        .hasMessageContaining("belongs to cluster \"dev\"");
    DataDirectory.open(directory, "n1", "dev").close();
  }

  @Test
  void refusesASecondHolder() {
    try (DataDirectory held = DataDirectory.open(directory, "n1", "dev")) {
      assertThatThrownBy(() -> DataDirectory.open(held.path(), "n1", "dev"))
          .hasMessageContaining("in use");
    }
  }

  @Test
  void usesTheCopyOfAFileWithAFlippedBit() throws IOException {
    NodeIdentity identity;
    try (DataDirectory data = DataDirectory.open(directory, "n1", "dev")) {
      identity = data.identity();
    }
    Path file = directory.resolve("node.json");
    byte[] intact = Files.readAllBytes(file);
    for (int at = 0; at < intact.length; at += 7) {
      byte[] flipped = intact.clone();
      flipped[at] ^= 1;
      Files.write(file, flipped);
      try (DataDirectory data = DataDirectory.open(directory, "n1", "dev")) {
        assertThat(data.identity()).isEqualTo(identity);
      }
      assertThat(file).hasBinaryContent(intact);
    }
  }

  @Test
  void usesTheCopyOfAMissingFile() throws IOException {
    NodeIdentity identity;
    try (DataDirectory data = DataDirectory.open(directory, "n1", "dev")) {
      data.recordReplica("g1", List.of("n1"), 0);
      identity = data.identity();
    }
    Files.delete(directory.resolve("node.json"));

    try (DataDirectory data = DataDirectory.open(directory, "n1", "dev")) {
      assertThat(data.identity()).isEqualTo(identity);
    }
    assertThat(directory.resolve("node.json")).exists();
  }

  @Test
  void refusesADamagedFileWhoseCopyIsDamagedToo() throws IOException {
    DataDirectory.open(directory, "n1", "dev").close();
    Files.writeString(directory.resolve("node.json.copy"), "{");
    Files.writeString(directory.resolve("node.json"), "{\"format\":1,");

    assertThatThrownBy(() -> DataDirectory.open(directory, "n1", "dev"))
        .hasMessageContaining("damaged");
  }

  @Test
  void refusesAnotherClusterId() {
    try (DataDirectory data = DataDirectory.open(directory, "n1", "dev")) {
      data.recordCatalog("c-1", new TreeMap<>(), new TreeMap<>());

      assertThatThrownBy(() -> data.recordCatalog("c-2", new TreeMap<>(), new TreeMap<>()))
          .isInstanceOf(IdentityException.class);
    }
  }
}
