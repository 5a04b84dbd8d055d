package io.quorate.storage.control.job.revert;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.RevertCounts;
import io.quorate.internal.v1.RevertScope;
import io.quorate.internal.v1.RevertStep;
import io.quorate.internal.v1.SelectedKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.job.Claim;
import io.quorate.model.job.Claims;
import io.quorate.model.job.Job;
import io.quorate.model.job.Use;
import io.quorate.model.kv.KeySelector;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Lifetime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Since the state that is wanted, 8 keys were deleted, 8 overwritten and 8 created. */
final class RevertAcrossMovesTest {
  @TempDir Path directory;
  @AutoClose private RevertCluster cluster;
  private Map<String, String> wanted;
  private Map<String, Long> before;

  @BeforeEach
  void makeAMistake() throws IOException {
    cluster = new RevertCluster(directory, FormatLevel.SUPPORTED);
    for (int i = 0; i < 8; i++) {
      cluster.put("deleted" + i, "right");
      cluster.put("overwritten" + i, "right");
      cluster.put("same" + i, "right");
    }
    wanted = cluster.keys();
    before = cluster.position();
    for (int i = 0; i < 8; i++) {
      cluster.delete("deleted" + i);
      cluster.put("overwritten" + i, "wrong");
      cluster.put("created" + i, "wrong");
    }
  }

  private JobRecord begin() {
    return cluster.begin(before, cluster.position());
  }

  private static RevertCounts counts(int restored, int deleted, int skipped) {
    return RevertCounts.newBuilder()
        .setRestored(restored)
        .setDeleted(deleted)
        .setSkipped(skipped)
        .build();
  }

  private static RevertScope.Builder selection(String prefix, String pattern) {
    SelectedKeys selected =
        SelectedKeys.newBuilder()
            .addPrefixes(ByteString.copyFromUtf8(prefix))
            .addPatterns(ByteString.copyFromUtf8(pattern))
            .build();
    return RevertScope.newBuilder()
        .setSelected(selected)
        .setKeys(KeySelector.of(selected).commonPrefix());
  }

  @Test
  void onlySelectedKeysAreRevertedFromTheFormerOwner() throws InterruptedException {
    Map<String, String> expected = new TreeMap<>(cluster.keys());
    expected.keySet().removeIf(key -> key.startsWith("created"));
    expected.put("overwritten3", "right");
    assertThat(cluster.move("g2", 1, 2)).isTrue();

    var _ =
        cluster.begin(
            selection("created", "over*3").putAllTarget(before).putAllReplaced(cluster.position()));

    assertThat(cluster.finish().getRevert().getDone()).isEqualTo(counts(1, 8, 0));
    assertThat(cluster.keys()).isEqualTo(expected);
  }

  @Test
  void aSelectionClaimsOnlyTheKeysThatCanMatch() {
    Map<String, Long> now = cluster.position();
    var _ = cluster.begin(selection("created", "same*").putAllTarget(before).putAllReplaced(now));

    assertThatThrownBy(
            () -> cluster.begin(selection("a", "same1").putAllTarget(before).putAllReplaced(now)))
        .isInstanceOf(QuorateException.class);
    assertThat(
            cluster
                .begin(selection("a", "deleted*").putAllTarget(before).putAllReplaced(now))
                .hasRevert())
        .isTrue();
  }

  @Test
  void aSelectionIsRejectedUntilAllNodesKnowIt(@TempDir Path other) throws IOException {
    try (RevertCluster older = new RevertCluster(other, FormatLevel.OPERATIONS)) {
      assertThatThrownBy(() ->
              older.begin(
                  selection("a", "b*")
                      .putAllTarget(older.position())
                      .putAllReplaced(older.position())))
          .hasMessageContaining("needs format level 16");
    }
  }

