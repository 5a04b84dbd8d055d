package io.quorate.storage.background.backup.takeover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.internal.v1.ServerList;
import io.quorate.internal.v1.Takeover;
import io.quorate.model.backup.StoreSummary;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.storage.background.backup.files.DirectoryFiles;
import io.quorate.storage.background.backup.store.BackupStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SuccessionTest {
  private static final String KEY = "A".repeat(43) + "=";
  private static final String OTHER_KEY = "B".repeat(42) + "A=";

  @TempDir Path store;

  private ClusterFiles files(String keys) {
    return new ClusterFiles(new BackupStore(new DirectoryFiles(store), MasterKeySource.text(keys)));
  }

  private void rebuild(String clusterId, String from, Runnable meanwhile) {
    new Succession(files(KEY), clusterId).run(Set.of(from), 7, meanwhile);
  }

  private List<String> successorsOf(String clusterId) {
    return files(KEY).successors().getOrDefault(clusterId, List.of());
  }

  @Test
  void aSecondAttemptAlsoReplacesTheFirst() {
    rebuild("first", "old", () -> {});
    rebuild("second", "old", () -> {});

    assertThat(successorsOf("old")).containsExactly("first", "second");
    assertThat(successorsOf("first")).containsExactly("second");
    assertThat(successorsOf("second")).isEmpty();
  }

  @Test
  void aRepeatedAttemptDoesNotReplaceItself() {
    rebuild("new", "old", () -> {});
    rebuild("new", "old", () -> {});

    assertThat(files(KEY).successors()).isEqualTo(Map.of("old", List.of("new")));
  }

  @Test
  void aChainIsReplacedWholeAndItsNeighboursAreNot() {
    rebuild("b", "a", () -> {});
    rebuild("c", "b", () -> {});
    rebuild("y", "x", () -> {});

    rebuild("d", "a", () -> {});

    assertThat(List.of("a", "b", "c")).allMatch(id -> successorsOf(id).contains("d"));
    assertThat(List.of("x", "y")).noneMatch(id -> successorsOf(id).contains("d"));
  }

  @Test
  void ofTwoRebuildsAtOnceOneFails() {
    assertThatThrownBy(() -> rebuild("one", "old", () -> rebuild("two", "old", () -> {})))
        .hasMessageContaining("another rebuild, cluster two");
  }

  @Test
  void aNodeWithOnlyAnEarlierKeyVerifiesTheTakeover() {
    new Succession(files(OTHER_KEY + "\n" + KEY), "new").run(Set.of("old"), 7, () -> {});

    assertThat(files(KEY).inboxOf("old").takeovers().get(0).keyIds()).hasSize(1);
  }

  @Test
  void aRecordUnderAnotherClustersNameIsNotAuthentic() throws IOException {
    rebuild("new", "old", () -> {});
    Path directory = store.resolve("quorate.clusters");
    Files.copy(directory.resolve("old.takeover.new.7"), directory.resolve("prod.takeover.new.7"));

    assertThat(files(KEY).inboxOf("prod").takeovers().get(0).keyIds()).isEmpty();
    assertThat(successorsOf("prod")).isEmpty();
  }

  @Test
  void aListUnderAnUnknownKeyNamesThatKey() {
    files(OTHER_KEY).write(ServerList.newBuilder().setClusterId("old").addAddresses("a:1").build());

    assertThat(files(KEY).servers().get("old"))
        .isEqualTo(
            new StoreSummary.Servers(List.of(), MasterKeySource.text(OTHER_KEY).keyIds().get(0)));
  }

  @Test
  void aListIsWrittenOnlyWhenItsAddressesOrItsKeyChange() {
    ServerList.Builder list = ServerList.newBuilder().setClusterId("a").addAddresses("h:1");
    files(KEY).write(list.build());
    files(KEY).write(list.setAtMs(15_000).build());
    assertThat(names()).containsExactly("a.servers.0000000001");

    files(KEY).write(list.addAddresses("h:2").build());
    files(OTHER_KEY + "\n" + KEY).write(list.build());
    assertThat(names()).containsExactly("a.servers.0000000003");
  }

  @Test
  void theListOfRelease080CountsUntilThereIsANumberedOneEvenIfItIsRetained() throws IOException {
    ServerList.Builder list = ServerList.newBuilder().setClusterId("a").addAddresses("h:1");
    files(KEY).write(list.build());
    Path legacy = store.resolve("quorate.clusters/a.servers");
    Files.move(store.resolve("quorate.clusters/a.servers.0000000001"), legacy);
    byte[] retained = Files.readAllBytes(legacy);
    assertThat(files(KEY).servers().get("a").addresses()).containsExactly("h:1");

    files(KEY).write(list.addAddresses("h:2").build());
    Files.write(legacy, retained);

    assertThat(files(KEY).servers().get("a").addresses()).containsExactly("h:1", "h:2");
  }

  private String[] names() {
    return store.resolve("quorate.clusters").toFile().list();
  }

  @Test
  void theFilesHaveTheseBytes() throws IOException {
    files(KEY)
        .write(Takeover.newBuilder().setClusterId("a").setSuccessorId("b").setAtMs(7).build());
    files(KEY)
        .write(ServerList.newBuilder().setClusterId("a").setAtMs(7).addAddresses("h:1").build());

    assertThat(hex("a.takeover.b.7"))
        .isEqualTo(
            "080112080a016112016218071a290166687aadf862bd775810976e22563a6721e4d9b4d1a36ca9d74caa60fa6b365ddcc17fe52ad0fa75");
    assertThat(hex("a.servers.0000000001"))
        .isEqualTo(
            "0801120a0a016110071a03683a311a290166687aadf862bd775a35dc99360e3292d15f8c5acc40a23841dc3083a74dcdf2d85522373f92ea6f");
  }

  private String hex(String name) throws IOException {
    return HexFormat.of().formatHex(Files.readAllBytes(store.resolve("quorate.clusters/" + name)));
  }
}