  private void compact(String groupId) {
    var _ = cluster.groups.get(groupId).compact(0).toCompletableFuture().join();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "g2:0-3",
        "g2:1-2",
        "g2:0-3 g1:0-3",
        "g2:0-1 g3:2-3 g2:0-3",
        "g2:0-1 g3:1-2 g1:2-3"
      })
  void itCrossesMoves(String moves) throws InterruptedException {
    for (String move : moves.split(" ", -1)) {
      cluster.move(move.substring(0, 2), move.charAt(3) - '0', move.charAt(5) - '0');
    }
    begin();
    assertThat(cluster.finish().getRevert().getDone()).isEqualTo(counts(16, 8, 0));
    assertThat(cluster.keys()).isEqualTo(wanted);
  }

  @Test
  void itReadsAShardOfSeveralPages() throws InterruptedException {
    IntStream.range(0, 12).forEach(i -> cluster.put("{large}" + i, "x".repeat(200_000)));
    wanted = cluster.keys();
    before = cluster.position();
    IntStream.range(0, 12).forEach(i -> cluster.delete("{large}" + i));
    cluster.move("g2", 0, 3);
    begin();
    assertThat(cluster.finish().getRevert().getDone()).isEqualTo(counts(12, 0, 0));
    assertThat(cluster.keys()).isEqualTo(wanted);
  }

  @Test
  void anEarlierVersionKeepsItsDeadline() throws InterruptedException {
    cluster.put("temporary", "v", Lifetime.ofTtl(3_600_000));
    before = cluster.position();
    cluster.delete("temporary");
    cluster.move("g2", 0, 3);
    begin();
    assertThat(cluster.finish().getRevert().getDone()).isEqualTo(counts(1, 0, 0));
    assertThat(cluster.version("temporary").expiresAtMs() - cluster.groups.get("g2").nowMs())
        .isBetween(3_500_000L, 3_600_000L);
  }

  @Test
  void itWaitsForTheUpgradeOfAllNodes(@TempDir Path other) throws IOException {
    try (RevertCluster older = new RevertCluster(other, FormatLevel.MOVES)) {
      Map<String, Long> position = older.position();
      older.move("g2", 0, 3);
      assertThatThrownBy(() -> older.begin(position, older.position()))
          .hasMessageContaining("until all nodes are upgraded");
    }
  }

  @Test
  void aFormerOwnerKeepsItsHistoryAndStaysUntilTheJobEnds() throws InterruptedException {
    cluster.move("g2", 0, 3);
    begin();
    cluster.finishPhase();
    assertThatThrownBy(() -> compact("g1")).hasMessageContaining("holds its later history");
    assertThat(Claims.of(cluster.catalog.view()).allows(Claim.group(Use.GROUP_DELETION, "g1")))
        .isFalse();
    // Another leader repeats the writes.
    cluster.run("g2");
    assertThat(cluster.finish().getRevert().getDone()).isEqualTo(counts(16, 8, 0));
    cluster.updateHolds();
    compact("g1");
  }

  @Test
  void aCancellationReleasesAllHistory() {
    cluster.move("g2", 0, 3);
    CatalogChange.Builder cancel = CatalogChange.newBuilder();
    cancel.getCancelJobBuilder().setJobId(begin().getJobId());
    cluster.catalog.change(cancel);
    cluster.updateHolds();
    compact("g1");
    compact("g2");
  }

  @Test
  void nothingIsWrittenIfAFormerOwnerHasLostTheHistory() throws InterruptedException {
    cluster.move("g2", 0, 3);
    compact("g1");
    Map<String, String> wrong = cluster.keys();
    begin();
    assertThat(cluster.finish().getResult()).isEqualTo("revision_compacted");
    assertThat(cluster.keys()).isEqualTo(wrong);
  }

  @Test
  void changesOfClientsAreKeptOnBothSidesOfAHandover() throws InterruptedException {
    begin();
    changeKeys(0);
    assertThat(cluster.move("g2", 0, 3)).isTrue();
    changeKeys(4);
    assertThat(cluster.finish().getRevert().getDone()).isEqualTo(counts(8, 6, 10));
    assertThat(cluster.keys()).isEqualTo(wanted);
  }

  private void changeKeys(int first) {
    for (String kind : new String[] {"deleted", "overwritten", "created"}) {
      cluster.put(kind + first, "later");
      wanted.put(kind + first, "later");
    }
    for (String kind : new String[] {"deleted", "overwritten"}) {
      cluster.put(kind + (first + 1), "later");
      cluster.delete(kind + (first + 1));
      wanted.remove(kind + (first + 1));
    }
  }

  @Test
  void aHandoverMayComeBetweenTheRequestAndTheJob() throws InterruptedException {
    Map<String, Long> requested = cluster.position();
    changeKeys(0);
    cluster.move("g2", 0, 2);
    cluster.begin(before, requested);
    assertThat(cluster.finish().getRevert().getDone()).isEqualTo(counts(12, 7, 5));
    assertThat(cluster.keys()).isEqualTo(wanted);
  }

  @Test
  void aPlanFromBeforeTheHandoverDoesNotCount() throws InterruptedException {
    begin();
    RevertStep outdated = cluster.run("g1");
    cluster.move("g2", 0, 1);
    assertThatThrownBy(() -> cluster.record(outdated)).hasMessageContaining("has done its part");
    assertThat(cluster.finishPhase().getRevert().getPlanned().getRestored()).isEqualTo(16);
  }

  @Test
  void aRevertLetsOnlyOneMovePass() throws InterruptedException {
    begin();
    assertThat(cluster.move("g2", 0, 3)).isTrue();
    JobRecord second = cluster.catalog.begin("g3", 0, 3);
    assertThat(cluster.resume(second)).isFalse();
    cluster.finish();
    assertThat(cluster.resume(second)).isTrue();
    assertThat(cluster.keys()).isEqualTo(wanted);
  }

  @Test
  void aMoveWaitsForTheWrites() throws InterruptedException {
    begin();
    cluster.finishPhase();
    assertThat(cluster.move("g2", 0, 3)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void anyEarlierStateIsReached(long seed) throws InterruptedException {
    Random random = new Random(seed);
    TreeMap<Integer, Map<String, Long>> positions = new TreeMap<>();
    TreeMap<Integer, Map<String, String>> states = new TreeMap<>();
    for (int round = 0; round < 6; round++) {
      positions.put(round, cluster.position());
      states.put(round, cluster.keys());
      for (int i = 0; i < 10; i++) {
        cluster.put("k" + random.nextInt(20), "v" + round);
        cluster.delete("k" + random.nextInt(20));
      }
      int first = random.nextInt(4);
      cluster.move("g" + (1 + random.nextInt(3)), first, first + random.nextInt(4 - first));
      int earlier = random.nextInt(round + 1);
      cluster.begin(positions.get(earlier), cluster.position());
      assertThat(cluster.finish().getResult()).isEqualTo("ok");
      assertThat(cluster.keys()).isEqualTo(states.get(earlier));
    }
  }

  private void planATransaction() throws InterruptedException {
    cluster.begin(
        RevertScope.newBuilder()
            .putAllTarget(before)
            .putAllReplaced(cluster.position())
            .setMayBeAtomic(true));
    assertThat(cluster.finishPhase().getRevert().getAtomic()).isTrue();
  }

  @Test
  void aNewLeaderDoesNotRepeatTheTransaction() throws InterruptedException {
    planATransaction();
    long revision = cluster.position().get("g1");
    assertThat(cluster.run("g1").getCounts()).isEqualTo(counts(16, 8, 0));

    JobRecord job = cluster.finish();

    assertThat(job.getRevert().getDone()).isEqualTo(counts(16, 8, 0));
    assertThat(Job.of(job).info().warning()).isNull();
    assertThat(cluster.keys()).isEqualTo(wanted);
    assertThat(cluster.version("deleted0").modRevision()).isEqualTo(revision + 1);
  }

  @Test
  void aRevertBesideAWriterKeepsItsChangesAndWarns() throws InterruptedException {
    planATransaction();
    cluster.put("deleted0", "again");
    cluster.delete("deleted0");

    assertThat(Job.of(cluster.finish()).info().warning())
        .contains("changed 1 of the keys", "transaction");
    wanted.remove("deleted0");
    assertThat(cluster.keys()).isEqualTo(wanted);
  }
}
